/* SPDX-License-Identifier: Apache-2.0 */
/*
 * options.c: copies the options of a caller that may be built with another release of the library.
 */
#include "core/base/options.h"

#include <string.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"

enum kmeta_status options_take(void *own, size_t size, const void *given, struct kmeta_finding *why)
{
	size_t given_size;

	memset(own, 0, size);
	if (!given)
		return KMETA_OK;
	memcpy(&given_size, given, sizeof(given_size));
	if (!given_size)
		given_size = size;
	if (given_size < sizeof(given_size))
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "invalid options size: set \"size\" to the size of the struct");
	if (given_size > size && !bytes_are_zero((const uint8_t *)given + size, given_size - size))
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "these options require a library version newer than %s",
		                   kmeta_version());
	memcpy(own, given, given_size < size ? given_size : size);
	/* The copy may be changed and passed on. */
	memcpy(own, &size, sizeof(size));
	return KMETA_OK;
}
