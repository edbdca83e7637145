/* SPDX-License-Identifier: Apache-2.0 */
/* early_directories.c: checks directory ids that a broker uses before it has registered them. */
#include "diagnose/check/early_directories.h"

#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
#include "kmeta/events.h"

/* So many ids wait only in a log that gets findings anyway. */
enum { MOST_EARLY = 256 };

/* The controller fences a dead broker after 9 seconds by default, and its successor registers then. */
enum { FENCED_WITHIN = 120 * 1000 };

struct early_directory {
	int32_t broker;
	uint8_t id[IMAGE_ID];
	bool has_run; /* the broker has registered or sent a heartbeat since */
	char *file;
	int64_t position, offset, time;
};

bool early_directories_add(struct early_directories *e, const struct replay *r, int32_t broker,
                           const uint8_t *id)
{
	struct early_directory *d;

	for (size_t i = 0; i < e->count; i++)
		if (e->count == MOST_EARLY ||
		    (e->at[i].broker == broker && !memcmp(e->at[i].id, id, IMAGE_ID)))
			return true;
	if (!ARRAY_RESERVE(e->at, e->capacity, e->count + 1))
		return false;
	d = &e->at[e->count++];
	*d = (struct early_directory){ .broker = broker,
		                       .file = strdup(r->batch->file),
		                       .position = r->record->position,
		                       .offset = r->record->offset,
		                       .time = r->record->timestamp };
	memcpy(d->id, id, IMAGE_ID);
	return d->file != NULL;
}

void early_directories_see(struct early_directories *e, const struct known_nodes *known,
                           const struct replay *r)
{
	/* Fencing is the only change that needs no running broker. */
	const bool runs = r->record->type == KMETA_REGISTER_BROKER_RECORD ||
	                  fields_integer(r->fields, "fenced", 0) <= 0;
	const int64_t broker = fields_integer(r->fields, "brokerId", -1);
	size_t kept = 0;

	for (size_t i = 0; i < e->count; i++) {
		struct early_directory d = e->at[i];

		d.has_run |= runs && d.broker == broker;
		if (d.broker == broker && known_nodes_has(known, d.broker, d.id))
			free(d.file);
		else
			e->at[kept++] = d;
	}
	e->count = kept;
}

static bool is_unfenced_at_end(const struct kmeta_image *image, int32_t id)
{
	const struct item *broker = image_node(image, KMETA_BROKER, id);

	return broker && !broker->is_fenced &&
	       !(broker->unknown & kind_field_bit(KMETA_BROKER, "fenced"));
}

void early_directories_report(const struct early_directories *e, const struct kmeta_image *image,
                              kmeta_report *report, void *context)
{
	FOR_EACH_IN (const struct early_directory, d, e) {
		const bool is_old =
			kmeta_time_span(d->time, image->moment.timestamp) > FENCED_WITHIN;
		struct kmeta_finding finding;

		if (!d->has_run && !(is_old && is_unfenced_at_end(image, d->broker)))
			continue;
		finding_set(&finding, KMETA_ODD_VALUE, "PARTITION_CHANGE_RECORD: " NEVER_REGISTERED,
		            d->broker, d->broker);
		finding_locate(&finding, d->file, d->position, d->offset);
		report(context, &finding);
	}
}

void early_directories_release(struct early_directories *e)
{
	for (size_t i = 0; i < e->count; i++)
		free(e->at[i].file);
	free(e->at);
	*e = (struct early_directories){ 0 };
}
