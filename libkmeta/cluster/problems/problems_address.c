/* SPDX-License-Identifier: Apache-2.0 */
/* problems_address.c: finds brokers that advertise the same address. */
#include <stdlib.h>

#include "cluster/problems/local_voters.h"
#include "cluster/problems/problem.h"
#include "core/base/byte_set.h"
#include "core/base/search.h"
#include "core/print/text_strings.h"

/* The listeners of a broker that are compared, by name. */
struct listeners {
	const struct advertised *at;
	size_t count;
};

struct address_search {
	struct problems *p;
	struct node_set followed; /* the leaders that have a follower in sync */
	bool knows_followed;
	struct byte_set told; /* sets of brokers */
};

static int by_listener_name(const void *a, const void *b)
{
	const struct advertised *x = a, *y = b;
	const int order = kmeta_bytes_compare(x->name, y->name);

	return order ? order : order_by(x->broker, y->broker, 0);
}

static int by_broker_and_name(const void *a, const void *b)
{
	const struct advertised *x = a, *y = b;

	return order_by(x->broker, y->broker,
	                order_by(y->may_replicate, x->may_replicate,
	                         kmeta_bytes_compare(x->name, y->name)));
}

static int by_addresses(const struct listeners *a, const struct listeners *b)
{
	int order = order_by((int64_t)a->count, (int64_t)b->count,
	                     order_by(b->at->may_replicate, a->at->may_replicate, 0));

	for (size_t i = 0; !order && i < a->count; i++)
		order = order_by(a->at[i].port, b->at[i].port,
		                 kmeta_bytes_compare(a->at[i].host, b->at[i].host));
	return order;
}

static int by_addresses_and_broker(const void *a, const void *b)
{
	const struct listeners *x = a, *y = b;
	const int order = by_addresses(x, y);

	return order ? order : order_by(x->at->broker, y->at->broker, 0);
}

static bool are_all_fenced(const struct problems *p)
{
	FOR_EACH_IN (const struct problem_broker, b, &p->brokers)
		if (!b->fenced)
			return false;
	return true;
}

/* A fenced broker may have been replaced on its host. Returns how many brokers remain. */
static size_t keep_compared_brokers(struct problems *p)
{
	struct advertised_list *list = &p->addresses;
	size_t kept = 0, brokers = 0;

	p->are_all_fenced = are_all_fenced(p);
	array_sort(list->at, list->count, sizeof(*list->at), by_broker_and_name);
	for (size_t i = 0; i < list->count; i++) {
		const struct problem_broker *b = problem_broker(p, list->at[i].broker);

		if (!p->are_all_fenced && (!b || b->fenced || b->is_unknown))
			continue;
		brokers += !kept || list->at[kept - 1].broker != list->at[i].broker;
		list->at[kept++] = list->at[i];
	}
	list->count = kept;
	return brokers;
}

/* Brokers replicate over a listener that they all have. If there is none, it may be any. */
static void mark_common_listeners(struct advertised_list *list, size_t brokers)
{
	bool has_common = false;

	array_sort(list->at, list->count, sizeof(*list->at), by_listener_name);
	for (size_t first = 0, end = 0; first < list->count; first = end) {
		while (end < list->count && bytes_equal(list->at[first].name, list->at[end].name))
			end++;
		for (size_t i = first; i < end; i++)
			list->at[i].may_replicate = end - first >= brokers;
		has_common |= end - first >= brokers;
	}
	FOR_EACH_IN (struct advertised, one, list)
		one->may_replicate |= !has_common;
	array_sort(list->at, list->count, sizeof(*list->at), by_broker_and_name);
}

static void find_followed_leaders(struct address_search *s)
{
	FOR_EACH_VALUE (const struct topic, topic, &s->p->image->topics)
		FOR_EACH_PARTITION (partition, topic)
			if (partition->counts[PARTITION_ISR] > 1)
				node_set_add(&s->followed, partition->leader);
	node_set_sort(&s->followed);
	s->knows_followed = true;
}

/*
 * Followers that fetch from the wrong broker stay out of sync, so a conflict shows in the ISRs. Those of
 * a stopped cluster cannot rule it out. A single shared listener may be a load balancer for clients:
 * if followers used it, only the broker that owns the address could keep them in sync.
 */
