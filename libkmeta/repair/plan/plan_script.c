/* SPDX-License-Identifier: Apache-2.0 */
/* plan_script.c: prints a plan as a script for sh, with a part for each log directory. */
#include <stdlib.h>
#include <unistd.h>

#include "cluster/state/health.h"
#include "cluster/state/image.h"
#include "core/base/byte_set.h"
#include "core/base/quote.h"
#include "core/print/scalar.h"
#include "diagnose/quorum/quorum.h"
#include "repair/plan/plan.h"

/* The function of script.sh that makes a change, and the one that checks its result. */
static const struct {
	const char *change, *check;
} verb_functions[] = { [PLAN_ASIDE] = { "move_aside", "is_gone" },
	               [PLAN_RENAME] = { "rename", "is_there" },
	               [PLAN_INSTALL] = { "install_new", "is_installed" },
	               [PLAN_WRITE] = { "write_new", "has_lines" },
	               [PLAN_SUPPLY] = { "supply", "is_there" } };

static void put_argument(struct kmeta_buffer *out, struct kmeta_bytes word)
{
	quote_after(out, " ", word);
}

static void put_comment(struct kmeta_buffer *out, const char *indent, struct kmeta_bytes lines)
{
	for (struct kmeta_bytes line; side_text_line(&lines, &line);) {
		buffer_format(out, "%s# ", indent);
		quote_terminal(out, line);
		buffer_char(out, '\n');
	}
}

/* ---- the part of one place ---- */

static void put_change_words(struct kmeta_buffer *out, const char *function,
                             const struct plan_change *c)
{
	struct kmeta_bytes other = bytes_of(c->other), line;

	buffer_text(out, function);
	put_argument(out, bytes_of(c->name));
	if (c->verb == PLAN_INSTALL) {
		quote_after(out, other.size ? " /" : " ", other);
	} else if (c->verb == PLAN_RENAME) {
		put_argument(out, other);
	} else {
		while (side_text_line(&other, &line))
			put_argument(out, line);
	}
}

static void put_step_head(struct kmeta_buffer *out, const struct plan_step *step)
{
	put_comment(out, "\t", kmeta_buffer_bytes(&step->text));
	if (!step->before.size)
		return;
	buffer_text(out, "\tonly");
	put_argument(out, kmeta_buffer_bytes(&step->before));
	buffer_char(out, '\n');
}

static void put_script_part(struct kmeta_buffer *out, const struct plan *p, size_t place)
{
	size_t count = 0, step = SIZE_MAX;

	buffer_format(out, "\nchange_part%zu() {\n", place + 1);
	for (const struct plan_change *c = p->changes; c < p->changes + p->changes_count; c++) {
		if (c->place != place)
			continue;
		if (c->step != step)
			put_step_head(out, &p->steps[c->step]);
		step = c->step;
		buffer_format(out, "\tstep %zu ", ++count);
		put_change_words(out, verb_functions[c->verb].change, c);
		buffer_char(out, '\n');
	}
	buffer_format(out, "}\n\nundo_part%zu() {\n", place + 1);
	for (size_t n = p->changes_count; n-- > 0;) {
		if (p->changes[n].place != place)
			continue;
		buffer_format(out, "\tback %zu ", count--);
		put_change_words(out, verb_functions[p->changes[n].verb].change, &p->changes[n]);
		buffer_char(out, '\n');
	}
	buffer_text(out, "}\n");
}

/* What must be at hand before the first change. */
static void put_part_needs(struct kmeta_buffer *out, const struct plan *p, size_t place)
{
	buffer_format(out, "\nneeds_part%zu() {\n\t:\n", place + 1);
	for (const struct plan_change *c = p->changes; c < p->changes + p->changes_count; c++) {
		if (c->place != place || c->verb != PLAN_INSTALL)
			continue;
		put_change_words(out, "\tneeds_new", c);
		buffer_char(out, '\n');
	}
	if (p->places[place].path) {
		buffer_text(out, "\tneeds_path");
		put_argument(out, bytes_of(p->places[place].path));
		buffer_char(out, '\n');
	}
	buffer_text(out, "}\n");
}

