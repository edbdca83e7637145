/* SPDX-License-Identifier: Apache-2.0 */
/* access_lines.c: who may use a topic, as one line for each principal, above its deciding ACLs. */
#include "access_lines.h"

#include <sys/param.h>

#include "cluster/effect/effect.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/quote.h"
#include "core/print/text_strings.h"

/* A longer principal does not pad the other lines, and its ACLs do not repeat it. */
enum { LONG_PRINCIPAL = 40 };

enum { OPERATION_WIDTH = sizeof("describe-configs") - 1 };

static const enum access_result group_order[] = { ACCESS_ALLOWED, ACCESS_INDIRECTLY, ACCESS_BY_HOST,
	                                          ACCESS_DENIED };

struct access_lines {
	struct content *content;
	struct job *job;
	int width; /* of the widest principal that is not long */
	bool failed;

	/* The principal whose rows are arriving. */
	bool has_principal;
	struct kmeta_buffer principal, name;            /* as it is, and as it is shown */
	struct kmeta_buffer groups[COUNT(group_order)]; /* the operations with each result */
	struct kmeta_buffer reasons;                    /* a line for each of them */
};

static void set_name(struct kmeta_buffer *name, struct kmeta_bytes principal)
{
	name->size = 0;
	/* The quotes show where a long principal ends. */
	if (principal.size > LONG_PRINCIPAL)
		text_string(name, principal);
	else
		quote_terminal(name, principal);
}

static bool measure_principal(void *context, const struct kmeta_bytes *cells)
{
	struct access_lines *a = context;

	if (cells[ACCESS_PRINCIPAL].size <= LONG_PRINCIPAL) {
		set_name(&a->name, cells[ACCESS_PRINCIPAL]);
		a->width = MAX(a->width, grid_text_width(kmeta_buffer_bytes(&a->name)));
	}
	return !job_should_stop(a->job);
}

static void put_decisions(struct access_lines *a, struct kmeta_buffer *out)
{
	const struct kmeta_bytes name = kmeta_buffer_bytes(&a->name);

	buffer_add(out, name.data, name.size);
	buffer_format(out, "%*s", MAX(a->width - grid_text_width(name), 0), "");
	if (!a->reasons.size)
		buffer_text(out, "  nothing is allowed");
	for (size_t i = 0; i < COUNT(group_order); i++) {
		if (a->groups[i].size)
			buffer_format(out, "  %s: %.*s", access_result_word(group_order[i]),
			              (int)a->groups[i].size, a->groups[i].at);
		a->groups[i].size = 0;
	}
}

/* The key of a reason is its principal and operation, so that the cursor stays on it in another state. */
static void add_reasons(struct access_lines *a)
{
	const size_t name_size = a->name.size;

	for (struct kmeta_bytes rest = kmeta_buffer_bytes(&a->reasons); rest.size;) {
		const struct kmeta_bytes reason = bytes_take_until(&rest, '\n');

		a->name.size = name_size;
		buffer_char(&a->name, '\n');
		buffer_add(&a->name, reason.data, MIN(reason.size, OPERATION_WIDTH));
		a->failed |= !content_begin(a->content, 1, kmeta_buffer_bytes(&a->name));
		if (a->failed)
			return;
		buffer_add(&a->content->bytes, reason.data, reason.size);
		content_end(a->content);
	}
}

static void end_principal(struct access_lines *a)
{
	struct outline_line *line;

	if (!a->has_principal)
		return;
	set_name(&a->name, kmeta_buffer_bytes(&a->principal));
	line = content_begin(a->content, 0, kmeta_buffer_bytes(&a->name));
	a->failed |= !line;
	if (!line)
		return;
	line->foldable = a->reasons.size > 0;
	put_decisions(a, &a->content->bytes);
	content_end(a->content);
	add_reasons(a);
	a->reasons.size = 0;
}

static void add_decision(struct access_lines *a, const struct kmeta_bytes *cells)
{
	const struct kmeta_bytes operation = cells[ACCESS_OPERATION];

	for (size_t i = 0; i < COUNT(group_order); i++)
		if (bytes_are(cells[ACCESS_DECISION], access_result_word(group_order[i])))
			buffer_format(&a->groups[i], "%s%.*s", a->groups[i].size ? ", " : "",
			              BYTES_ARGS(operation));
	buffer_format(&a->reasons, "%-*.*s  ", OPERATION_WIDTH, BYTES_ARGS(operation));
	quote_terminal(&a->reasons, cells[ACCESS_BY]);
	buffer_char(&a->reasons, '\n');
}

static bool take_access_row(void *context, const struct kmeta_bytes *cells)
{
	struct access_lines *a = context;

	if (!a->has_principal ||
	    !bytes_equal(cells[ACCESS_PRINCIPAL], kmeta_buffer_bytes(&a->principal))) {
		end_principal(a);
		buffer_set(&a->principal, cells[ACCESS_PRINCIPAL]);
		a->has_principal = true;
	}
	if (!bytes_are(cells[ACCESS_BY], WITHOUT_ACL))
		add_decision(a, cells);
	return !a->failed && !job_should_stop(a->job);
}

/* False: memory ran out. */
static bool close_access_lines(struct access_lines *a)
{
	bool has_room = !a->failed && !a->content->bytes.failed;

	has_room &= buffer_close(&a->principal);
	has_room &= buffer_close(&a->name);
	has_room &= buffer_close(&a->reasons);
	for (size_t i = 0; i < COUNT(group_order); i++)
		has_room &= buffer_close(&a->groups[i]);
	return has_room;
}

/* Without an authorizer, nothing is denied. */
static const char *note_on_unlisted(const struct access *access)
{
	return access->of_brokers.is_off || access->of_controllers.is_off
	               ? "no ACL allows an operation that is not listed"
	               : "operations that are not listed are denied";
}

enum kmeta_status access_lines_add(struct content *content, const struct kmeta_image *image,
                                   const char *topic, struct job *job, struct kmeta_finding *why)
{
	const struct acl_resource resource = { ON_TOPIC, bytes_of(topic) };
	struct access_lines lines = { .content = content, .job = job };
	struct access access;
	enum kmeta_status status = access_open(&access, image, NULL, NULL, why);

	if (status == KMETA_OK) {
		access.longest_named = LONG_PRINCIPAL;
		if (access_assumption(&access))
			content_line(content, 0, "", "%s", access_assumption(&access));
		content_line(content, 0, "", "%s", note_on_unlisted(&access));
		access_rows(&access, resource, (struct row_taker){ measure_principal, &lines });
		access_rows(&access, resource, (struct row_taker){ take_access_row, &lines });
		end_principal(&lines);
		if (!close_access_lines(&lines) || access.by.failed)
			status = finding_memory(why);
	}
	access_release(&access);
	return status;
}
