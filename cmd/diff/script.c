/* SPDX-License-Identifier: Apache-2.0 */
/* script.c: prints the script, or the reassignment, that takes a running cluster to the second state. */
#include "cluster/alter/alter.h"
#include "cluster/alter/reassignment.h"
#include "content.h"
#include "core/base/buffer.h"

static void note_each_line(struct common *c, const struct kmeta_buffer *lines)
{
	for (size_t start = 0, end = 0; end < lines->size; end++)
		if (lines->at[end] == '\n') {
			common_note(c, "%.*s", (int)(end - start), lines->at + start);
			start = end + 1;
		}
}

static void say_script_limits(struct common *c, const struct alter_script *script)
{
	note_each_line(c, &script->limits);
	note_each_line(c, &script->widening);
	if (script->risks)
		common_note(c,
		            "config changes that may need approval with ALLOW or MAY_DELETE: %zu",
		            script->risks);
}

#define NO_UNDO "This %s is not an undo: the second state is later than the first."

static bool goes_forward(const struct diff *d)
{
	return !d->by_name && kmeta_image_moment(d->images[1]).end_offset >
	                              kmeta_image_moment(d->images[0]).end_offset;
}

/* The first records of a log only name its leader. */
static bool is_before_cluster(const struct kmeta_image *state)
{
	return !kmeta_image_count(state, KMETA_FEATURE) &&
	       !kmeta_image_count(state, KMETA_BROKER) && !kmeta_image_count(state, KMETA_TOPIC);
}

static enum kmeta_status require_whole_states(const struct diff *d, const char *output,
                                              struct kmeta_finding *why)
{
	if (d->common.trouble)
		return finding_refuse(
			why, KMETA_MISSING_RECORDS, NULL,
			"no %s was written, because unreadable data would be treated as deleted",
			output);
	for (size_t i = 0; i < 2; i++)
		if (!d->images[i]->is_partial && is_before_cluster(d->images[i]))
			return finding_refuse(
				why, KMETA_BAD_ARGUMENT, d->sides[i]->address,
				"no %s was written: the requested point is before the "
				"cluster's first record",
				output);
	return KMETA_OK;
}

static void say_if_forward(struct diff *d, const char *output)
{
	if (goes_forward(d))
		common_note(
			&d->common,
			NO_UNDO
			" To undo the changes, put the later state first: INPUT@%lld INPUT@%lld",
			output, (long long)kmeta_image_moment(d->images[1]).end_offset,
			(long long)kmeta_image_moment(d->images[0]).end_offset);
}

static void put_script_title(struct kmeta_buffer *title, const struct diff *d)
{
	buffer_text(title, "Changes a running cluster");
	for (size_t i = 0; i < 2; i++)
		buffer_format(title, " %s %s (offset %lld)", i ? "to" : "from",
		              d->sides[i]->address,
		              (long long)kmeta_image_moment(d->images[i]).end_offset);
	buffer_char(title, '.');
	if (goes_forward(d))
		buffer_format(title, " " NO_UNDO, "script");
	buffer_char(title, '\0');
}

enum kmeta_status diff_script(struct diff *d, struct kmeta_finding *why)
{
	struct content_filter filter = { .d = d };
	struct kmeta_buffer title = { 0 };
	struct alter_script script = { 0 };
	struct alter_options options = { .cluster_id = d->cluster_id[0] ? d->cluster_id : NULL,
		                         .log = diff_one_log(d),
		                         .by_name = d->by_name,
		                         .shows_secrets = d->common.flags & KMETA_SHOW_SECRETS,
		                         .kinds = d->kinds,
		                         .wanted = content_is_wanted,
		                         .context = &filter };
	enum kmeta_status status;

	if (require_whole_states(d, "script", why) != KMETA_OK)
		return KMETA_FAILED;
	put_script_title(&title, d);
	options.title = title.at;
	status = title.failed ? finding_memory(why)
	                      : alter_write(&script, d->images[0], d->images[1], &options, why);
	if (!content_filter_release(&filter))
		status = finding_memory(why);
	if (status == KMETA_OK) {
		say_if_forward(d, "script");
		say_script_limits(&d->common, &script);
		if (script.calls && diff_one_log(d) &&
		    d->sides[0]->window.until.kind == KMETA_POINT_END)
			common_note(&d->common,
			            "this script reverts all changes made after the target "
			            "point; use INPUT@AFTER INPUT@BEFORE to revert a narrower "
			            "range");
		buffer_add(&d->common.out.buffer, script.text.at, script.text.size);
		d->common.different = script.calls || script.limits.size;
	}
	alter_release(&script);
	kmeta_buffer_release(&title);
	return status;
}

static void print_reassignment(struct diff *d, const struct reassignment *result)
{
	struct common *c = &d->common;

	if (result->file.size)
		say_if_forward(d, "reassignment");
	note_each_line(c, &result->left_out);
	if (result->later)
		common_note(c, "not moved: %s that the second state lacks",
		            form_count((int64_t)result->later, "partition").at);
	if (result->needs_additional)
		common_note(c, "the first state has a reassignment in progress, so "
		               "kafka-reassign-partitions needs --additional");
	/* Kafka 4.4 waits for ever for a replica that the first move adds and the second removes. */
	if (result->replaced)
		common_note(c,
		            "the file has %s in such a reassignment; first run the tool on it with "
		            "--cancel --preserve-throttles, or the new move may never finish",
		            form_count((int64_t)result->replaced, "partition").at);
	for (size_t i = 0; i < node_set_count(&result->fenced); i++)
		common_note(
			c,
			"broker %d is fenced in the first state; kafka-reassign-partitions refuses "
			"the file until it is back",
			node_set_ids(&result->fenced)[i]);
	if (!result->file.size)
		common_note(c, "%s, so no reassignment was written",
		            result->left_out.size ? "no other replicas differ"
		                                  : "no replicas differ");
	buffer_append(&c->out.buffer, &result->file);
	c->different = result->file.size || result->left_out.size;
}

enum kmeta_status diff_reassignment(struct diff *d, struct kmeta_finding *why)
{
	struct content_filter filter = { .d = d };
	const struct reassignment_request request = { .from = d->images[0],
		                                      .to = d->images[1],
		                                      .logs = { d->sides[0]->path,
		                                                d->sides[1]->path },
		                                      .dialect = d->common.dialect,
		                                      .filter = d->common.filter,
		                                      .wanted = content_is_wanted,
		                                      .context = &filter };
	struct reassignment result = {};
	enum kmeta_status status = require_whole_states(d, "reassignment", why);

	if (status == KMETA_OK)
		status = reassignment_write(&result, &request, why);
	if (!content_filter_release(&filter))
		status = finding_memory(why);
	if (status == KMETA_OK)
		print_reassignment(d, &result);
	reassignment_release(&result);
	return status;
}
