/* SPDX-License-Identifier: Apache-2.0 */
/* source_open.c: opens a source, which reports missing records as the commands do. */
#include "core/base/options.h"
#include "core/log/source.h"
#include "core/select/window.h"

static void look_for_lost_end(struct kmeta_source *source, const char *address,
                              const struct kmeta_source_options *options)
{
	struct window window = WINDOW_WHOLE;
	struct kmeta_finding loss;

	if (options->offsets)
		window.offsets = *options->offsets;
	if (options->times)
		window.times = *options->times;
	if (options->until)
		window.until = *options->until;
	if (window_lacks_end(&window, address, &loss))
		source_end_with(source, &loss);
}

enum kmeta_status kmeta_source_open(struct kmeta_source **source, const char *address,
                                    const struct kmeta_source_options *options,
                                    struct kmeta_finding *why)
{
	struct kmeta_source_options own;

	if (OPTIONS_TAKE(own, options, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!(own.flags & KMETA_SOURCE_REPORT_MISSING))
		own.flags |= SOURCE_ENDS_AT_GAP;
	if (source_open_asking(source, address, &own, &own, why) != KMETA_OK)
		return KMETA_FAILED;
	look_for_lost_end(*source, address, &own);
	return KMETA_OK;
}
