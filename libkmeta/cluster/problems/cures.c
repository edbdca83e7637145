/* SPDX-License-Identifier: Apache-2.0 */
/* cures.c: says of each cause what it is, what it does, and what cures it. */
#include "cluster/problems/problem.h"
#include "core/base/quote.h"

static void put_effect(struct kmeta_buffer *out, const struct problem_rule *rule, size_t count,
                       const struct cause *c)
{
	const char *effect = count == 1 ? rule->one : rule->many;

	if (out->size)
		buffer_format(out, ", %zu %s", count, effect);
	else
		buffer_format(out, "%zu partition%s %s", count, count == 1 ? "" : "s", effect);
	if (rule->is_of_only_replica && c->only_replicas == count)
		buffer_format(out, " (%s only replica is offline)", count == 1 ? "its" : "their");
}

/* Problems of the ISR come first, since clients notice them. */
static void put_partition_effects(const struct problems *p, struct kmeta_buffer *out,
                                  const struct cause *c)
{
	for (int of_isr = 1; of_isr >= 0; of_isr--)
		for (size_t code = 0; code < KMETA_PROBLEM_COUNT; code++)
			if (c->counts[code] && p->rules[code]->one &&
			    p->rules[code]->is_of_isr == of_isr)
				put_effect(out, p->rules[code], c->counts[code], c);
	if (out->size && c->first_code != KMETA_PROBLEM_BROKER_FENCED)
		buffer_format(out, "; see %s", c->first_path);
}

enum { MOST_NAMED = 12 };

/* Appends "broker 1" or "brokers 1, 2, 3 and 9 more". Call it for each in turn. */
static void put_broker_at(struct kmeta_buffer *out, int32_t id, size_t index, bool is_last)
{
	if (!index)
		buffer_text(out, is_last ? "broker" : "brokers");
	if (index < MOST_NAMED)
		buffer_format(out, "%s %d", index ? "," : "", id);
	else if (is_last)
		buffer_format(out, " and %zu more", index + 1 - MOST_NAMED);
}

/* Names the brokers that are down together, and returns when the last of them was fenced. */
static int64_t put_down_brokers(struct kmeta_buffer *out, const struct problem_broker *first)
{
	int64_t last = -1;
	size_t count = 0;

	for (const struct problem_broker *b = first; b; b = b->next_down) {
		put_broker_at(out, b->id, count++, !b->next_down);
		if (b->fenced_time > 0 && b->fenced_time > last)
			last = b->fenced_time;
	}
	return last;
}

/* Kafka elects leaders whenever it unfences a broker, and a registration can make it resign. */
static int64_t advise_start(struct problems *p, const struct problem_broker *first)
{
	const bool may_set_off_storm =
		problems_have_storm(p) && first->fenced_time <= p->image->elections.last_time;
	int64_t fenced_time;

	problem_next(p, may_set_off_storm ? "keep " : "start ");
	fenced_time = put_down_brokers(&p->next, first);
	if (may_set_off_storm)
		problem_next(
			p,
			" stopped until you know why the controllers are resigning. A broker registration may be causing the resignations");
	return fenced_time;
}

/* One process has both roles, so a controller that runs for a day without its broker has lost that role. */
static bool has_changed_role(const struct problems *p, const struct problem_broker *broker)
{
	enum { DAY = 24 * 60 * 60 * 1000 };

	return !broker->next_down && broker->fenced_time > 0 && !p->image->is_partial &&
	       p->image->moment.timestamp > DAY &&
	       p->image->moment.timestamp - DAY > broker->fenced_time &&
	       image_has_node(p->image, KMETA_CONTROLLER, broker->id);
}

static void cure_changed_role(struct problems *p, struct cause *c,
                              const struct problem_broker *broker)
{
	c->shown.since_time = broker->fenced_time;
	problem_say(p, "broker %d is down", broker->id);
	problem_next(p,
	             "if node %d is now controller-only, %sunregister it as a broker; otherwise "
	             "start it",
	             broker->id, broker->has_replicas ? "reassign its partitions and then " : "");
	problem_put_call(p, "kafka-cluster.sh unregister", " --id %d", broker->id);
}

static bool is_down_recently(const struct problems *p, const struct problem_broker *broker)
{
	enum { MINUTES = 5 * 60 * 1000 };

	return !broker->fenced || broker->fenced_time <= 0 ||
	       p->image->moment.timestamp < broker->fenced_time ||
	       p->image->moment.timestamp - broker->fenced_time < MINUTES;
}

