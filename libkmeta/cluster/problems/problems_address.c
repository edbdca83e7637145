/* SPDX-License-Identifier: Apache-2.0 */
/* problems_address.c: finds brokers that no listener tells apart. */
#include <stdlib.h>

#include "cluster/problems/problem.h"
#include "core/base/search.h"
#include "core/print/text_strings.h"

/* The listeners of a broker that are compared, by name. */
struct listeners {
	const struct advertised *at;
	size_t count;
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

	return order_by(x->broker, y->broker, kmeta_bytes_compare(x->name, y->name));
}

static int by_addresses(const struct listeners *a, const struct listeners *b)
{
	int order = order_by((int64_t)a->count, (int64_t)b->count, 0);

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

/* Brokers replicate over a listener that they all have. If there is none, all listeners stay. */
static void keep_common_listeners(struct advertised_list *list, size_t brokers)
{
	size_t kept = 0;

	array_sort(list->at, list->count, sizeof(*list->at), by_listener_name);
	for (size_t first = 0, end = 0; first < list->count; first = end) {
		while (end < list->count && bytes_equal(list->at[first].name, list->at[end].name))
			end++;
		for (size_t i = first; end - first >= brokers && i < end; i++)
			list->at[kept++] = list->at[i];
	}
	list->count = kept ? kept : list->count;
	array_sort(list->at, list->count, sizeof(*list->at), by_broker_and_name);
}

/*
 * Followers that fetch from the wrong broker stay out of sync, so a conflict shows in the ISRs. Those of
 * a stopped cluster cannot rule it out.
 */
static void tell_shared_address(struct problems *p, const struct advertised *address,
                                const struct node_set *brokers)
{
	bool has_lag = p->are_all_fenced, is_first;

	for (size_t i = 0; i < node_set_count(brokers); i++)
		has_lag |= lag_involves(&p->lag, node_set_ids(brokers)[i]);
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

static void tell_equal_listeners(struct problems *p, struct listeners *all, size_t count)
{
	struct node_set brokers = { 0 };

	array_sort(all, count, sizeof(*all), by_addresses_and_broker);
	for (size_t first = 0, end = 0; first < count; first = end) {
		brokers.ids.size = 0;
		for (; end < count && !by_addresses(&all[first], &all[end]); end++)
			node_set_add(&brokers, all[end].at->broker);
		node_set_sort(&brokers);
		if (node_set_count(&brokers) > 1)
			tell_shared_address(p, all[first].at, &brokers);
	}
	p->key.failed |= brokers.ids.failed;
	node_set_release(&brokers);
}

static void problems_shared_addresses(struct problems *p)
{
	const size_t brokers = keep_compared_brokers(p);
	struct listeners *all = array_new(brokers, sizeof(*all));
	size_t count = 0;

	p->key.failed |= !all;
	if (!all)
		return;
	keep_common_listeners(&p->addresses, brokers);
	FOR_EACH_IN (const struct advertised, one, &p->addresses) {
		if (!count || all[count - 1].at->broker != one->broker)
			all[count++] = (struct listeners){ .at = one };
		all[count - 1].count++;
	}
	tell_equal_listeners(p, all, count);
	free(all);
}

const struct problem_rule problem_ADDRESS_CONFLICT = {
	.find = problems_shared_addresses,
	.cause = "Several brokers advertise the same host and port on every listener, so followers "
		 "fetch from the wrong broker and never catch up.",
	.advice = "Give each broker its own host or port in advertised.listeners, and restart it.",
};

const struct problem_rule problem_ADDRESS_SHARED = {
	.find = problems_shared_addresses,
	.cause =
		"Several brokers advertise the same host and port on every listener. Clients reach "
		"the wrong broker, unless a proxy routes their requests.",
	.advice = "If there is no such proxy, give each broker its own host or port in "
		  "advertised.listeners, and restart it.",
};
