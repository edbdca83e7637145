/* SPDX-License-Identifier: Apache-2.0 */
/* outage.c: brokers that were fenced or crashed. */
#include <stdlib.h>

#include "cluster/episodes/kinds.h"
#include "cluster/state/walk.h"
#include "core/print/text_strings.h"
#include "core/record/decode.h"

struct outage {
	struct draft draft;
	char *doubt; /* why its first fencing may be no failure; may be NULL */
	char *rack;  /* NULL: its brokers do not share one */
	bool is_whole_rack;
};

#define DOWN_ALREADY "may have been down already"

static void put_failures(struct kmeta_buffer *out, const struct draft *d, size_t brokers)
{
	const struct outage *o = (const struct outage *)d;
	const int64_t crashes = d->tallies[TALLY_CRASHES],
		      all = crashes + d->tallies[TALLY_FENCINGS];

	if (o->is_whole_rack && brokers == d->nodes.count) {
		buffer_format(out, "rack %s (%zu brokers)", o->rack, brokers);
	} else if (o->rack && brokers > ROSTER_LISTED) {
		buffer_format(out, "%zu brokers of rack %s", brokers, o->rack);
	} else {
		roster_put(out, "broker", &d->nodes, ROLE_AWAY, ROLE_UNSURE);
		if (o->rack)
			buffer_format(out, " of rack %s", o->rack);
	}
	if (!all)
		buffer_text(out, " registered");
	else
		buffer_text(out, !crashes        ? " fenced"
		                 : crashes < all ? " fenced or crashed"
		                                 : " crashed");
	phrase_times(out, all > (int64_t)brokers ? all : 0);
	if (all <= 1 && brokers == 1 && o->doubt)
		buffer_format(out, " (%s)", o->doubt);
}

static void put_outage(struct kmeta_buffer *out, const struct draft *d)
{
	const size_t brokers = roster_count(&d->nodes, ROLE_AWAY, ROLE_UNSURE);

	if (brokers)
		put_failures(out, d, brokers);
	phrase_nodes(out, "; ", &d->nodes,
	             (struct nodes_phrase){ ROLE_UNSURE, .one = " fenced (it " DOWN_ALREADY ")",
	                                    .many = " fenced (they " DOWN_ALREADY ")" });
}

static void release_outage(struct draft *d)
{
	free(((struct outage *)d)->doubt);
	free(((struct outage *)d)->rack);
}

static const struct draft_kind outage_kind = { "outage", sizeof(struct outage), put_outage,
	                                       absence_put_restarts, release_outage };

/* ---- racks ---- */

static bool is_in_outage(const struct draft *d, const struct kmeta_fields *broker)
{
	return roster_roles(&d->nodes, (int32_t)fields_integer(broker, "brokerId", -1));
}

/* Returns the rack that all its brokers have, borrowed from the image. Empty: there is none. */
static struct kmeta_bytes rack_of_outage(struct episodes *s, const struct draft *d)
{
	struct kmeta_bytes rack = { 0 };
	struct kmeta_finding ignored; /* out of memory */
	enum kmeta_status status;
	size_t members = 0;

	FOR_EACH_ENTITY (broker, kmeta_story_image(s->story), KMETA_BROKER, &status, &ignored) {
		if (!is_in_outage(d, broker.fields))
			continue;
		rack = members ? rack : fields_bytes(broker.fields, "rack");
		members += bytes_equal(rack, fields_bytes(broker.fields, "rack"));
	}
	s->failed |= status == KMETA_FAILED;
	return members == d->nodes.count ? rack : (struct kmeta_bytes){ 0 };
}

static bool may_rack_have_others(struct episodes *s, const struct draft *d, struct kmeta_bytes rack)
{
	struct kmeta_finding ignored; /* out of memory */
	enum kmeta_status status;
	bool may_have = false;

	FOR_EACH_ENTITY (broker, kmeta_story_image(s->story), KMETA_BROKER, &status, &ignored)
		may_have |= !is_in_outage(d, broker.fields) &&
		            (!kmeta_fields_find(broker.fields, "rack") ||
		             bytes_equal(rack, fields_bytes(broker.fields, "rack")));
	s->failed |= status == KMETA_FAILED;
	return may_have;
}

static void name_rack(struct episodes *s, struct draft *d)
{
	struct outage *o = (struct outage *)d;
	struct kmeta_buffer name = { 0 };
	struct kmeta_bytes rack;

	if (!d || d->nodes.count < 2 || !(rack = rack_of_outage(s, d)).size)
		return;
	text_string(&name, rack);
	string_replace(&o->rack, buffer_detach(&name));
	s->failed |= !o->rack;
	o->is_whole_rack = o->rack && !may_rack_have_others(s, d, rack);
}

/* ---- events ---- */

static struct draft *begin_outage(struct episodes *s, bool goes_on)
{
	const char *doubt = s->harm->may_be_stop ? s->event->detail : NULL;
	struct outage *o;

	if (!goes_on)
		outage_close(s);
	o = (struct outage *)series_advance(s, &s->outages, &outage_kind, goes_on);
	if (o && doubt)
		s->failed |= !(o->doubt = strdup(doubt));
	return (struct draft *)o;
}

/* Brokers that fail while another is down or catching up share a cause, and so do the failures of one. */
struct draft *outage_draft(struct episodes *s)
{
	const struct draft *d;

	if (absence_joins(s, &s->outages))
		return s->outages.latest;
	d = series_fold(&s->outages);
	return begin_outage(
		s, draft_is_within(s, d, LONG_WAIT) &&
			   (account_is_open(&d->account) || draft_is_within(s, d, LINE_GAP) ||
	                    (d->nodes.count == 1 && d->nodes.at->id == s->event->broker)));
}

void outage_close(struct episodes *s)
{
	name_rack(s, series_fold(&s->outages));
	series_close(&s->outages);
}