/* The last change of each name says what is there in the end. */
static void put_part_checks(struct kmeta_buffer *out, const struct plan *p, size_t place)
{
	struct byte_set checked = { 0 };

	buffer_format(out, "\ncheck_part%zu() {\n\t:\n", place + 1);
	for (size_t n = p->changes_count; n-- > 0;) {
		const struct plan_change *c = &p->changes[n];

		if (c->place != place || byte_set_has(&checked, bytes_of(c->name)))
			continue;
		byte_set_add(&checked, bytes_of(c->name));
		buffer_text(out, "\tcheck ");
		put_change_words(out, verb_functions[c->verb].check, c);
		buffer_char(out, '\n');
	}
	buffer_text(out, "}\n");
	out->failed |= checked.failed;
	byte_set_release(&checked);
}

/* ---- which directory is which ---- */

/* A start with another log leaves the bytes as they are, but gives the folders other names. */
static void put_bytes_test(struct kmeta_buffer *out, const struct disk *disk)
{
	const struct folder_sizes sizes = folders_sizes(&disk->folders);

	buffer_format(out, disk->log_bytes < 0 ? "has_bytes any" : "has_bytes %lld",
	              (long long)disk->log_bytes);
	buffer_format(out, sizes.is_known ? " '%lld %zu'" : " any", (long long)sizes.bytes,
	              sizes.in_use);
}

static void put_ids_test(struct kmeta_buffer *out, const struct disk *disk)
{
	buffer_format(out, "is_disk %d", disk->node.id);
	put_argument(out, bytes_of(disk->node.cluster_id));
	put_argument(out, bytes_of(disk->info.directory_id));
}

/* In the order in which the script tries them. */
enum place_test { BY_IDS, HAS_CHANGED, BY_BYTES, BY_NODE, BY_CLUSTER, PLACE_TESTS };

static bool is_tested_by(struct plan_place place, enum place_test test)
{
	if (place.disk)
		return place.node >= 0 ? test <= HAS_CHANGED : test == BY_BYTES;
	return test == (place.node >= 0 ? BY_NODE : BY_CLUSTER);
}

static void put_place_test(struct kmeta_buffer *out, const struct plan *p, size_t number,
                           enum place_test test)
{
	const struct plan_place place = p->places[number];

	if (test <= HAS_CHANGED)
		put_ids_test(out, place.disk);
	buffer_text(out, test == BY_IDS ? " && " : "");
	if (test == BY_IDS || test == BY_BYTES)
		put_bytes_test(out, place.disk);
	if (test >= BY_NODE) {
		buffer_format(out, test == BY_NODE ? "is_node %d" : "is_of_cluster", place.node);
		put_argument(out, bytes_of(p->cluster_id));
	}
	if (test == BY_NODE && place.path) {
		buffer_text(out, " && may_be_at");
		put_argument(out, bytes_of(place.path));
	}
	buffer_format(out, test == HAS_CHANGED ? "; then has_changed\n" : "; then part=part%zu\n",
	              number + 1);
}

static void put_choice(struct kmeta_buffer *out, const struct plan *p)
{
	const char *word = "if";

	buffer_text(out, "\nchoose() {\n");
	for (enum place_test test = 0; test < PLACE_TESTS; test++)
		for (size_t n = 0; n < p->places_count; n++)
			if (is_tested_by(p->places[n], test)) {
				buffer_format(out, "\t%s ", word);
				put_place_test(out, p, n, test);
				word = "elif";
			}
	buffer_text(out, p->places_count ? "\telse is_unknown\n\tfi\n}\n" : "\tis_unknown\n}\n");
}

/* ---- what a recovery has seen ---- */

/* Unchanged inputs come first, since directories from before release 3.7 have the same IDs. */
static void put_inputs(struct kmeta_buffer *out, const struct plan *p)
{
	buffer_text(out, "\nfind_input() {\n\tinput=none\n");
	FOR_EACH_DISK (disk, p->inputs) {
		if (!disk->home || (disk->node.id < 0 && !disk->folders.count))
			continue;
		buffer_text(out, "\tif ");
		if (disk->node.id >= 0) {
			put_ids_test(out, disk);
			buffer_text(out, " && ");
		}
		put_bytes_test(out, disk);
		buffer_format(out, "; then input=%s && return; fi\n",
		              disk->folders.count ? "partitions" : "log");
	}
	FOR_EACH_DISK (disk, p->inputs) {
		if (!disk->home || disk->node.id < 0)
			continue;
		buffer_text(out, "\tif ");
		put_ids_test(out, disk);
		buffer_text(out, "; then has_changed; fi\n");
	}
	buffer_text(out, "}\n");
}