static bool may_cause_lag(struct address_search *s, const struct node_set *brokers, bool shares_all)
{
	bool has_lag = s->p->are_all_fenced;
	size_t followed = 0;

	for (size_t i = 0; i < node_set_count(brokers); i++)
		has_lag |= lag_involves(&s->p->lag, node_set_ids(brokers)[i]);
	if (!has_lag || shares_all)
		return has_lag;
	if (!s->knows_followed)
		find_followed_leaders(s);
	for (size_t i = 0; i < node_set_count(brokers); i++)
		followed += node_set_has(&s->followed, node_set_ids(brokers)[i]);
	return followed <= 1;
}

static void tell_shared_address(struct problems *p, const struct advertised *address,
                                const struct node_set *brokers, bool has_lag)
{
	bool is_first;

	if (has_lag != (p->code == KMETA_PROBLEM_ADDRESS_CONFLICT) || !problem_begin(p))
		return;
	is_first = !p->cause->first_path;
	buffer_format(&p->path, "brokers/%d", address->broker);
	problem_put_brokers(&p->message, "broker", brokers);
	problem_say(p, " advertise the same address, ");
	text_string(&p->message, address->host);
	problem_say(p, ":%lld", (long long)address->port);
	problem_next(
		p,
		"give each broker its own host or port in advertised.listeners, unless a proxy routes that address");
	problem_put_own(p, "kmeta brokers", bytes_of(""));
	problem_end(p, problem_always());
	if (is_first && has_lag) {
		p->cause->is_brief = true;
		problem_keep_texts(p, p->cause);
	}
}

static void tell_equal_listeners(struct address_search *s, struct listeners *all, size_t count,
                                 bool shares_all)
{
	struct node_set brokers = { 0 };

	array_sort(all, count, sizeof(*all), by_addresses_and_broker);
	for (size_t first = 0, end = 0; first < count; first = end) {
		brokers.ids.size = 0;
		for (; end < count && !by_addresses(&all[first], &all[end]); end++)
			node_set_add(&brokers, all[end].at->broker);
		node_set_sort(&brokers);
		if (node_set_count(&brokers) < 2 ||
		    byte_set_has(&s->told, kmeta_buffer_bytes(&brokers.ids)))
			continue;
		byte_set_add(&s->told, kmeta_buffer_bytes(&brokers.ids));
		tell_shared_address(s->p, all[first].at, &brokers,
		                    all[first].at->may_replicate &&
		                            may_cause_lag(s, &brokers, shares_all));
	}
	s->p->key.failed |= brokers.ids.failed;
	node_set_release(&brokers);
}

static size_t list_listeners_by_broker(const struct advertised_list *list, struct listeners *all)
{
	size_t count = 0;

	FOR_EACH_IN (const struct advertised, one, list) {
		if (!count || all[count - 1].at->broker != one->broker)
			all[count++] = (struct listeners){ .at = one };
		all[count - 1].count += one->may_replicate;
	}
	return count;
}

/* Each broker may have a listener on localhost for its own tools. */
static size_t list_remote_listeners(const struct advertised_list *list, struct listeners *all)
{
	size_t count = 0;

	FOR_EACH_IN (const struct advertised, one, list)
		if (!host_is_local(one->host))
			all[count++] = (struct listeners){ one, 1 };
	return count;
}

static void problems_shared_addresses(struct problems *p)
{
	struct address_search s = { .p = p };
	struct listeners *all = array_new(p->addresses.count, sizeof(*all));

	p->key.failed |= !all;
	if (!all)
		return;
	mark_common_listeners(&p->addresses, keep_compared_brokers(p));
	tell_equal_listeners(&s, all, list_listeners_by_broker(&p->addresses, all), true);
	tell_equal_listeners(&s, all, list_remote_listeners(&p->addresses, all), false);
	p->key.failed |= s.followed.ids.failed || s.told.failed;
	node_set_release(&s.followed);
	byte_set_release(&s.told);
	free(all);
}

const struct problem_rule problem_ADDRESS_CONFLICT = {
	.find = problems_shared_addresses,
	.cause = "Several brokers advertise the same host and port, so followers "
		 "fetch from the wrong broker and never catch up.",
	.advice = "Give each broker its own host or port in advertised.listeners, and restart it.",
};

const struct problem_rule problem_ADDRESS_SHARED = {
	.find = problems_shared_addresses,
	.cause = "Several brokers advertise the same host and port. Clients reach "
		 "the wrong broker, unless a proxy routes their requests.",
	.advice = "If there is no such proxy, give each broker its own host or port in "
		  "advertised.listeners, and restart it.",
};
