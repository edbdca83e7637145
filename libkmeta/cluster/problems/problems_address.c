/* SPDX-License-Identifier: Apache-2.0 */
/* problems_address.c: finds unfenced brokers that advertise the same host and port. */
#include "cluster/problems/problem.h"
#include "core/base/search.h"
#include "core/print/text_strings.h"

static int by_host_and_port(const struct advertised *a, const struct advertised *b)
{
	return order_by(a->port, b->port, kmeta_bytes_compare(a->host, b->host));
}

static int by_address_and_broker(const void *a, const void *b)
{
	const struct advertised *x = a, *y = b;
	const int order = by_host_and_port(x, y);

	return order ? order : order_by(x->broker, y->broker, 0);
}

/* Followers that fetch from the wrong broker stay out of sync, so a conflict shows in the ISRs. */
static void tell_shared_address(struct problems *p, const struct advertised *address,
                                const struct node_set *brokers)
{
	bool has_lag = false, is_first;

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

static void problems_shared_addresses(struct problems *p)
{
	const struct advertised_list list = p->addresses;
	struct node_set brokers = { 0 };

	array_sort(list.at, list.count, sizeof(*list.at), by_address_and_broker);
	for (size_t first = 0, end = 0; first < list.count; first = end) {
		brokers.ids.size = 0;
		for (; end < list.count && !by_host_and_port(&list.at[first], &list.at[end]); end++)
			node_set_add(&brokers, list.at[end].broker);
		node_set_sort(&brokers);
		if (node_set_count(&brokers) > 1)
			tell_shared_address(p, &list.at[first], &brokers);
	}
	p->key.failed |= brokers.ids.failed;
	node_set_release(&brokers);
}

const struct problem_rule problem_ADDRESS_CONFLICT = {
	.find = problems_shared_addresses,
	.cause = "Several brokers advertise the same host and port. If they replicate over that "
		 "listener, followers fetch from the wrong broker and never catch up.",
	.advice = "Give each broker its own host or port in advertised.listeners, and restart it.",
};

const struct problem_rule problem_ADDRESS_SHARED = {
	.find = problems_shared_addresses,
	.cause = "Several brokers advertise the same host and port. Clients of that listener reach "
		 "the wrong broker, unless a proxy routes their requests.",
	.advice = "If there is no such proxy, give each broker its own host or port in "
		  "advertised.listeners, and restart it.",
};
