/* SPDX-License-Identifier: Apache-2.0 */
/* local_voters.c: finds voters that the others cannot reach, since their address is localhost. */
#include "cluster/problems/local_voters.h"

#include <fnmatch.h>
#include <stdio.h>

#include "cluster/state/walk.h"
#include "core/record/decode.h"

struct voter_search {
	uint8_t ports[(UINT16_MAX + 1) / 8]; /* a bit for each that a voter has */
	bool has_several_hosts;
	local_voter_seen *seen;
	void *context;
};

static bool is_local_host(struct kmeta_bytes host)
{
	static const char *const patterns[] = {
		"",   "localhost", "localhost.localdomain", "127.*.*.*[0-9]", "0.0.0.0",
		"::", "::1",       "0:0:0:0:0:0:0:[01]"
	};
	char name[32];

	if (host.size >= sizeof(name))
		return false;
	snprintf(name, sizeof(name), "%.*s", (int)host.size, (const char *)host.data);
	for (size_t i = 0; i < sizeof(patterns) / sizeof(patterns[0]); i++)
		if (!fnmatch(patterns[i], name, FNM_CASEFOLD))
			return true;
	return false;
}

static enum kmeta_status each_address(const struct kmeta_image *image, local_voter_seen *seen,
                                      void *context, struct kmeta_finding *why)
{
	enum kmeta_status status;

	FOR_EACH_ENTITY (voter, image, KMETA_VOTER, &status, why) {
		const struct kmeta_field *array = fields_must_have(voter.fields, "endpoints");
		const int64_t id = fields_must_have(voter.fields, "voterId")->value.integer;

		/* After the array: its first element, and then name, host and port. */
		if (array->span > 1)
			seen(context, &(struct voter_address){ (int32_t)id, array[3].value.bytes,
			                                       (uint16_t)array[4].value.integer });
	}
	return status;
}

static void count_hosts(void *context, const struct voter_address *voter)
{
	struct voter_search *s = context;
	const uint8_t bit = (uint8_t)(1u << voter->port % 8);

	s->has_several_hosts |= !is_local_host(voter->host) || s->ports[voter->port / 8] & bit;
	s->ports[voter->port / 8] |= bit;
}

static void report_local(void *context, const struct voter_address *voter)
{
	const struct voter_search *s = context;

	if (is_local_host(voter->host))
		s->seen(s->context, voter);
}

enum kmeta_status local_voters_find(const struct kmeta_image *image, local_voter_seen *seen,
                                    void *context, struct kmeta_finding *why)
{
	struct voter_search search = { .seen = seen, .context = context };
	const enum kmeta_status status = each_address(image, count_hosts, &search, why);

	return status == KMETA_OK && search.has_several_hosts
	               ? each_address(image, report_local, &search, why)
	               : status;
}