/* For the guard, since the script leaves no mark in a directory that it does not change. */
static void put_seen_directories(struct kmeta_buffer *out, const struct plan *p)
{
	buffer_text(out, "\nlist_seen_directories() {\n\t:\n");
	FOR_EACH_DISK (disk, p->inputs) {
		if (!disk->node.has_directory_id || plan_changes_disk(p, disk))
			continue;
		buffer_text(out, "\tprintf '%s\\n'");
		put_argument(out, bytes_of(disk_seen_line(disk).at));
		buffer_char(out, '\n');
	}
	buffer_text(out, "}\n");
}

static void put_replicas(struct kmeta_buffer *out, const struct topic *topic)
{
	if (!topic) {
		buffer_text(out, "any");
		return;
	}
	buffer_text(out, "' ");
	FOR_EACH_PARTITION (partition, topic)
		FOR_EACH_BROKER (broker, partition_numbers(partition, PARTITION_REPLICAS))
			buffer_format(out, "%d:%d ", broker, partition->id);
	buffer_char(out, '\'');
}

/* A shell tries the patterns of a case in turn, so there is one case for each first character. */
static void put_known_topics(struct kmeta_buffer *out, const struct plan *p)
{
	const struct kmeta_bytes ids = kmeta_buffer_bytes(&p->topic_ids);
	char text[UUID_TEXT + 1], first = '\0';

	buffer_text(out, "\nfind_replicas() {\n\treplicas=unknown\n\tcase $1 in\n");
	for (size_t at = 0; at < ids.size; at += IMAGE_ID) {
		*uuid_print(text, ids.data + at) = '\0';
		if (*text != first)
			buffer_format(out, "%s\t%c*) case $1 in\n", first ? "\tesac ;;\n" : "",
			              *text);
		first = *text;
		buffer_format(out, "\t\t%s) replicas=", text);
		put_replicas(out, p->result ? image_topic(p->result, ids.data + at) : NULL);
		buffer_text(out, " ;;\n");
	}
	buffer_format(out, "%s\tesac\n}\n", first ? "\tesac ;;\n" : "");
}

static void put_nodes_variable(struct kmeta_buffer *out, const char *name,
                               const struct node_set *nodes)
{
	buffer_format(out, "%s='", name);
	for (size_t n = 0; n < node_set_count(nodes); n++)
		buffer_format(out, "%s%d", n ? " " : "", node_set_ids(nodes)[n]);
	buffer_text(out, "'\n");
}

static void put_brokers_to_check(struct kmeta_buffer *out, const struct plan *p)
{
	const struct kmeta_bytes ids = kmeta_buffer_bytes(&p->awaited_disks);
	char text[UUID_TEXT + 1];

	buffer_format(out, "KEEPS_SOME=%s\n", p->keeps_some ? "yes" : "");
	put_nodes_variable(out, "DROPPED", &p->dropped);
	put_nodes_variable(out, "PARTIAL", &p->partial);
	put_nodes_variable(out, "AWAITED", &p->awaited);
	buffer_text(out, "AWAITED_DISKS='");
	for (size_t at = 0; at + IMAGE_ID <= ids.size; at += IMAGE_ID) {
		*uuid_print(text, ids.data + at) = '\0';
		buffer_format(out, "%s%s", at ? " " : "", text);
	}
	buffer_text(out, "'\n");
}

static void put_directory_tests(struct kmeta_buffer *out, const struct plan *p)
{
	put_choice(out, p);
	buffer_format(out, "\nRECOVERS=%s\n", p->checks_topics ? "yes" : "");
	if (!p->checks_topics)
		return;
	put_brokers_to_check(out, p);
	put_inputs(out, p);
	put_seen_directories(out, p);
	put_known_topics(out, p);
}

/* ---- the script ---- */

static void put_reminder(struct kmeta_buffer *out, size_t number, struct plan_place place,
                         const char *kind)
{
	const char *path = place.disk && !place.disk->is_packed ? place.disk->home : place.path;

	buffer_format(out, "\tremind part%zu %d %s", number + 1, place.node, kind);
	put_argument(out, bytes_of(path ? path : ""));
	buffer_char(out, '\n');
}

static bool has_own_place(const struct plan *p, int32_t node)
{
	for (size_t n = 0; n < p->places_count; n++)
		if (p->places[n].node == node)
			return true;
	return false;
}

