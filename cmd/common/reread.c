/* SPDX-License-Identifier: Apache-2.0 */
/* reread.c: verifies the output of a command before it gets its final name. */
#include "reread.h"

#include "command.h"
#include "core/base/findings.h"

enum kmeta_status reread_verify(struct common *c, const char *address, const char *shown,
                                unsigned checks, struct kmeta_finding *why)
{
	const struct kmeta_verify_options options = { .size = sizeof(options),
		                                      .checks = checks,
		                                      .dialect = c->dialect,
		                                      .progress = common_verify_progress,
		                                      .context = c };
	struct kmeta_finding first = { .code = KMETA_SOUND };
	struct kmeta_verify_totals totals;
	enum kmeta_status status = kmeta_verify(&address, 1, &options, findings_keep_first_error,
	                                        &first, &totals, why);

	if (status == KMETA_OK && first.code == KMETA_SOUND)
		return KMETA_OK;
	if (status == KMETA_OK)
		*why = first;
	why->file = shown;
	return KMETA_FAILED;
}
