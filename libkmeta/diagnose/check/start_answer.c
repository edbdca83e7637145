/* SPDX-License-Identifier: Apache-2.0 */
/* start_answer.c: turns the reasons that stop servers into the answer for those that were asked for. */
#include <string.h>

#include "diagnose/check/check_start.h"

static struct servers starting_servers(const struct check_directory *d)
{
	return d->wishes->unstable ? d->stops.unstable : d->stops.stable;
}

release_set start_releases(const struct check_directory *d)
{
	const struct servers starting = starting_servers(d), asked = d->wishes->servers;

	return (asked.controllers ? starting.controllers : RELEASES_ALL) &
	       (asked.brokers ? starting.brokers : RELEASES_ALL);
}

/* True if a reason is a fault of the directory, and stops one of these servers. */
static bool is_fault_for(const struct start_stops *stops, size_t number, struct servers servers)
{
	return !start_is_about_release(&stops->reasons.at[number]) &&
	       servers_releases(servers_common(stops->stopped[number], servers));
}

static const struct kmeta_finding *first_fault_for(const struct start_stops *stops,
                                                   struct servers servers)
{
	for (size_t i = 0; i < stops->reasons.count; i++)
		if (is_fault_for(stops, i, servers))
			return &stops->reasons.at[i];
	return NULL;
}

static struct kmeta_role_start answer_for(const struct check_directory *d, struct servers role)
{
	const struct start_stops *stops = &d->stops;
	const struct servers asked =
		servers_common(role, (struct servers)BOTH_ROLES(d->wishes->releases));
	const struct servers unstable = servers_common(asked, stops->unstable);
	const struct kmeta_finding *fault = first_fault_for(stops, asked);
	const release_set starting = servers_releases(servers_common(role, starting_servers(d)));
	const struct release_range range = releases_range(starting);
	struct kmeta_role_start answer = { .starts = starting & d->wishes->releases,
		                           .first_release = release_series(range.first),
		                           .last_release = release_series(range.last) };

	/* A fault says more than that an older release would start with unstable levels. */
	if (answer.starts || (fault && servers_releases(unstable))) {
		answer.stop = fault;
	} else if (servers_releases(unstable)) {
		answer.unstable_release =
			release_series(releases_range(servers_releases(unstable)).last);
		answer.stop = start_stops_reason(stops, unstable, false);
	} else {
		answer.stop = start_stops_reason(stops, asked, true);
	}
	return answer;
}

/* ---- findings ---- */

static bool has_finding(const struct findings *findings, const struct kmeta_finding *finding)
{
	for (const struct kmeta_finding *f = findings->at; f && f < findings->at + findings->count;
	     f++)
		if (f->code == finding->code && f->position == finding->position && f->file &&
		    finding->file && !strcmp(f->file, finding->file))
			return true;
	return false;
}

/* Adds a reason to the findings of its file, unless another check has reported it. */
static void report_reason(struct check_directory *d, const struct kmeta_finding *reason)
{
	struct findings *findings = &d->findings;

	for (size_t i = 0; reason->file && i < d->count; i++)
		if (!strcmp(reason->file, d->files[i].path))
			findings = &d->files[i].findings;
	if (has_finding(findings, reason) || has_finding(&d->findings, reason))
		return;
	findings_keep(findings, reason);
	if (findings != &d->findings)
		findings_sort(findings);
}

static void report_reasons(struct check_directory *d)
{
	const struct servers asked = d->wishes->servers;
	const struct kmeta_finding *controller =
		asked.controllers ? d->start.roles[KMETA_AS_CONTROLLER].stop : NULL;
	const struct kmeta_finding *broker =
		asked.brokers ? d->start.roles[KMETA_AS_BROKER].stop : NULL;

	for (size_t i = 0; i < d->stops.reasons.count; i++)
		if (is_fault_for(&d->stops, i, asked))
			report_reason(d, &d->stops.reasons.at[i]);
	if (controller && start_is_about_release(controller))
		report_reason(d, controller);
	else if (broker && start_is_about_release(broker))
		report_reason(d, broker);
}

static const struct kmeta_finding *find_obstacle(const struct findings *findings)
{
	const struct kmeta_finding *read_only = NULL;

	for (const struct kmeta_finding *f = findings->at; f && f < findings->at + findings->count;
	     f++) {
		if (f->code == KMETA_DISK_FULL || f->code == KMETA_OTHER_OWNER)
			return f;
		if (f->code == KMETA_READ_ONLY)
			read_only = f;
	}
	return read_only;
}

/* True for a valid record that cannot be applied after earlier ones were lost. */
static bool follows_from_loss(const struct kmeta_finding *stop, const struct kmeta_finding *loss)
{
	return stop && loss->code != KMETA_SOUND &&
	       ((stop->code >= KMETA_UNKNOWN_TOPIC && stop->code <= KMETA_NESTED_TRANSACTION) ||
	        stop->code == KMETA_CONTROLLER_ENDS) &&
	       stop->file && logdir_segment_name(stop->file, NULL) &&
	       (!logdir_segment_name(loss->file, NULL) || loss->offset <= stop->offset);
}

void start_answer(struct check_directory *d, const char *address)
{
	struct kmeta_start *start = &d->start;

	start->size = sizeof(*start);
	start->address = address;
	start->lacks_properties = d->identity.is_missing;
	start->roles[KMETA_AS_CONTROLLER] =
		answer_for(d, (struct servers)CONTROLLERS(RELEASES_ALL));
	start->roles[KMETA_AS_BROKER] = answer_for(d, (struct servers)BROKERS(RELEASES_ALL));
	report_reasons(d);
	for (int role = 0; role < KMETA_AS_COUNT; role++)
		if (follows_from_loss(start->roles[role].stop, &d->first_loss))
			start->roles[role].stop = &d->first_loss;
	start->doubt = d->stops.doubt.code == KMETA_SOUND ? NULL : &d->stops.doubt;
	start->obstacle = find_obstacle(&d->findings);
}