static void put_reminders(struct kmeta_buffer *out, const struct plan *p)
{
	size_t of_others = SIZE_MAX;

	for (size_t n = 0; n < p->places_count; n++)
		if (p->places[n].node >= 0)
			put_reminder(out, n, p->places[n], p->places[n].disk ? "input" : "voter");
		else if (!p->places[n].disk)
			of_others = n;
	for (size_t n = 0; of_others != SIZE_MAX && n < node_set_count(&p->followers); n++) {
		const int32_t id = node_set_ids(&p->followers)[n];

		if (!has_own_place(p, id))
			put_reminder(out, of_others,
			             (struct plan_place){ disk_list_find(p->inputs, id), id, NULL },
			             "other");
	}
}

/* The script itself has checked that the node is stopped, and fits the plan. */
static bool is_left_after_script(const struct plan *p, size_t number)
{
	const struct plan_step *step = &p->steps[number];

	if (number < p->conditions)
		return false;
	return !step->changes && !(p->changes_count && number < p->changes->step &&
	                           (step->kind == DO_STOP || step->kind == DO_CHECK));
}

static void put_what_is_left(struct kmeta_buffer *out, const struct plan *p)
{
	struct kmeta_buffer text = { 0 };
	struct kmeta_bytes left, line;

	for (size_t n = 0; n < p->count; n++)
		if (is_left_after_script(p, n))
			plan_put_step(&text, p, n, true);
	buffer_text(out, "\nwhat_is_left() {\n");
	put_reminders(out, p);
	buffer_text(out, "\tsay_steps");
	for (left = kmeta_buffer_bytes(&text); side_text_line(&left, &line);)
		quote_after(out, " \\\n\t\t", line);
	buffer_text(out, "\n}\n\n");
	out->failed |= !buffer_close(&text);
}

/* A dry run has no files, so the script then takes the sums of those that it is given. */
static void put_sums(struct kmeta_buffer *out, const struct plan *p, const char *source)
{
	const struct plan_change *c = p->changes;
	struct kmeta_buffer sums = { 0 };
	char *path = NULL;

	while (c && c < p->changes + p->changes_count && c->verb != PLAN_INSTALL)
		c++;
	if (source && c && c < p->changes + p->changes_count) {
		path = *c->other ? logdir_join(source, c->other) : strdup(source);
		out->failed |= !path;
	}
	buffer_text(out, "SUMS='");
	if (path && plan_put_sums(&sums, path))
		buffer_add(out, sums.at, sums.size - (sums.size > 0));
	buffer_text(out, "'\n");
	out->failed |= !buffer_close(&sums);
	free(path);
}

static void put_variables(struct kmeta_buffer *out, const struct plan *p)
{
	struct kmeta_buffer words = { 0 };

	for (size_t n = 0; n < p->places_count; n++)
		if (p->places[n].disk && !p->places[n].disk->is_packed)
			put_argument(&words, bytes_of(p->places[n].disk->home));
		else if (p->places[n].path && access(p->places[n].path, F_OK) == 0)
			put_argument(&words, bytes_of(p->places[n].path));
	buffer_text(out, "DIRECTORIES=");
	quote_shell(out, kmeta_buffer_bytes(&words));
	buffer_text(out, "\nNEW=${NEW-}\n");
	if (p->source) {
		buffer_text(out, "[ -n \"$NEW\" ] || NEW=");
		plan_put_source(out, p);
		buffer_char(out, '\n');
	}
	out->failed |= !buffer_close(&words);
}

static void put_script_head(struct kmeta_buffer *out, const struct plan *p,
                            struct kmeta_bytes report)
{
	struct kmeta_buffer text = { 0 };

	buffer_text(
		out,
		"#!/bin/sh\n"
		"# Generated by kmeta. Run this script on each node, as root or the Kafka user, "
		"while Kafka is stopped:\n"
		"#     sh SCRIPT [DIR...]          DIR: the node's log directories (default: "
		"those listed below)\n"
		"#     sh SCRIPT check [DIR...]    changes nothing: run this on every node first\n"
		"#     sh SCRIPT undo [DIR...]     reverts everything, unless Kafka has accepted "
		"writes\n"
		"# The script will not modify a directory that it was not generated for.\n"
		"# Stop Kafka first: the script cannot see a server on another host.\n"
		"# Nothing is deleted: old files are moved to DIR/" ASIDE_PREFIX
		"NUMBER on the same volume, where Kafka\n"
		"# ignores them. If the script is interrupted, run it again.\n"
		"#\n");
	buffer_add(&text, report.data, report.size);
	for (size_t n = 0; n < p->count; n++) {
		buffer_text(&text, n ? "then: " : "first: ");
		plan_put_sentence(&text, &p->steps[n]);
		buffer_char(&text, '\n');
	}
	put_comment(out, "", kmeta_buffer_bytes(&text));
	buffer_text(out, "set -eu\n\n");
	out->failed |= !buffer_close(&text);
}

