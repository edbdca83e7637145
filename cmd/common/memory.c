/* SPDX-License-Identifier: Apache-2.0 */
/* memory.c: allocations that end the process if they fail. */
#include <stdlib.h>
#include <string.h>

#include "command.h"
#include "core/base/table.h"

void *common_allocated(const struct common *c, void *memory)
{
	if (memory)
		return memory;
	common_usage(c, "out of memory");
}

void *common_memory(struct common *c, size_t size)
{
	if (!c->pool)
		c->pool = common_allocated(c, calloc(1, sizeof(*c->pool)));
	return memset(common_allocated(c, pool_get(c->pool, size)), 0, size);
}

char *common_text(struct common *c, const char *text)
{
	return memcpy(common_memory(c, strlen(text) + 1), text, strlen(text) + 1);
}
