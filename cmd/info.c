/* SPDX-License-Identifier: Apache-2.0 */
/* info.c: kmeta-info prints an overview of log directories, and compares them. */
#include <stdlib.h>
#include <string.h>

#include "common/static_voters.h"
#include "info/info.h"

static const struct option_word info_formats[] = {
	[INFO_TEXT] = { "text", "for people, the default" },
	[INFO_JSON] = { "json", "one line per directory" },
	{ "", NULL }
};

static void info_take_static_voters(struct common *c, const struct command_option *option,
                                    const char *value)
{
	struct info *i = (struct info *)c;

	(void)option;
	static_voters_take(c, value, &i->static_voters, &i->verifying);
}

static const struct command_option info_options[] = {
	{ .name = "partitions",
	  .help = "compare directories of partitions with the state",
	  .manual = "Compare the directories of partitions in a log directory with the state in "
	            "its metadata log; see [PARTITIONS].",
	  TO_FLAG(struct info, partitions) },
	STATIC_VOTERS_OPTION(
		info_take_static_voters,
		"The ids of the voters in `controller.quorum.voters`, which is not on the disks. Without it, each given controller counts as a possible voter; see [ELECTIONS]."),
	{ .letter = 'v',
	  .name = "verbose",
	  .help = "all facts, causes and notes, however long",
	  .manual =
	          "Print all facts of a healthy node too, and all causes and notes, also beyond 24 lines.",
	  TO_FLAG(struct info, verbose) },
	{ .name = "command-config",
	  .argument = "FILE",
	  .group = GROUP_READING,
	  .help = "with HOST:PORT: properties file of a client",
	  .manual = "With *HOST:PORT*: the settings for TLS and login, as for kmeta-fetch(1).",
	  TO_TEXT(struct info, client_settings),
	  .value = "file" },
	{ .name = "timeout",
	  .argument = "TIME",
	  .group = GROUP_READING,
	  .help = "with HOST:PORT: how long to wait; default 10s",
	  .manual = "With *HOST:PORT*: how long to wait for a leader; by default 10s.",
	  TO_TEXT(struct info, timeout),
	  .value = "time" },
	OUTPUT_OPTION(struct info, format, info_formats, "JSON"),
	ACCEPT_UNKNOWN_OPTION,
};

static const struct command_operand info_operands[] = {
	{ .title = "log directory, metadata directory, segment or checkpoint", .many = true },
	{ .title = NULL }
};

static void info_check(struct common *c)
{
	const struct info *i = (const struct info *)c;

	if (i->partitions && c->operands_count != 1)
		common_usage(c, "--partitions takes one log directory");
	for (size_t n = 0; n < c->operands_count; n++)
		if (!strcmp(c->operands[n], "-"))
			common_usage(c, "kmeta-info cannot read standard input; kmeta-verify and "
			                "kmeta-stat can");
}

/* Refuses a point, since the node votes with its whole log. */
static enum kmeta_status read_address(struct info *i, const char *address,
                                      struct kmeta_finding *why)
{
	struct kmeta_point point;
	char *path = NULL;
	enum kmeta_status status = kmeta_address_parse(address, common_now(), &path, &point, why);

	if (status == KMETA_OK && point.kind != KMETA_POINT_END)
		status = common_fault(why, KMETA_BAD_ARGUMENT, address,
		                      "kmeta-info takes a whole log, without @POINT; kmeta-image "
		                      "shows the state there");
	if (status == KMETA_OK)
		status = info_add(i, path, why);
	free(path);
	return status;
}

static enum kmeta_status read_addresses(struct info *i, struct kmeta_finding *why)
{
	struct common *c = &i->common;

	i->at = calloc(c->operands_count + 1, sizeof(struct kmeta_info *));
	i->standings = calloc(c->operands_count + 1, sizeof(*i->standings));
	if (!i->at || !i->standings)
		common_usage(c, "out of memory");
	for (size_t n = 0; n < c->operands_count; n++) {
		c->address = c->operands[n];
		if (read_address(i, c->address, why) != KMETA_OK)
			common_report(c, why);
	}
	c->address = NULL;
	progress_hide(&c->progress);
	return KMETA_OK;
}

static enum kmeta_status print_standing(struct info *i)
{
	if (!info_find_voters(i))
		common_usage(&i->common, "out of memory");
	info_hold_election(i);
	info_remark(i);
	/* The state of a damaged log is that of some moment in the past. */
	if (info_newest_log(i) && !info_newest_log(i)->damage[0])
		info_take_causes(i, kmeta_info_causes(info_newest_log(i)));
	i->common.different = !info_advise(i);
	info_steps_for_causes(i);
	if (i->format == INFO_JSON)
		info_print_json(i);
	else if (i->count == 1)
		info_print_screen(i, i->at[0]);
	else
		info_print_table(i);
	for (size_t n = 0; n < i->count; n++)
		i->common.trouble |= i->at[n]->unread.size > 0;
	return KMETA_OK;
}

static enum kmeta_status info_run(struct common *c, struct kmeta_finding *why)
{
	struct info *i = (struct info *)c;
	enum kmeta_status status;

	if (c->operands_count == 1 && !i->partitions && info_is_live(c->operands[0]))
		return info_live(i, c->operands[0], why);
	status = read_addresses(i, why);
	if (status != KMETA_OK || !i->count)
		return status;
	if (!i->partitions) {
		status = print_standing(i);
	} else if (i->at[0]->kind == KMETA_INFO_METADATA && i->at[0]->log_directory) {
		c->address = i->at[0]->address;
		status = info_print_partitions(i, i->at[0], why);
		c->different |= i->strays > 0;
	} else {
		common_usage(c,
		             "--partitions takes a log directory with a metadata log in it, not %s",
		             i->at[0]->address);
	}
	output_flush(&c->out);
	return status;
}

static const struct command info_command = {
	.name = "kmeta-info",
	.synopsis = "[options] ADDRESS... | HOST:PORT",
	.about =
		"Says whose disk this is: node, cluster, log, checkpoint, voters. Compares several "
		"disks: which agree, which can be elected, which records would be lost. Then it says "
		"what is wrong with the cluster, by cause, and what to do.",
	.notes =
		"Exit status: 0 all is well; 1 damage, a risk, or no majority; 2 something cannot be read.",
	.own_group = "What",
	.options = info_options,
	.options_count = sizeof(info_options) / sizeof(info_options[0]),
	.operands = info_operands,
	.takes = TAKES_DISKS,
	.least = 1,
	.missing = "name one or more log directories",
	.check = info_check,
	.is_about_state = true,
	.run = info_run,
};

int main(int argc, char **argv)
{
	struct info i = { .common.command = &info_command };
	const int status = common_main(&i.common, argc, argv);

	for (size_t n = 0; n < i.count; n++) {
		kmeta_info_free(i.at[n]);
		verdict_release(&i.standings[n].verdict);
		free(i.standings[n].in_the_way);
	}
	free(i.at);
	free(i.standings);
	free(i.configured.at);
	kmeta_buffer_release(&i.static_voters);
	kmeta_buffer_release(&i.headline);
	kmeta_buffer_release(&i.remarks);
	kmeta_buffer_release(&i.asides);
	for (size_t n = 0; n <= MOST_STEPS; n++) {
		kmeta_buffer_release(&i.steps[n].text);
		kmeta_buffer_release(&i.steps[n].command);
	}
	return status;
}