static void cure_down_broker(struct problems *p, struct cause *c)
{
	const struct problem_broker *broker = problem_broker(p, c->blame.id);

	c->is_recent = is_down_recently(p, broker);
	if (!broker->fenced) {
		put_down_brokers(&p->message, broker);
		problem_say(p, " %s shutting down", broker->next_down ? "are" : "is");
		problem_next(p, "wait for ");
		put_down_brokers(&p->next, broker);
		problem_next(p, " to stop, then start %s again", broker->next_down ? "them" : "it");
		return;
	}
	if (has_changed_role(p, broker)) {
		cure_changed_role(p, c, broker);
		return;
	}
	c->shown.since_time = advise_start(p, broker);
	if (c->blame.kind == BLAME_ALL_BROKERS) {
		problem_say(p, "all brokers are down");
	} else if (c->blame.kind == BLAME_RACK) {
		quote_after(&p->message, "rack ", c->blame.name);
		problem_say(p, " is down");
	} else {
		put_down_brokers(&p->message, broker);
		problem_say(p, " %s down", broker->next_down ? "are" : "is");
	}
	if (c->blame.kind > BLAME_BROKERS || broker->has_replicas || p->image->is_partial)
		return;
	problem_next(p, ", or unregister %s is %s",
	             broker->next_down ? "each one that" : "it if it",
	             image_has_node(p->image, KMETA_CONTROLLER, broker->id) ? "now controller-only"
	                                                                    : "permanently gone");
	problem_put_call(p, "kafka-cluster.sh unregister", " --id %d", broker->id);
}

/* The words after "broker 1" in the message, and around it in the step: for one, and for several. */
static const struct blame_words {
	const char *is, *before, *after;
} blame_words[BLAME_DIRECTORY + 1][2] = {
	[BLAME_LAG] = { { " is behind", "wait until ",
	                  " has caught up; if it does not, check its disk, network and throttles" },
	                { " are behind", "wait until ",
	                  " have caught up; if they do not, check their disks, network and throttles" } },
	[BLAME_LEADER] = { { " has lost its in-sync followers",
	                     "check whether the other brokers can reach ",
	                     " on its replication port, and whether it stalls; its followers are in sync elsewhere" },
	                   { " have lost their in-sync followers",
	                     "check whether the other brokers can reach ",
	                     " on their replication ports, and whether they stall; their followers are in sync elsewhere" } },
	[BLAME_UNREGISTERED] = { { " is not registered", "start ",
	                           " with its original disk, or reassign its partitions" },
	                         { " are not registered", "start ",
	                           " with their original disks, or reassign their partitions" } },
	[BLAME_DIRECTORY] = { { " has lost a log directory", "restore the directory, and restart ",
	                        "" },
	                      { " have lost log directories",
	                        "restore the directories, and restart ", "" } },
};

static void put_blamed_brokers(const struct problems *p, struct kmeta_buffer *out,
                               struct blame blame)
{
	const struct node_set *alike = &p->alike[blame.kind];
	const size_t count = blame.id == SEVERAL_BROKERS ? node_set_count(alike) : 1;

	for (size_t i = 0; i < count; i++)
		put_broker_at(out, count > 1 ? node_set_ids(alike)[i] : blame.id, i,
		              i + 1 == count);
}

static void cure_broker(struct problems *p, struct cause *c)
{
	const struct blame_words *words;

	if (p->has_doubtful_candidate && !cause_is_lag(&c->shown))
		problem_next(
			p,
			"an empty replica may become leader and cause the followers to truncate "
			"their logs. Run kmeta on every node's log directory, and see " EMPTY_LEADER_HELP
			". If there is no risk, ");
	if (c->blame.kind > BLAME_DIRECTORY) {
		cure_down_broker(p, c);
		return;
	}
	words = &blame_words[c->blame.kind][c->blame.id == SEVERAL_BROKERS];
	put_blamed_brokers(p, &p->message, c->blame);
	buffer_text(&p->message, words->is);
	buffer_text(&p->next, words->before);
	put_blamed_brokers(p, &p->next, c->blame);
	buffer_text(&p->next, words->after);
}

/* With an ELR, Kafka elects an only replica uncleanly after a crash, and it stays "recovering" for good. */
static void lower_lasting_recovery(struct kmeta_causes *causes)
{
	for (size_t i = 0; i < causes->count; i++) {
		struct cause *c = causes->at[i];

		if (c->first_code != KMETA_PROBLEM_UNCLEAN_ELECTION ||
		    c->only_replicas < c->counts[c->first_code])
			continue;
		causes_lower(causes, i);
		return;
	}
}

/* Before metadata.version 3.3-IV3 no record tells a shutdown from a crash. */
static bool are_all_shut_down(const struct problems *p)
{
	enum { FIRST_WITH_SHUTDOWN = 7 };
	const bool can_tell = p->image->moment.level >= FIRST_WITH_SHUTDOWN;

	FOR_EACH_IN (const struct problem_broker, b, &p->brokers)
		if (!b->shutting_down && (can_tell || !b->fenced || !is_down_recently(p, b)))
			return false;
	return true;
}

void problems_describe_causes(struct problems *p)
{
	p->causes->are_all_shut_down = are_all_shut_down(p);
	lower_lasting_recovery(p->causes);
	for (size_t i = 0; i < p->causes->count; i++) {
		struct cause *c = p->causes->at[i];
		struct kmeta_buffer *effects = &p->path;

		effects->size = p->message.size = p->next.size = p->command.size = 0;
		if (c->blame.kind >= BLAME_LAG) {
			c->is_brief = true;
			cure_broker(p, c);
			put_partition_effects(p, effects, c);
			problem_keep_texts(p, c);
		} else if (c->counts[c->first_code] > 1) {
			buffer_format(effects, "%zu more like this", c->counts[c->first_code] - 1);
		}
		c->shown.effects = causes_keep(p->causes, kmeta_buffer_bytes(effects));
	}
}
