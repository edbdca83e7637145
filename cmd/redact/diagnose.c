/* SPDX-License-Identifier: Apache-2.0 */
/* diagnose.c: verifies the copy and the original, and names the findings that only one has. */
#include <stdlib.h>

#include "../common/reread.h"
#include "core/base/path.h"
#include "redact.h"

static bool note_code(void *context, const struct kmeta_finding *finding)
{
	struct diagnosis *d = context;

	d->has[finding->code] = true;
	d->has_error |= kmeta_code_severity(finding->code) == KMETA_ERROR;
	return true;
}

static void diagnose(struct redact *r, const char *path, struct diagnosis *d)
{
	const struct kmeta_verify_options options = { .size = sizeof(options),
		                                      .dialect = r->common.dialect,
		                                      .progress = common_verify_progress,
		                                      .context = &r->common };
	struct kmeta_verify_totals totals;
	struct kmeta_finding why;

	if (kmeta_verify(&path, 1, &options, note_code, d, &totals, &why) != KMETA_OK)
		note_code(d, &why);
}

void diagnose_original(struct redact *r, const char *path)
{
	if (!r->dry_run && !r->no_verify)
		diagnose(r, path, &r->original);
}

/* Fails if the copy was written wrongly. Filler and errors of the original are no such case. */
static enum kmeta_status check_writing(struct redact *r, const char *path,
                                       struct kmeta_finding *why)
{
	enum {
		CHECKS = KMETA_CHECK_BYTES | KMETA_CHECK_ORDER | KMETA_CHECK_CHECKPOINT |
		         KMETA_CHECK_DIRECTORY
	};
	const bool is_explained =
		(r->bytes_raw || r->original.has_error) && !r->copy.has[KMETA_CANNOT_READ];

	return !r->copy.has_error || is_explained
	               ? KMETA_OK
	               : reread_verify(&r->common, path, r->out, CHECKS, why);
}

enum kmeta_status diagnose_copy(struct redact *r, struct kmeta_finding *why)
{
	char *inside = r->is_file ? place_inside(&r->place, port_basename(r->place.target))
	                          : strdup(r->place.work);
	enum kmeta_status status;

	if (!inside)
		return finding_memory(why);
	if (!path_is_read_once(r->path))
		diagnose_original(r, r->path);
	diagnose(r, inside, &r->copy);
	status = check_writing(r, inside, why);
	free(inside);
	return status;
}

static void name_own_codes(struct redact *r, const char *side, const struct diagnosis *own,
                           const struct diagnosis *other)
{
	struct kmeta_buffer codes = { 0 };

	for (enum kmeta_code code = 0; code < KMETA_CODE_COUNT; code++)
		if (own->has[code] && !other->has[code])
			buffer_format(&codes, "%s%s", codes.size ? ", " : "",
			              kmeta_code_name(code));
	if (codes.size)
		common_note(&r->common, "kmeta verify reports only for the %s: %s", side,
		            buffer_string(&codes));
	kmeta_buffer_release(&codes);
}

void diagnose_compare(struct redact *r)
{
	bool differs = false;

	/* No copy has partitions to check, which alone is not worth a note. */
	for (enum kmeta_code code = 0; code < KMETA_CODE_COUNT; code++)
		differs |= code != KMETA_NOT_CHECKED && r->original.has[code] != r->copy.has[code];
	if (!differs)
		return;
	name_own_codes(r, "original", &r->original, &r->copy);
	name_own_codes(r, "copy", &r->copy, &r->original);
}
