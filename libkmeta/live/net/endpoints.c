/* SPDX-License-Identifier: Apache-2.0 */
/* endpoints.c: the list of known controllers and their addresses. */
#include "live/net/endpoints.h"

#include <stdio.h>
#include <sys/param.h>

#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/base/typed.h"

/* ---- addresses from the caller ---- */

static enum kmeta_status refuse_address(struct kmeta_finding *why, const char *text, size_t size)
{
	char shown[80];

	packet_text(shown, sizeof(shown), bytes_at(text, size));
	return finding_set(why, KMETA_BAD_ARGUMENT,
	                   "invalid controller address '%s': expected HOST:PORT", shown);
}

static bool is_host(const uint8_t *at, size_t size)
{
	for (size_t i = 0; i < size; i++)
		if (at[i] <= 0x20 || at[i] >= 0x7f || strchr("[]@/=", at[i]))
			return false;
	return size && size < ENDPOINT_HOST;
}

static struct endpoint *add_endpoint(struct endpoints *e, const char *host, size_t size,
                                     uint16_t port)
{
	struct endpoint *new = &e->at[e->count];

	if (e->count == ENDPOINTS)
		return NULL;
	*new = (struct endpoint){ .port = port, .node = -1, .led_as = -1, .named_leader = -1 };
	memcpy(new->host, host, size);
	snprintf(new->text, sizeof(new->text), memchr(host, ':', size) ? "[%s]:%u" : "%s:%u",
	         new->host, port);
	e->count++;
	return new;
}

static bool parse_port(const char *at, const char *end, uint16_t *port)
{
	const struct kmeta_bytes digits = bytes_at(at, (size_t)(end - at));
	int64_t number;

	if (digits.size > 5 || !typed_digits(digits, UINT16_MAX, &number))
		return false;
	*port = (uint16_t)number;
	return number > 0;
}

/* Skips what Kafka's settings have before a host: "1@" in voters, "SSL://" in listeners. */
static const char *start_of_host(const char *at, size_t size)
{
	const char *scheme = memmem(at, size, "://", 3);
	const size_t digits = strspn(at, "0123456789");

	if (scheme)
		return scheme + 3;
	return digits && digits < size && at[digits] == '@' ? at + digits + 1 : at;
}

static enum kmeta_status parse_one(struct endpoints *e, const char *at, size_t size,
                                   struct kmeta_finding *why)
{
	const char *end = at + size, *host = start_of_host(at, size);
	const char *colon = memrchr(host, ':', (size_t)(end - host));
	size_t host_size = colon ? (size_t)(colon - host) : 0;
	uint16_t port;

	if (host_size > 2 && *host == '[' && colon[-1] == ']') {
		host++;
		host_size -= 2;
	} else if (colon && memchr(host, ':', host_size)) {
		return refuse_address(why, at, size);
	}
	if (!colon || !is_host((const uint8_t *)host, host_size) ||
	    !parse_port(colon + 1, end, &port))
		return refuse_address(why, at, size);
	return add_endpoint(e, host, host_size, port)
	               ? KMETA_OK
	               : finding_set(why, KMETA_BAD_ARGUMENT,
	                             "too many addresses (the limit is %d)", (int)ENDPOINTS);
}

enum kmeta_status endpoints_parse(struct endpoints *e, const char *addresses,
                                  struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;
	struct kmeta_bytes list = bytes_of(addresses ? addresses : ""), item;

	e->count = 0;
	while (status == KMETA_OK && typed_item(&list, &item))
		status = parse_one(e, (const char *)item.data, item.size, why);
	for (size_t i = 0; i < e->count; i++)
		e->at[i].is_given = true;
	return status == KMETA_OK && !e->count ? refuse_address(why, "", 0) : status;
}

/* ---- addresses from servers ---- */

static struct endpoint *find_endpoint(struct endpoints *e, const struct server_node *node)
{
	for (size_t i = 0; i < e->count; i++)
		if (e->at[i].port == node->port && bytes_are(node->host, e->at[i].host))
			return &e->at[i];
	return NULL;
}

void endpoints_learn(struct endpoints *e, const struct server_nodes *nodes, bool is_local)
{
	for (size_t i = 0; i < nodes->count; i++) {
		const struct server_node *node = &nodes->at[i];
		struct endpoint *known;

		if (node->port <= 0 || node->port > UINT16_MAX ||
		    !is_host(node->host.data, node->host.size))
			continue;
		known = find_endpoint(e, node);
		if (!known)
			known = add_endpoint(e, (const char *)node->host.data, node->host.size,
			                     (uint16_t)node->port);
		if (!known)
			continue;
		/* The node may have moved: remove its id from the old address. */
		for (size_t k = 0; k < e->count && !(i && node[-1].id == node->id); k++)
			if (e->at[k].node == node->id)
				e->at[k].node = -1;
		known->node = node->id;
		known->may_be_local |= is_local;
	}
}

/* ---- choosing the next controller ---- */

