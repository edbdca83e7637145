/* SPDX-License-Identifier: Apache-2.0 */
/* status.c: kmeta-fetch --status: prints the state of the quorum according to its leader. */
#include <stdio.h>

#include "core/base/finding.h"
#include "core/base/uuid.h"
#include "core/print/json_writer.h"
#include "diagnose/node/properties.h"
#include "fetch.h"
#include "live/net/quorum.h"

/*
 * A voter is in step if it had all of the log within this time, which is five times the fetch
 * timeout of a follower. For releases that send no times, offsets decide.
 */
enum { IN_STEP_TIME = 10000, IN_STEP_OFFSETS = 100 };

#define SAY(f, ...) kmeta_buffer_format(&(f)->common.out.buffer, __VA_ARGS__)

static int64_t leader_end(const struct kmeta_quorum_status *s)
{
	for (size_t i = 0; i < s->count; i++)
		if (s->replicas[i].is_voter && s->replicas[i].id == s->leader)
			return s->replicas[i].end_offset;
	return s->high_watermark;
}

static int64_t lag_of(const struct kmeta_quorum_status *s, const struct kmeta_quorum_replica *r)
{
	return r->end_offset < 0 ? -1 : leader_end(s) - r->end_offset;
}

static bool is_in_step(const struct kmeta_quorum_status *s, const struct kmeta_quorum_replica *r)
{
	if (r->id == s->leader && r->is_voter)
		return true;
	if (s->leader_time >= 0)
		return r->last_caught_up >= 0 && s->leader_time - r->last_caught_up <= IN_STEP_TIME;
	return r->end_offset >= 0 && lag_of(s, r) <= IN_STEP_OFFSETS;
}

static size_t count_voters(const struct kmeta_quorum_status *s, bool in_step_only)
{
	size_t count = 0;

	for (size_t i = 0; i < s->count; i++)
		count += s->replicas[i].is_voter &&
		         (!in_step_only || is_in_step(s, &s->replicas[i]));
	return count;
}

static bool knows_directory(const struct kmeta_quorum_replica *r)
{
	return !bytes_are_zero(r->directory, sizeof(r->directory));
}

/* Milliseconds since "time" by the leader's clock. -1: unknown. */
static int64_t time_since(const struct kmeta_quorum_status *s, int64_t time)
{
	return s->leader_time < 0 || time < 0 ? -1 : s->leader_time - time;
}

/* ---- text ---- */

static void put_elapsed(struct fetch *f, int64_t since)
{
	if (since < 0)
		SAY(f, "  %10s", "-");
	else
		SAY(f, "  %6lld.%lld s", (long long)since / 1000, (long long)since / 100 % 10);
}

static void put_replica(struct fetch *f, const struct kmeta_quorum_status *s,
                        const struct kmeta_quorum_replica *r)
{
	const bool leads = r->is_voter && r->id == s->leader;

	SAY(f, "%6d  %-8s", r->id, leads ? "leader" : r->is_voter ? "voter" : "observer");
	if (r->end_offset < 0)
		SAY(f, "  %12s  %8s", "never seen", "-");
	else
		SAY(f, "  %12lld  %8lld", (long long)r->end_offset, (long long)lag_of(s, r));
	put_elapsed(f, time_since(s, r->last_fetch));
	put_elapsed(f, time_since(s, r->last_caught_up));
	SAY(f, "  %-7s  ", is_in_step(s, r) ? "yes" : "no");
	if (knows_directory(r))
		properties_put_uuid(&f->common.out.buffer, r->directory);
	else
		SAY(f, "%-22s", "-");
	SAY(f, "  %s\n", *r->endpoints ? r->endpoints : "-");
}

static void print_status(struct fetch *f, const struct kmeta_quorum_status *s)
{
	SAY(f, "cluster         %s\n", *s->cluster_id ? s->cluster_id : "(unknown)");
	SAY(f, "leader          %d, epoch %d\n", s->leader, s->epoch);
	SAY(f, "high watermark  %lld, leader's log end offset %lld\n", (long long)s->high_watermark,
	    (long long)leader_end(s));
	SAY(f, "voters          %zu of %zu caught up\n\n", count_voters(s, true),
	    count_voters(s, false));
	SAY(f, "%6s  %-8s  %12s  %8s  %10s  %10s  %-7s  %-22s  %s\n", "NODE", "IS", "END OFFSET",
	    "LAG", "FETCHED", "CAUGHT UP", "IN STEP", "DIRECTORY", "ENDPOINTS");
	for (size_t i = 0; i < s->count; i++)
		put_replica(f, s, &s->replicas[i]);
}

/* ---- JSON ---- */

static void put_replica_json(struct fetch *f, const struct kmeta_quorum_status *s,
                             const struct kmeta_quorum_replica *r)
{
	struct kmeta_buffer *out = &f->common.out.buffer;
	char directory[UUID_TEXT + 1] = "";

	if (knows_directory(r))
		uuid_print(directory, r->directory);
	member_number(out, "id", r->id);
	member_bool(out, "voter", r->is_voter);
	member_bool(out, "leader", r->is_voter && r->id == s->leader);
	member_bool(out, "inStep", is_in_step(s, r));
	member_number_or_null(out, "endOffset", r->end_offset);
	member_number_or_null(out, "lag", lag_of(s, r));
	member_number_or_null(out, "lastFetchTimestamp", r->last_fetch);
	member_number_or_null(out, "lastCaughtUpTimestamp", r->last_caught_up);
	member_text_or_null(out, "directoryId", directory);
	member_text_or_null(out, "endpoints", r->endpoints);
}