static void put_printer(struct kmeta_buffer *out, const char *name, const struct kmeta_buffer *text)
{
	buffer_format(out, "%s() {\n\t:\n", name);
	for (struct kmeta_bytes left = kmeta_buffer_bytes(text), line;
	     side_text_line(&left, &line);) {
		quote_after(out, "\tprintf '%s\\n' ", line);
		buffer_char(out, '\n');
	}
	buffer_text(out, "}\n\n");
	out->failed |= text->failed;
}

static void put_script_warnings(struct kmeta_buffer *out, const struct plan *p)
{
	struct kmeta_buffer conditions = { 0 }, command = { 0 };

	if (!p->checks_topics)
		return;
	for (size_t n = 0; n < p->conditions; n++)
		plan_put_step(&conditions, p, n, true);
	if (p->conditions && node_set_count(&p->awaited))
		buffer_append(&command, &p->steps[p->conditions - 1].command);
	buffer_format(out, "HAS_RISKS=%s\n\n", p->risks.size ? "yes" : "");
	put_printer(out, "say_risks", &p->risks);
	put_printer(out, "say_conditions", &conditions);
	put_printer(out, "say_call_for_lost_disks", &command);
	put_printer(out, "say_reminder", &p->reminder);
	kmeta_buffer_release(&conditions);
	kmeta_buffer_release(&command);
}

/* A voter whose metadata.log.dir was no input gets its log in an empty directory. */
static bool takes_empty_directory(const struct plan *p, int32_t node)
{
	for (size_t n = 0; n < p->places_count; n++)
		if (p->places[n].node == node && !p->places[n].disk)
			return true;
	return false;
}

static void put_nodes_with_disks(struct kmeta_buffer *out, const struct plan *p)
{
	struct node_set nodes = { 0 };

	FOR_EACH_DISK (disk, p->inputs)
		if (disk->home && disk->node.id >= 0 && !takes_empty_directory(p, disk->node.id))
			node_set_add(&nodes, disk->node.id);
	put_nodes_variable(out, "WITH_DISKS", &nodes);
	out->failed |= nodes.ids.failed;
	node_set_release(&nodes);
}

static void put_common_part(struct kmeta_buffer *out)
{
	static const unsigned char script_sh[] = {
#embed "script.sh"
	};

	quote_script_body(out, bytes_at(script_sh, sizeof(script_sh)));
}

/* The hash names the journal, by which both scripts recognize what this plan has installed. */
static void put_plan_itself(struct kmeta_buffer *out, const struct plan *p, const char *source)
{
	const size_t start = out->size;

	buffer_format(out, "ASIDE=%d\nHAS_CHANGES=%s\n", p->aside, p->changes_count ? "yes" : "");
	put_sums(out, p, source);
	put_directory_tests(out, p);
	for (size_t n = 0; n < p->places_count && !p->failed; n++) {
		put_part_needs(out, p, n);
		put_script_part(out, p, n);
		put_part_checks(out, p, n);
	}
	if (out->failed)
		return;
	buffer_format(out, "\nPLAN=%016llx\n",
	              (unsigned long long)table_hash(0, out->at + start, out->size - start));
	if (p->checks_topics)
		put_nodes_with_disks(out, p);
}

void plan_put_script(struct kmeta_buffer *out, const struct plan *p, struct kmeta_bytes report)
{
	put_script_head(out, p, report);
	put_script_warnings(out, p);
	put_variables(out, p);
	put_plan_itself(out, p, p->source);
	put_what_is_left(out, p);
	put_common_part(out);
}

void plan_put_check(struct kmeta_buffer *out, const struct plan *p, const char *source)
{
	buffer_text(out, "#!/bin/sh\n"
	                 "# Generated by kmeta. Checks that a recovery fits a stopped node, and "
	                 "changes nothing:\n"
	                 "#     sh SCRIPT DIR...    DIR: all of the node's log directories\n"
	                 "set -eu\n\n"
	                 "set -- check \"$@\"\n"
	                 "ONLY_CHECKS=yes DIRECTORIES=''\n"
	                 "case $0 in */*) NEW=${0%/*} ;; *) NEW=. ;; esac\n"
	                 "NEW=$(CDPATH='' cd -- \"$NEW\" && pwd)\n");
	put_script_warnings(out, p);
	put_plan_itself(out, p, source);
	buffer_char(out, '\n');
	put_common_part(out);
}
