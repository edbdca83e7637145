/* SPDX-License-Identifier: Apache-2.0 */
/* snappy.c: loads libsnappy when the first batch needs it. */
#ifdef KMETA_WITH_SNAPPY
#include "core/record/snappy.h"

#include "core/base/finding.h"
#include "core/base/library.h"
#include "core/base/port.h"

#define SNAPPY_LINKED(name) snappy_##name,
#define SNAPPY_NAME(name)   "snappy_" #name,

enum kmeta_status snappy_find(struct snappy *snappy, struct kmeta_finding *why)
{
#ifdef KMETA_STATIC
	(void)why;
	*snappy = (struct snappy){ SNAPPY_CALLS(SNAPPY_LINKED) };
#else
	static const char *const names[] = { SNAPPY_CALLS(SNAPPY_NAME) NULL };

	if (!library_load(PORT_LIBSNAPPY, names, snappy))
		return finding_set(why, KMETA_BAD_CODEC,
		                   "compressed with snappy, but " PORT_LIBSNAPPY
		                   " (Debian package libsnappy1v5) is not "
		                   "installed");
#endif
	return KMETA_OK;
}

#endif
