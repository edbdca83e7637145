/* SPDX-License-Identifier: Apache-2.0 */
/* steps.c: writes the steps that cure a directory or a cluster. tests/servers/cures.py runs them. */
#include <stdlib.h>

#include "../common/cause.h"
#include "base/buffer.h"
#include "info.h"

struct next_step *info_step(struct info *i)
{
	return &i->steps[i->steps_count < MOST_STEPS ? i->steps_count++ : MOST_STEPS];
}

/* ---- files ---- */

static void put_real_path(struct kmeta_buffer *out, const char *path)
{
	char *real = realpath(path, NULL);

	info_put_path(out, real ? real : path);
	free(real);
}

/* The new folder is outside, since a broker does not start with an unknown one in its directory. */
static void put_move_aside(struct kmeta_buffer *out, const struct kmeta_info *info,
                           const char *path, const char *below)
{
	buffer_text(out, "mv ");
	put_real_path(out, path);
	buffer_format(out, "%s \"$(mktemp -d ", below);
	put_real_path(out, info->log_directory);
	buffer_text(out, ".aside.XXXXXX)\"");
}

static void add_start_step(struct info *i, const struct kmeta_info *info, const char *more)
{
	buffer_format(&info_step(i)->text, "start node %d%s", info->node_id, more);
}

/* Without this node, the others must be a majority. */
void info_steps_refill(struct info *i, const struct kmeta_info *info, const struct standing *s)
{
	struct next_step *step;

	if (!info->log_directory || info->node_id < 0 ||
	    (s->is_voter && i->voters && i->voters->count <= i->majority))
		return;
	step = info_step(i);
	buffer_format(&step->text,
	              "only while the quorum has a leader without node %d, move its log away",
	              info->node_id);
	put_move_aside(&step->command, info,
	               info->directory ? info->directory : info->log_directory,
	               info->directory ? "" : "/__cluster_metadata-0");
	add_start_step(i, info, ", which fetches the log again");
}

void info_steps_move_file(struct info *i, const struct kmeta_info *info, const char *path)
{
	buffer_text(&i->steps->text, "move this file away: Kafka does not need it");
	put_move_aside(&i->steps->command, info, path, "");
	buffer_text(&info_step(i)->text, "ask again, and start the node if all is well");
}

void info_steps_format(struct info *i, const struct kmeta_info *info)
{
	const struct kmeta_info *right = info_newest_log(i);
	struct next_step *step;

	if (!right || !*right->cluster_id || !info->log_directory || info->node_id < 0)
		return;
	step = info_step(i);
	buffer_format(&step->text, "if node %d should join the others, move its files away",
	              info->node_id);
	put_move_aside(&step->command, info, info->log_directory, "/*");
	step = info_step(i);
	buffer_format(&step->text,
	              "as Kafka's user on node %d, with its server.properties as CONFIG",
	              info->node_id);
	buffer_text(&step->command, "kafka-storage.sh format --config \"$CONFIG\" --cluster-id=");
	kmeta_shell_word(&step->command, bytes_of(right->cluster_id));
	buffer_text(&step->command, i->is_dynamic ? " --no-initial-controllers" : "");
	add_start_step(i, info, " when the others have a leader, and ask again");
}

/* ---- voters ---- */

static void put_quorum_tool(struct kmeta_buffer *out, const struct info *i, int32_t except)
{
	struct kmeta_buffer list = { 0 };

	for (size_t v = 0; v < i->voters->count; v++) {
		const char *address = strstr(i->voters->at[v].endpoints, "://");

		if (!address || i->voters->at[v].id == except)
			continue;
		address += strlen("://");
		buffer_format(&list, "%s%.*s", list.size ? "," : "", (int)strcspn(address, " "),
		              address);
	}
	buffer_text(
		out,
		"kafka-metadata-quorum.sh --command-config \"$CONFIG\" --bootstrap-controller ");
	kmeta_shell_word(out, list.size ? kmeta_buffer_bytes(&list) : bytes_of("HOST:PORT"));
	kmeta_buffer_release(&list);
}

void info_steps_add_voter(struct info *i, const struct kmeta_info *info)
{
	struct next_step *step = info_step(i);

	buffer_format(
		&step->text,
		"if node %d should vote, run this there while it runs, with its server.properties as CONFIG",
		info->node_id);
	put_quorum_tool(&step->command, i, info->node_id);
	buffer_text(&step->command, " add-controller");
}

void info_steps_replace_voter(struct info *i, const struct kmeta_info *info)
{
	struct next_step *step = info_step(i);

	buffer_format(&step->text,
	              "on node %d, with its server.properties as CONFIG, remove the old voter",
	              info->node_id);
	put_quorum_tool(&step->command, i, info->node_id);
	buffer_format(&step->command, " remove-controller --controller-id %d", info->node_id);
	for (size_t v = 0; v < i->voters->count; v++)
		if (i->voters->at[v].id == info->node_id)
			buffer_format(&step->command, " --controller-directory-id=%s",
			              i->voters->at[v].directory);
	info_steps_add_voter(i, info);
}

/* ---- the cluster ---- */

void info_take_causes(struct info *i, const struct kmeta_causes *causes)
{
	const struct kmeta_problem_cause *cause;

	i->causes = causes;
	while ((cause = kmeta_causes_at(causes, i->bad_causes)) && cause->severity > KMETA_NOTE)
		i->bad_causes++;
}

void info_steps_for_causes(struct info *i)
{
	const struct kmeta_problem_cause *cause = kmeta_causes_at(i->causes, 0);

	if (i->bad_causes && i->headline.size && !i->common.different)
		buffer_format(&i->headline, "; %s %s",
		              i->count && i->standings->verdict.outlook > OUTLOOK_NEW ? "also,"
		                                                                      : "but",
		              cause_is_brief(cause) ? cause->message : "the cluster has problems");
	i->disk_steps = i->steps_count;
	for (size_t n = 0; n < i->bad_causes && n < MOST_STEPS; n++) {
		struct next_step *step = info_step(i);

		cause = kmeta_causes_at(i->causes, n);
		/* A broker may be a voter too, which must not start out of turn. */
		if (i->common.different && i->count)
			buffer_text(&step->text, "when the quorum has a leader, ");
		buffer_format(&step->text, *cause->next ? "%s" : "for %s",
		              *cause->next ? cause->next : cause->name);
		buffer_text(&step->command, cause->command);
	}
}