static void print_status_json(struct fetch *f, const struct kmeta_quorum_status *s)
{
	struct kmeta_buffer *out = &f->common.out.buffer;

	IN_JSON_LINE (out) {
		member_number(out, "leader", s->leader);
		member_number(out, "epoch", s->epoch);
		member_text_or_null(out, "clusterId", s->cluster_id);
		member_number_or_null(out, "highWatermark", s->high_watermark);
		member_number_or_null(out, "leaderTimestamp", s->leader_time);
		member_count(out, "voters", count_voters(s, false));
		member_count(out, "votersInStep", count_voters(s, true));
		IN_ARRAY (out, "replicas")
			for (size_t i = 0; i < s->count; i++)
				IN_OBJECT (out, NULL)
					put_replica_json(f, s, &s->replicas[i]);
	}
}

/* ---- no leader ---- */

static void put_tried_addresses(struct fetch *f)
{
	const char *address, *reason;
	bool answers;

	for (size_t n = 0; (address = kmeta_quorum_tried(f->quorum, n, &reason, &answers)); n++) {
		if (f->format != FETCH_JSON) {
			SAY(f, "  %s  %s\n", address,
			    answers && !quorum_endpoints(f->quorum)->at[n].denies
			            ? "reachable, but not the leader"
			            : reason);
			continue;
		}
		IN_OBJECT (&f->common.out.buffer, NULL) {
			member_bool(&f->common.out.buffer, "answers", answers);
			member_text_or_null(&f->common.out.buffer, "address", address);
			member_text_or_null(&f->common.out.buffer, "reason", reason);
		}
	}
}

static const char logins_need_leader[] =
	"authentication may be failing because there is no leader. A restarted controller loads "
	"SCRAM users and ACLs only after an election";

/* "message" is about the leader that a follower names, or NULL. */
static void print_leaderless_json(struct fetch *f, const char *verdict, int32_t named,
                                  const char *message)
{
	struct kmeta_buffer *out = &f->common.out.buffer;

	IN_JSON_LINE (out) {
		member_null(out, "leader");
		member_text(out, "verdict", verdict);
		if (message) {
			member_number_or_null(out, "namedLeader", named);
			member_text_or_null(out, "message", message);
		}
		IN_ARRAY (out, "addresses")
			put_tried_addresses(f);
	}
}

/* A follower may name a leader that has died, so this is no all-clear. */
static void print_unreached_leader(struct fetch *f, int32_t leader, const char *message)
{
	char verdict[120];

	f->common.different = true;
	if (f->format != FETCH_JSON) {
		SAY(f, "not checked: %s\n", message);
		return;
	}
	snprintf(
		verdict, sizeof(verdict),
		"not checked: a follower names controller %d as the leader, which may be out of reach or down",
		leader);
	print_leaderless_json(f, verdict, leader, message);
}

static void print_no_leader(struct fetch *f, struct endpoints_tally t)
{
	struct kmeta_buffer verdict = { 0 };

	buffer_format(
		&verdict, "no leader: %zu of %zu controllers responded; %s", t.answering, t.count,
		t.answering * 2 > t.count
			? "an election is in progress, or the address list does not include all voters"
			: "a majority of voters is down or unreachable from this host");
	if (t.denying)
		buffer_format(&verdict, "%s%s", f->format == FETCH_JSON ? "; " : "\n",
		              logins_need_leader);
	if (f->format == FETCH_JSON) {
		print_leaderless_json(f, buffer_string(&verdict), -1, NULL);
	} else {
		SAY(f, "%s\n", buffer_string(&verdict));
		put_tried_addresses(f);
	}
	f->common.out.buffer.failed |= !buffer_close(&verdict);
	f->common.different = true;
}

/* If a majority answers and all of these refuse the client, its password is probably wrong. */
static enum kmeta_status judge_failure(struct fetch *f, struct kmeta_finding *why)
{
	const struct endpoints_tally t = endpoints_tally(quorum_endpoints(f->quorum));
	const struct endpoint *witness = endpoints_witness(quorum_endpoints(f->quorum));
	const bool is_denied = why->code == KMETA_ACCESS_REFUSED && t.denying;

	if (witness && why->code == KMETA_CANNOT_CONNECT) {
		print_unreached_leader(f, witness->named_leader, why->message);
		return KMETA_OK;
	}
	if (t.answering &&
	    (why->code == KMETA_CANNOT_CONNECT || (is_denied && t.answering * 2 <= t.count))) {
		print_no_leader(f, t);
		return KMETA_OK;
	}
	if (is_denied)
		finding_append(why, "; %s", logins_need_leader);
	return KMETA_FAILED;
}

enum kmeta_status status_run(struct fetch *f, struct kmeta_finding *why)
{
	struct kmeta_quorum_status s;
	const enum kmeta_status status = kmeta_quorum_describe(f->quorum, &s, why);

	if (status != KMETA_OK)
		return judge_failure(f, why);
	if (f->format == FETCH_JSON)
		print_status_json(f, &s);
	else
		print_status(f, &s);
	f->common.different = count_voters(&s, true) * 2 <= count_voters(&s, false);
	kmeta_quorum_status_release(&s);
	return KMETA_OK;
}