/*
 * An address of the caller that no server names may be a forwarded port. Then those that the servers
 * name are out of reach, so they come later.
 */
static int promise_of(const struct endpoint *at, int32_t leader)
{
	const bool leads = leader >= 0 && at->node == leader;

	if (leader >= 0 && at->led_as == leader)
		return 4;
	if (at->is_given && (leads || at->node < 0))
		return 2 + leads;
	return leads;
}

struct endpoint *endpoints_next(struct endpoints *e, int32_t leader)
{
	struct endpoint *next = NULL;

	for (size_t i = 0; i < e->count; i++)
		if (!e->at[i].tried && !e->at[i].is_refused &&
		    (!next || promise_of(&e->at[i], leader) > promise_of(next, leader)))
			next = &e->at[i];
	return next;
}

bool endpoints_are_refused(const struct endpoints *e, int32_t leader)
{
	size_t refused = 0;

	FOR_EACH_IN (const struct endpoint, at, e) {
		if (at->is_refused && leader >= 0 && (at->node == leader || at->led_as == leader))
			return true;
		refused += at->is_refused;
	}
	return refused == e->count;
}

bool endpoints_deny(const struct endpoints *e)
{
	for (size_t i = 0; i < e->count; i++)
		if (e->at[i].denies)
			return true;
	return false;
}

void endpoints_retry(struct endpoints *e)
{
	for (size_t i = 0; i < e->count; i++)
		e->at[i].tried = false;
}

bool endpoints_are_behind(const struct endpoints *e)
{
	size_t behind = 0;

	for (size_t i = 0; i < e->count; i++)
		behind += e->at[i].is_behind || e->at[i].is_refused;
	return behind == e->count;
}

/* ---- what a search without success has shown ---- */

/* Returns an address of a controller, if possible one that answers. NULL: none is known. */
static const struct endpoint *endpoint_of_node(const struct endpoints *e, int32_t node)
{
	const struct endpoint *found = NULL;

	for (size_t i = 0; i < e->count && node >= 0; i++)
		if (e->at[i].node == node && (!found || e->at[i].answers))
			found = &e->at[i];
	return found;
}

struct endpoints_tally endpoints_tally(const struct endpoints *e)
{
	struct endpoints_tally by_id = { 0 }, given = { 0 };
	size_t denying = 0;

	FOR_EACH_IN (const struct endpoint, at, e) {
		const bool stands_for_id = endpoint_of_node(e, at->node) == at;

		by_id.count += stands_for_id;
		by_id.answering += stands_for_id && at->answers;
		given.count += at->is_given && !at->is_broker;
		given.answering += at->is_given && at->answers;
		denying += at->denies;
	}
	return (struct endpoints_tally){ MAX(by_id.count, given.count),
		                         MAX(by_id.answering, given.answering), denying };
}

const struct endpoint *endpoints_witness(const struct endpoints *e)
{
	const struct endpoints_tally tally = endpoints_tally(e);
	const struct endpoint *witness = NULL, *leader;

	FOR_EACH_IN (const struct endpoint, at, e) {
		/* Where the servers' own addresses work, a silent majority is down. */
		if (at->answers && !at->denies && at->node >= 0 &&
		    tally.answering * 2 <= tally.count)
			return NULL;
		if (!witness && at->named_leader >= 0)
			witness = at;
	}
	leader = witness ? endpoint_of_node(e, witness->named_leader) : NULL;
	return leader && leader->answers && !leader->denies ? NULL : witness;
}

bool endpoints_are_unresolved(const struct endpoints *e)
{
	for (size_t i = 1; i < e->count; i++)
		if (e->at[i].is_given || !e->at[i].is_unresolved)
			return false;
	return e->count > 1;
}

static const char *way_to_leader(const struct endpoint *witness, const struct endpoint *leader)
{
	if (!leader)
		return "specify all controller addresses, or forward the leader's port";
	if (leader->is_unresolved || !witness->is_broker)
		return "forward the port, or run kmeta on a host that can reach the leader";
	return "forward the port, or pass the controller listener's TLS and SASL properties with "
	       "--command-config";
}

void endpoints_put_unreached(const struct endpoints *e, const struct endpoint *witness, char *text,
                             size_t size)
{
	const struct endpoint *leader = endpoint_of_node(e, witness->named_leader);

	snprintf(text, size,
	         "%.80s is a %s and reports controller %d as the leader, but the leader is "
	         "unreachable (%.130s: %.130s); %s",
	         witness->text, witness->is_broker ? "broker" : "follower", witness->named_leader,
	         leader ? leader->text : "address", leader ? leader->reason : "unknown",
	         way_to_leader(witness, leader));
}

void endpoints_put_reasons(const struct endpoints *e, char *text, size_t size)
{
	size_t used = 0;

	*text = '\0';
	for (size_t i = 0; i < e->count && used < size; i++) {
		if (!*e->at[i].reason)
			continue;
		used += (size_t)snprintf(text + used, size - used, "%s%s: %s", used ? "; " : "",
		                         e->at[i].text, e->at[i].reason);
	}
}
