/* SPDX-License-Identifier: Apache-2.0 */
/* report.c: prints what was replaced and what cannot be hidden, and writes the map of names. */

#include "core/print/json_writer.h"
#include "redact.h"

static const struct {
	const char *one, *many;
} words[CLASSES] = {
	[CLASS_TOPIC] = { "topic", "topics" },
	[CLASS_USER] = { "user", "users" },
	[CLASS_GROUP] = { "group", "groups" },
	[CLASS_CLIENT] = { "client", "clients" },
	[CLASS_HOST] = { "host", "hosts" },
	[CLASS_RACK] = { "rack", "racks" },
	[CLASS_LISTENER] = { "listener", "listeners" },
	[CLASS_TRANSACTION] = { "transaction", "transactions" },
	[CLASS_VALUE] = { "config value", "config values" },
	[CLASS_SECRET] = { "credential", "credentials" },
	[CLASS_ID] = { "id", "ids" },
	[CLASS_PRINCIPAL_TYPE] = { "principal type", "principal types" },
	[CLASS_TEXT] = { "other text", "other texts" },
};

static void put_replaced(const struct redact *r, struct kmeta_buffer *out)
{
	const char *between = "replaced: ";

	for (size_t i = 0; i < CLASS_RAW; i++) {
		const int64_t distinct = r->names.distinct[i], places = r->names.places[i];

		if (!places)
			continue;
		kmeta_buffer_format(out, "%s", between);
		names_put_count(out, distinct ? distinct : places, words[i].one, words[i].many);
		if (distinct)
			buffer_format(out, " in %s", form_count(places, "place").at);
		between = ", ";
	}
	kmeta_buffer_format(out, *between == 'r' ? "replaced: nothing\n" : "\n");
}

static void put_kept(const struct redact *r, struct kmeta_buffer *out)
{
	const char *between = "kept by --keep: ";

	for (size_t i = 0; i < CLASS_SECRET; i++) {
		if (!(r->kept & 1u << i))
			continue;
		kmeta_buffer_format(out, "%s%s", between, words[i].many);
		between = ", ";
	}
	kmeta_buffer_format(out, r->kept ? "\n" : "");
}

void redact_report(struct redact *r)
{
	struct kmeta_buffer *out = &r->common.out.buffer;

	r->common.different |= r->bytes_raw || r->left_out;
	if (r->common.quiet)
		return;
	kmeta_buffer_format(out, "%s %s%s%s, %s, %s%s\n", r->dry_run ? "would write" : "wrote",
	                    r->out ? r->out : "", r->out ? ": " : "",
	                    form_count(r->files, "file").at, form_count(r->batches, "batch").at,
	                    form_count(r->bytes, "byte").at,
	                    r->dry_run     ? ""
	                    : r->no_verify ? ", not verified"
	                                   : ", read back and verified");
	put_replaced(r, out);
	put_kept(r, out);
	if (r->bytes_raw)
		kmeta_buffer_format(out,
		                    "lost: %lld unrecognized bytes, replaced with a placeholder\n",
		                    (long long)r->bytes_raw);
	kmeta_buffer_format(
		out,
		"warning: redaction does not hide entity counts, name lengths, repeated names, "
		"timestamps, offsets, sizes, %snode IDs, numeric config values, or which configs "
		"are set\n",
		r->hide_ids ? "" : "random IDs, the cluster ID, ");
	kmeta_buffer_format(out, "next: review the copy with kmeta dump before sharing it\n");
}

/* ---- the map ---- */

struct map_writer {
	struct place_file *file;
	struct kmeta_buffer line;
};

static void write_pair(void *context, enum name_class class, struct kmeta_bytes name,
                       struct kmeta_bytes pseudonym)
{
	struct map_writer *w = context;

	IN_JSON_LINE (&w->line) {
		member_text(&w->line, "class", words[class].one);
		member_bytes(&w->line, "pseudonym", pseudonym);
		member_bytes(&w->line, "name", name);
	}
	place_drain(w->file, &w->line);
}

enum kmeta_status redact_write_map(struct redact *r, struct place *place, struct kmeta_finding *why)
{
	struct place_file file;
	struct map_writer writer = { .file = &file };
	enum kmeta_status status = place_open(place, why);

	if (status == KMETA_OK)
		status = place_make_file(place, &file, "map", why);
	if (status != KMETA_OK)
		return status;
	names_each(&r->names, write_pair, &writer);
	kmeta_buffer_release(&writer.line);
	status = place_close_file(&file, why);
	return status == KMETA_OK ? place_finish(place, "map", why) : status;
}
