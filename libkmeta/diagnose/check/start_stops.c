/* SPDX-License-Identifier: Apache-2.0 */
/* start_stops.c: collects which roles and releases do not start from a directory, and why. */
#include "diagnose/check/start_stops.h"

#include "core/base/finding.h"

void start_stops_begin(struct start_stops *s)
{
	*s = (struct start_stops){ .stable = BOTH_ROLES(RELEASES_FROM(KAFKA_PRODUCTION)),
		                   .reasons.limit = sizeof(s->stopped) / sizeof(s->stopped[0]) };
	s->unstable = s->stable;
}

void start_stops_add(struct start_stops *s, struct servers servers, const struct kmeta_finding *why)
{
	const bool by_default = why->code == KMETA_NEEDS_UNSTABLE;
	const struct servers stopped =
		servers_common(by_default ? s->stable : s->unstable, servers);
	const struct servers others = { ~servers.controllers, ~servers.brokers };

	if (!servers_releases(stopped))
		return;
	s->stable = servers_common(s->stable, others);
	if (!by_default)
		s->unstable = servers_common(s->unstable, others);
	s->stopped[s->reasons.count] = stopped;
	findings_keep_copy(&s->reasons, why);
}

void start_stops_doubt(struct start_stops *s, const char *file, int64_t offset, const char *message)
{
	if (s->doubt.code != KMETA_SOUND)
		return;
	finding_set(&s->doubt, KMETA_NOT_CHECKED, "%s", message);
	s->doubt.file = file;
	s->doubt.offset = offset;
}

const struct kmeta_finding *start_stops_reason(const struct start_stops *s, struct servers servers,
                                               bool unstable)
{
	for (size_t i = s->reasons.count; i-- > 0;)
		if (servers_releases(servers_common(s->stopped[i], servers)) &&
		    !(unstable && s->reasons.at[i].code == KMETA_NEEDS_UNSTABLE))
			return &s->reasons.at[i];
	return NULL;
}

void start_stops_release(struct start_stops *s)
{
	findings_release(&s->reasons);
}
