/* SPDX-License-Identifier: Apache-2.0 */
/* entities.c: prints the chosen entities of a state in each format. */
#include <string.h>
#include <unistd.h>

#include "cluster/state/digest.h"
#include "cluster/state/walk.h"
#include "core/base/quote.h"
#include "core/print/color.h"
#include "image.h"

/* ---- formats ---- */

void image_begin_arrow(struct image *i)
{
	const enum kmeta_entity_kind kind = image_the_kind(i);

	if (isatty(STDOUT_FILENO))
		common_usage(&i->common, "refusing to write Arrow to a terminal: redirect "
		                         "standard output to a file or a pipe");
	if (kind == KMETA_ENTITY_KINDS)
		common_usage(&i->common,
		             "--output=arrow requires one entity kind, as in --kind=partition");
	i->arrow = common_allocated(&i->common, kmeta_arrow_new_entities(kind, i->common.flags));
}

/* By the time of the state, and not of today: the log may be old. */
static bool is_expired_token(const struct image *i, const struct kmeta_entity *entity)
{
	const struct kmeta_field *end =
		entity->kind == KMETA_TOKEN
			? kmeta_fields_find(entity->fields, "expirationTimestamp")
			: NULL;

	return end && end->value.integer < kmeta_image_moment(i->state).timestamp;
}

static void image_put_entity(struct image *i, const struct kmeta_entity *entity)
{
	struct kmeta_buffer *out = &i->common.out.buffer;

	if (i->format == IMAGE_ARROW) {
		kmeta_arrow_entity(i->arrow, out, entity);
		return;
	}
	if (i->format == IMAGE_RECORDS) {
		kmeta_entity_json(out, entity, i->common.flags);
	} else {
		color_put(out, i->common.flags, COLOR_BOLD);
		kmeta_entity_path(out, entity, i->common.flags);
		color_put(out, i->common.flags, COLOR_PLAIN);
		kmeta_buffer_add(out, "  ", 2);
		kmeta_printer_entity(i->printer, out, entity, i->common.flags);
		while (out->size && out->at[out->size - 1] == ' ')
			out->size--;
		if (is_expired_token(i, entity))
			kmeta_buffer_format(out, " (expired)");
	}
	kmeta_buffer_add(out, "\n", 1);
}

static enum kmeta_status put_entities(struct image *i, struct kmeta_finding *why)
{
	/* Text shows all entities, other formats those that Kafka would write. */
	const unsigned all = i->format == IMAGE_TEXT ? KMETA_WALK_ALL : 0;
	enum kmeta_status status;
	int64_t more = 0;

	FOR_EACH_WALKED (entity, i->state, KMETA_ENTITY_KINDS, i->walk_flags | all, &status, why) {
		if (!image_wants(i, &entity))
			continue;
		if (i->limit >= 0 && i->printed >= i->limit) {
			more++;
			continue;
		}
		image_put_entity(i, &entity);
		i->printed++;
		if (!output_drain(&i->common.out))
			break;
	}
	common_note_more(&i->common, more);
	return status;
}

static enum kmeta_status put_hash(struct image *i, struct kmeta_finding *why)
{
	uint8_t hash[32];
	const enum kmeta_status status = digest_state(i->state, hash, why);

	common_note_unknown_tags(&i->common, i->state, "these fields are not included in the hash");
	for (size_t b = 0; status == KMETA_OK && b < sizeof(hash); b++)
		kmeta_buffer_format(&i->common.out.buffer, "%02x", hash[b]);
	if (status == KMETA_OK)
		quote_line(&i->common.out.buffer, "  %s  %s\n", moment_text(i->state->moment).at,
		           i->common.address);
	return status;
}

static bool drain_document(void *context, struct kmeta_buffer *out)
{
	struct image *i = context;

	(void)out;
	return output_drain(&i->common.out);
}

/* The document of a table has its rows too. */
static enum kmeta_status put_document(struct image *i, struct kmeta_finding *why)
{
	struct kmeta_buffer *out = &i->common.out.buffer;
	enum kmeta_status status;

	if (i->limit >= 0 || i->columns) {
		kmeta_buffer_add(out, "{", 1);
		return image_print_tables(i, why);
	}
	status = kmeta_image_json(i->state, image_wants, drain_document, i, out, i->common.flags,
	                          why);
	if (status != KMETA_OK || !i->takes_names || out->failed)
		return status;
	i->has_walked = true;
	out->size -= strlen("}\n");
	kmeta_buffer_add(out, ",", 1);
	return image_print_tables(i, why);
}

bool image_is_overview(const struct image *i)
{
	return i->format == IMAGE_TEXT && !i->problems && !image_chooses_entities(i);
}

static enum kmeta_status print_format(struct image *i, struct kmeta_finding *why)
{
	if (i->format == IMAGE_HASH)
		return put_hash(i, why);
	if (i->format == IMAGE_JSON)
		return put_document(i, why);
	if (i->format == IMAGE_TABLE || i->format == IMAGE_CSV)
		return image_print_tables(i, why);
	if (!image_is_overview(i))
		return put_entities(i, why);
	image_print_overview(i);
	return KMETA_OK;
}

enum kmeta_status image_print(struct image *i, struct kmeta_finding *why)
{
	enum kmeta_status status = image_find_applying(i, why);

	if (status == KMETA_OK)
		status = i->problems ? image_print_problems(i, why) : print_format(i, why);
	output_flush(&i->common.out);
	if (status == KMETA_OK)
		image_say_absent(i);
	if (status == KMETA_OK && i->takes_names && i->words.count &&
	    i->kinds == 1u << KMETA_CONFIG)
		image_note_inherited(i);
	if (status == KMETA_OK && i->takes_names && i->kinds == 1u << KMETA_QUOTA)
		status = image_note_overridden(i, why);
	return status;
}
