/* SPDX-License-Identifier: Apache-2.0 */
/* local_voters.c: finds voters that the others cannot reach, since their address is localhost. */
#include "cluster/problems/local_voters.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#include "cluster/state/walk.h"
#include "core/record/decode.h"

bool host_is_local(struct kmeta_bytes host)
{
	static const char *const patterns[] = {
		"",   "localhost", "localhost.localdomain", "127.*.*.*[0-9]", "0.0.0.0",
		"::", "::1",       "0:0:0:0:0:0:0:[01]"
	};
	char name[32];

	if (host.size >= sizeof(name))
		return false;
	snprintf(name, sizeof(name), "%.*s", (int)host.size, (const char *)host.data);
	if (strlen(name) != host.size || !fnmatch("127.*[!0-9.]*", name, 0))
		return false;
	for (size_t i = 0; i < sizeof(patterns) / sizeof(patterns[0]); i++)
		if (!fnmatch(patterns[i], name, FNM_CASEFOLD))
			return true;
	return false;
}

/* False: the voter has no endpoint. */
static bool take_voter_address(struct voter_address *address, const struct kmeta_fields *voter)
{
	const struct kmeta_field *array = fields_must_have(voter, "endpoints");

	if (array->span <= 1)
		return false;
	/* After the array: its first element, and then name, host and port. */
	*address = (struct voter_address){ (int32_t)fields_integer(voter, "voterId", -1),
		                           array[3].value.bytes, (uint16_t)array[4].value.integer };
	return true;
}

enum kmeta_status local_voters_find(const struct kmeta_image *image, local_voter_seen *seen,
                                    void *context, struct kmeta_finding *why)
{
	uint8_t ports[(UINT16_MAX + 1) / 8] = { 0 }; /* a bit for each that a voter has */
	bool has_several_hosts = false;
	struct voter_address address;
	enum kmeta_status status;

	FOR_EACH_ENTITY (voter, image, KMETA_VOTER, &status, why)
		if (take_voter_address(&address, voter.fields)) {
			const uint8_t bit = (uint8_t)(1u << address.port % 8);

			has_several_hosts |=
				!host_is_local(address.host) || ports[address.port / 8] & bit;
			ports[address.port / 8] |= bit;
		}
	if (status != KMETA_OK || !has_several_hosts)
		return status;
	FOR_EACH_ENTITY (voter, image, KMETA_VOTER, &status, why)
		if (take_voter_address(&address, voter.fields) && host_is_local(address.host))
			seen(context, &address);
	return status;
}
