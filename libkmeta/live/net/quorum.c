/* SPDX-License-Identifier: Apache-2.0 */
/* quorum.c: sends requests to the leader of a quorum, and finds it again when it changes. */
#include "live/net/quorum.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/finding.h"
#include "core/base/options.h"
#include "core/base/quote.h"
#include "live/net/errors.h"
#include "live/net/login.h"

enum {
	DEFAULT_TIMEOUT = 30000,
	DEAD_ROUNDS = 3, /* give up after so many rounds without a connection */
	SILENCE = 2000,
	FIRST_PATIENCE = 3000, /* for each of several addresses, in the first round */
	REFUSED_ROUNDS = 20,   /* so seldom a refused address gets another try */
	FIRST_PAUSE = 100,
	LONGEST_PAUSE = 5000,
	DENIED_FACTOR =
		10, /* for the pauses after a denial, which is an error in the server's log */
	LONGEST_DENIED_PAUSE = 10000,
	BEHIND_ROUNDS = 6, /* give up after so many rounds in which all epochs are too low */
	AGAIN_LIMIT = 10
};

/* ---- information for the caller ---- */

void quorum_note(struct quorum *q, const char *format, ...)
{
	char text[sizeof(q->said)];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	if (!strcmp(text, q->said))
		return;
	memcpy(q->said, text, sizeof(text));
	if (q->options.note)
		q->options.note(q->options.context, text);
}

struct kmeta_quorum_info kmeta_quorum_about(const struct kmeta_quorum *quorum)
{
	const struct quorum *q = (const struct quorum *)quorum;

	return (struct kmeta_quorum_info){ .cluster_id = q->cluster_id,
		                           .leader_address = q->at ? q->at->text : "",
		                           .leader = q->known.leader,
		                           .epoch = q->known.leader_epoch,
		                           .high_watermark = q->high_watermark,
		                           .log_start = q->log_start };
}

const char *kmeta_quorum_address(const struct kmeta_quorum *quorum, size_t number)
{
	const struct quorum *q = (const struct quorum *)quorum;

	return number < q->endpoints.count ? q->endpoints.at[number].text : NULL;
}

/* ---- opening ---- */

/* Keeps the content of a pipe. A regular file is read again for each connection. */
static enum kmeta_status keep_properties(struct quorum *q, struct kmeta_finding *why)
{
	struct stat st;

	if (!q->properties || (stat(q->properties, &st) == 0 && S_ISREG(st.st_mode)))
		return KMETA_OK;
	return secret_read(q->properties, &q->kept, &q->kept_size, why);
}

static enum kmeta_status read_client_properties(struct quorum *q, struct client_settings *settings,
                                                struct kmeta_finding *why)
{
	char *text = NULL;
	size_t size = q->kept_size;
	enum kmeta_status status = KMETA_OK;

	*settings = (struct client_settings){ 0 };
	if (!q->properties)
		return KMETA_OK;
	if (!q->kept)
		status = secret_read(q->properties, &text, &size, why);
	if (status == KMETA_OK)
		status = settings_read(settings, text ? text : q->kept, size, q->properties,
		                       q->has_noted ? NULL : q->options.note, q->options.context,
		                       why);
	q->has_noted = true;
	secret_free_bytes(text, size);
	return status;
}

/* Reports mistakes in the properties before the first connection. */
static enum kmeta_status try_properties(struct quorum *q, struct kmeta_finding *why)
{
	struct client_settings settings;
	const enum kmeta_status status = read_client_properties(q, &settings, why);

	settings_clear(&settings);
	return status;
}

static bool copy_option(char **to, const char **from)
{
	if (!*from)
		return true;
	*to = strdup(*from);
	*from = *to;
	return *to != NULL;
}

static enum kmeta_status prepare_quorum(struct quorum *q, const char *addresses,
                                        const struct kmeta_quorum_options *options,
                                        struct kmeta_finding *why)
{
	enum kmeta_status status = OPTIONS_TAKE(q->options, options, why);

	if (status != KMETA_OK)
		return status;
	if (!q->options.timeout)
		q->options.timeout = DEFAULT_TIMEOUT;
	q->limits = (struct call_limits){ q->options.timeout, q->options.stop };
	q->known = (struct kmeta_quorum){ .leader = -1, .leader_epoch = -1, .kraft_version = -1 };
	q->served = q->known;
	q->high_watermark = q->log_start = -1;
	if (!copy_option(&q->properties, &q->options.properties) ||
	    !copy_option(&q->cluster_given, &q->options.cluster_id))
		return finding_memory(why);
	if (q->cluster_given)
		snprintf(q->cluster_id, sizeof(q->cluster_id), "%s", q->cluster_given);
	status = endpoints_parse(&q->endpoints, addresses, why);
	if (status == KMETA_OK)
		status = keep_properties(q, why);
	if (status == KMETA_OK)
		status = try_properties(q, why);
	return status;
}

enum kmeta_status kmeta_quorum_open(struct kmeta_quorum **quorum, const char *addresses,
                                    const struct kmeta_quorum_options *options,
                                    struct kmeta_finding *why)
{
	struct quorum *q = calloc(1, sizeof(*q));
	enum kmeta_status status;

	if (!q)
		return finding_memory(why);
	status = prepare_quorum(q, addresses, options, why);
	if (status == KMETA_OK) {
		*quorum = &q->known;
		return KMETA_OK;
	}
	/* Return the caller's own string as the name of the file, since the copy is freed. */
	if (why->file)
		why->file = options ? options->properties : NULL;
	kmeta_quorum_close(&q->known);
	return status;
}

void kmeta_quorum_close(struct kmeta_quorum *quorum)
{
	struct quorum *q = (struct quorum *)quorum;

	if (!q)
		return;
	connection_close(q->connection);
	secret_free_bytes(q->kept, q->kept_size);
	free(q->properties);
	free(q->cluster_given);
	free(q);
}

/* ---- connecting ---- */

/*
 * Before release 3.7, servers do not send the id. They check it if the caller gave one, since each
 * request has it.
 */
static enum kmeta_status check_cluster(struct quorum *q, struct kmeta_bytes id,
                                       struct kmeta_finding *why)
{
	char text[sizeof(q->cluster_id)];

	if (!id.size)
		return KMETA_OK;
	packet_text(text, sizeof(text), id);
	if (*q->cluster_id && strcmp(q->cluster_id, text) != 0)
		return finding_set(why, KMETA_OTHER_CLUSTER,
		                   "cluster ID mismatch: got %s, expected %s", text, q->cluster_id);
	memcpy(q->cluster_id, text, sizeof(text));
	return KMETA_OK;
}

static bool leads_to_broker(const struct connection *c)
{
	return connection_version(c, REQUEST_SNAPSHOT) < 0;
}

/* A broker tells the id too, so that the controllers that it names have to be its own. */
static enum kmeta_status ask_cluster(struct quorum *q, struct connection *c,
                                     struct kmeta_finding *why)
{
	struct cluster_response response;
	struct wire answer;
	enum kmeta_status status;

	q->described_leader = -1;
	if (q->hides_cluster || connection_version(c, REQUEST_CLUSTER) < 0)
		return KMETA_OK;
	request_put_cluster(connection_begin(c, REQUEST_CLUSTER, 1), leads_to_broker(c));
	status = connection_call(c, 0, &answer, why);
	if (status != KMETA_OK)
		return status;
	response_cluster(&answer, &response);
	if (answer.fault)
		return connection_bad_response(c, &answer, why);
	/* It takes the permission ALTER. Ask only once, since the server logs each refusal. */
	q->hides_cluster = response.error == SERVER_NOT_AUTHORIZED;
	if (response.error)
		return KMETA_OK;
	if (check_cluster(q, response.cluster_id, why) != KMETA_OK)
		return KMETA_FAILED;
	if (leads_to_broker(c))
		return KMETA_OK;
	endpoints_learn(&q->endpoints, &response.nodes, connection_is_local(c));
	q->described_leader = response.controller;
	if (response.controller >= 0)
		q->known.leader = response.controller;
	return KMETA_OK;
}

/* Moves the name of a file from the settings into the message, because the settings are cleared. */
static void name_file(const struct quorum *q, struct kmeta_finding *why)
{
	char message[sizeof(why->message)];

	if (!why->file || why->file == q->properties)
		return;
	memcpy(message, why->message, sizeof(message));
	snprintf(why->message, sizeof(why->message), "%.200s: %.270s", why->file, message);
	why->file = NULL;
}

/* A wrong password is wrong everywhere, and more tries may lock the account. */
static bool is_fault_of_address(const struct connection *c, enum kmeta_code code)
{
	return code == KMETA_OTHER_CLUSTER || code == KMETA_NOT_A_CONTROLLER ||
	       (code == KMETA_ACCESS_REFUSED &&
	        (!c || connection_last_request(c) == REQUEST_API_VERSIONS ||
	         connection_last_request(c) == REQUEST_LOGIN_HANDSHAKE));
}

/*
 * True for a failure that may pass. A restarted controller knows no users and no ACLs until there is a
 * leader, a Kerberos server may be away, and files with secrets may be in the middle of a change.
 */
static bool is_denial(const struct quorum *q, const struct connection *c, enum kmeta_code code)
{
	if (q->ever_led)
		return code == KMETA_ACCESS_REFUSED || code == KMETA_BAD_ARGUMENT ||
		       code == KMETA_CANNOT_READ;
	return code == KMETA_ACCESS_REFUSED && !is_fault_of_address(c, code) &&
	       (q->ever_admitted || q->asks_all);
}

/* Notes what a failure says about an address. False: it would be the same at all others. */
static bool blame_endpoint(struct quorum *q, struct endpoint *at, const struct connection *c,
                           const struct kmeta_finding *why)
{
	at->denies = is_denial(q, c, why->code);
	at->is_refused = !at->denies && is_fault_of_address(c, why->code);
	if (!at->denies && !at->is_refused)
		return false;
	at->answers |= at->denies && !is_fault_of_address(c, KMETA_ACCESS_REFUSED);
	q->refusal = *why;
	q->refusal.file = at->text;
	return true;
}

/* A silent address must not use up the time of the others. */
static struct call_limits limits_to_connect(const struct quorum *q)
{
	const int64_t share = q->limits.timeout / (int64_t)(q->endpoints.count + 1);
	struct call_limits limits = q->limits;

	if (!q->rounds && q->endpoints.count > 1)
		limits.timeout = share < FIRST_PATIENCE ? share : FIRST_PATIENCE;
	return limits;
}

static enum kmeta_status quorum_connect(struct quorum *q, struct endpoint *at,
                                        struct kmeta_finding *why)
{
	struct client_settings settings;
	struct connection *c = NULL;
	const struct call_limits limits = limits_to_connect(q);
	enum kmeta_status status = read_client_properties(q, &settings, why);

	if (status == KMETA_OK)
		status = connection_open(&c,
		                         (struct dial_target){ at->host, at->port,
		                                               at->is_given || at->may_be_local },
		                         &settings, &limits, why);
	if (status == KMETA_OK && settings.uses_login)
		status = login_run(c, at->host, &settings, why);
	if (status != KMETA_OK)
		name_file(q, why);
	settings_clear(&settings);
	if (status == KMETA_OK)
		status = connection_ask_versions(c, why);
	if (status == KMETA_OK)
		status = ask_cluster(q, c, why);
	if (status != KMETA_OK) {
		blame_endpoint(q, at, c, why);
		connection_close(c);
		return status;
	}
	connection_set_limits(c, &q->limits);
	at->is_broker = leads_to_broker(c);
	q->ever_connected |= !at->is_broker || q->asks_all;
	q->connection = c;
	q->at = at;
	q->connections++;
	return KMETA_OK;
}

void quorum_drop(struct quorum *q, const struct kmeta_finding *why)
{
	if (q->at)
		snprintf(q->at->reason, sizeof(q->at->reason), "%.250s", why->message);
	connection_close(q->connection);
	q->connection = NULL;
	q->records = (struct kmeta_bytes){ 0 };
	q->is_fresh = false;
}

/* ---- rounds over all known controllers ---- */

static bool gives_up(const struct quorum *q)
{
	if (q->options.endless && q->ever_led)
		return false;
	if (!q->ever_connected && !q->awaits_servers && q->rounds >= DEAD_ROUNDS)
		return true;
	return clock_steady() - q->failing_since >= q->options.timeout;
}

static void forget_refusals(struct quorum *q)
{
	for (size_t i = 0; i < q->endpoints.count; i++)
		q->endpoints.at[i].is_refused = false;
	endpoints_retry(&q->endpoints);
}

static int64_t pause_after_round(const struct quorum *q, bool is_denied)
{
	const int64_t pause = (int64_t)FIRST_PAUSE * (is_denied ? DENIED_FACTOR : 1)
	                      << (q->rounds < 6 ? q->rounds : 6);
	const int64_t left = q->failing_since + q->options.timeout - clock_steady();
	int64_t longest = is_denied ? LONGEST_DENIED_PAUSE : LONGEST_PAUSE;

	if (!(q->options.endless && q->ever_led) && left < longest)
		longest = left > 0 ? left : 0;
	return pause < longest ? pause : longest;
}

static enum kmeta_status end_round(struct quorum *q, struct kmeta_finding *why)
{
	const bool is_denied = endpoints_deny(&q->endpoints);
	const int64_t pause = pause_after_round(q, is_denied);
	const struct endpoint *witness = q->ever_led ? NULL : endpoints_witness(&q->endpoints);
	char reasons[sizeof(why->message)];

	if (witness)
		endpoints_put_unreached(&q->endpoints, witness, reasons, sizeof(reasons));
	else
		endpoints_put_reasons(&q->endpoints, reasons, sizeof(reasons));
	q->rounds++;
	if ((is_denied && !q->ever_admitted) ||
	    endpoints_are_refused(&q->endpoints, q->known.leader)) {
		*why = q->refusal;
		forget_refusals(q);
		return KMETA_FAILED;
	}
	if (q->rounds % REFUSED_ROUNDS == 0)
		forget_refusals(q);
	if (q->rounds >= BEHIND_ROUNDS && endpoints_are_behind(&q->endpoints))
		return finding_set(why, KMETA_DIVERGING,
		                   "the quorum has lost committed records: %s", reasons);
	if (witness && (gives_up(q) || endpoints_are_unresolved(&q->endpoints)))
		return finding_set(why, KMETA_CANNOT_CONNECT, "%s", reasons);
	if (gives_up(q))
		return finding_set(why, KMETA_CANNOT_CONNECT, "no active controller: %s", reasons);
	/* Say nothing if the search may soon succeed, or fail with the same message. */
	if (q->ever_led || (witness && !witness->is_broker) ||
	    clock_steady() - q->failing_since >= SILENCE)
		quorum_note(q, "looking for the leader%s: %s",
		            is_denied ? " (authentication may fail until a leader is elected)" : "",
		            reasons);
	endpoints_retry(&q->endpoints);
	return waiting_pause(q->options.stop, pause, why);
}

/* True if another try or another controller would fail in the same way. */
static bool ends_search(enum kmeta_code code)
{
	return code != KMETA_CANNOT_CONNECT && code != KMETA_BAD_RESPONSE;
}

static enum kmeta_status quorum_reach(struct quorum *q, struct kmeta_finding *why)
{
	if (!q->failing_since)
		q->failing_since = clock_steady();
	for (;;) {
		struct endpoint *next = endpoints_next(&q->endpoints, q->known.leader);
		enum kmeta_status status;

		if (!next) {
			status = end_round(q, why);
			if (status != KMETA_OK)
				return status;
			continue;
		}
		next->tried = true;
		next->is_behind = next->denies = false;
		next->named_leader = -1;
		status = quorum_connect(q, next, why);
		next->is_unresolved = status != KMETA_OK && why->system_error == DIAL_NO_HOST;
		if (status == KMETA_OK)
			return KMETA_OK;
		if (!next->is_refused && !next->denies && ends_search(why->code)) {
			if (!why->file && why->code != KMETA_STOPPED)
				why->file = next->text;
			return KMETA_FAILED;
		}
		snprintf(next->reason, sizeof(next->reason), "%.250s", why->message);
		if (!q->rounds && clock_steady() - q->failing_since >= SILENCE &&
		    endpoints_next(&q->endpoints, -1))
			quorum_note(q, "%s: %s; trying the next address", next->text, next->reason);
	}
}

static void quorum_succeeds(struct quorum *q)
{
	FOR_EACH_IN (struct endpoint, at, &q->endpoints) {
		if (at->is_refused && at->named_leader < 0)
			quorum_note(q, "%s was skipped: %s", at->text, at->reason);
		*at->reason = '\0';
		at->answers = at->denies = false;
		at->named_leader = -1;
	}
	forget_refusals(q);
	q->at->led_as = q->at->is_broker ? -1 : q->known.leader;
	q->ever_led = true;
	q->failing_since = 0;
	q->rounds = 0;
	if (q->at->led_as >= 0)
		quorum_note(q, "%s is the leader: controller %d, epoch %d", q->at->text,
		            q->known.leader, q->known.leader_epoch);
}

static bool has_expired(const struct quorum *q)
{
	const int64_t end = q->connection ? connection_expires(q->connection) : 0;

	return end && clock_steady() >= end;
}

enum kmeta_status quorum_ask(struct quorum *q, quorum_attempt *attempt, void *context,
                             struct kmeta_finding *why)
{
	unsigned again = 0;

	if (has_expired(q)) {
		connection_close(q->connection);
		q->connection = NULL;
	}
	for (;;) {
		enum kmeta_status status = q->connection ? KMETA_OK : quorum_reach(q, why);
		enum outcome outcome;

		if (status != KMETA_OK)
			return status;
		outcome = attempt(q, context, why);
		if (outcome == OUTCOME_DONE) {
			quorum_succeeds(q);
			return KMETA_OK;
		}
		if (outcome == OUTCOME_FINAL && !blame_endpoint(q, q->at, q->connection, why)) {
			if (!why->file && why->code != KMETA_STOPPED)
				why->file = q->at->text;
			return KMETA_FAILED;
		}
		if (outcome == OUTCOME_AGAIN && ++again < AGAIN_LIMIT)
			continue;
		quorum_drop(q, why);
	}
}

/* ---- one request ---- */

/* After a response, sets how long to wait so as not to exceed the caller's limit. */
static void note_rate(struct quorum *q, size_t size)
{
	const int64_t now = clock_steady();

	if (!q->options.most_per_second)
		return;
	if (q->allowed_after < now)
		q->allowed_after = now;
	q->allowed_after += (int64_t)size * 1000 / q->options.most_per_second;
}

enum kmeta_status quorum_call(struct quorum *q, int64_t wait, struct wire *answer,
                              struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	while (status == KMETA_OK && q->allowed_after > clock_steady())
		status = waiting_pause(q->options.stop, q->allowed_after - clock_steady(), why);
	if (status == KMETA_OK)
		status = connection_call(q->connection, wait, answer, why);
	if (status == KMETA_OK)
		note_rate(q, wire_left(answer));
	return status;
}

enum outcome quorum_judge_failure(const struct kmeta_finding *why)
{
	return ends_search(why->code) ? OUTCOME_FINAL : OUTCOME_BROKEN;
}

static enum outcome final(struct kmeta_finding *why, enum kmeta_code code, const char *text)
{
	finding_set(why, code, "%s", text);
	return OUTCOME_FINAL;
}

static enum outcome not_permitted(const struct quorum *q, struct kmeta_finding *why)
{
	/* A message has no room for a long subject twice. */
	enum { LONG_PRINCIPAL = 100 };
	const char *principal = connection_principal(q->connection);
	const bool describes = connection_last_request(q->connection) == REQUEST_QUORUM;
	struct kmeta_buffer word = { 0 };

	quote_shell(&word, bytes_of(principal));
	finding_set(why, KMETA_ACCESS_REFUSED,
	            "%s does not have %s permission on the cluster. To grant it: kafka-acls.sh "
	            "--bootstrap-server HOST:PORT --add --cluster --operation %s "
	            "--allow-principal %.*s",
	            word.size > LONG_PRINCIPAL ? "the client" : principal,
	            describes ? "DESCRIBE" : "CLUSTER_ACTION",
	            describes ? "Describe" : "ClusterAction", (int)word.size,
	            word.at ? word.at : "");
	kmeta_buffer_release(&word);
	return OUTCOME_FINAL;
}

static enum outcome not_leading(const struct quorum *q, int16_t error, struct kmeta_finding *why)
{
	bool is_known = q->known.leader < 0;

	q->at->answers = true;
	q->at->named_leader = q->known.leader;
	for (size_t i = 0; i < q->endpoints.count; i++)
		is_known |= q->endpoints.at[i].node == q->known.leader;
	if (q->known.leader < 0)
		finding_set(why, KMETA_CANNOT_CONNECT, "no known leader");
	else
		finding_set(why, KMETA_CANNOT_CONNECT,
		            "the leader is controller %d, not this node (%s)%s", q->known.leader,
		            server_error_name(error),
		            is_known ? ""
		                     : ", and the leader's address is unknown; specify all "
		                       "controller addresses");
	return OUTCOME_ELSEWHERE;
}

enum outcome quorum_judge(struct quorum *q, int16_t error, int32_t leader, int32_t epoch,
                          struct kmeta_finding *why)
{
	const bool is_newer = epoch > q->known.leader_epoch;

	q->ever_admitted |= error != SERVER_NOT_AUTHORIZED;
	if (is_newer) {
		q->known.leader_epoch = epoch;
		q->known.leader = leader;
	} else if (epoch == q->known.leader_epoch && leader >= 0) {
		q->known.leader = leader;
	}
	switch (error) {
	case SERVER_OK:
		q->served = q->known;
		return OUTCOME_DONE;
	case SERVER_FENCED_EPOCH:
	case SERVER_UNKNOWN_EPOCH:
		if (is_newer) {
			finding_set(why, KMETA_CANNOT_CONNECT,
			            "the server is at a newer epoch (%d)", epoch);
			return OUTCOME_AGAIN;
		}
		if (error == SERVER_UNKNOWN_EPOCH && epoch >= 0) {
			finding_set(why, KMETA_CANNOT_CONNECT,
			            "the epoch decreased to %d (was %d). The node is lagging or "
			            "belongs to a different quorum, or the quorum has lost "
			            "committed records",
			            epoch, q->known.leader_epoch);
			q->at->is_behind = true;
			return OUTCOME_ELSEWHERE;
		}
		return not_leading(q, error, why);
	case SERVER_NOT_LEADER:
		/* This controller no longer leads and does not know who does. */
		if (leader < 0)
			q->known.leader = -1;
		return not_leading(q, error, why);
	case SERVER_NOT_AUTHORIZED:
		return not_permitted(q, why);
	case SERVER_OTHER_CLUSTER:
		finding_set(why, KMETA_OTHER_CLUSTER,
		            "INCONSISTENT_CLUSTER_ID: expected cluster %s", q->cluster_id);
		return OUTCOME_FINAL;
	case SERVER_UNKNOWN_TOPIC:
	case SERVER_NO_PARTITION:
		return final(why, KMETA_NOT_A_CONTROLLER,
		             "the server does not host the metadata log: use the controller "
		             "listener port");
	case SERVER_BAD_VERSION:
	case SERVER_INVALID_REQUEST:
		finding_set(why, KMETA_BAD_RESPONSE, "unsupported request: %s",
		            server_error_name(error));
		return OUTCOME_FINAL;
	}
	finding_set(why, KMETA_CANNOT_CONNECT, "request failed: %s (%d)", server_error_name(error),
	            error);
	return OUTCOME_ELSEWHERE;
}

/* ---- from a broker to the controllers ---- */

enum outcome quorum_ask_description(struct quorum *q, struct quorum_response *r,
                                    struct kmeta_finding *why)
{
	const int16_t version = connection_version(q->connection, REQUEST_QUORUM);
	struct wire answer;

	if (version < 0)
		return final(why, KMETA_NOT_A_CONTROLLER,
		             "the server does not support DescribeQuorum");
	request_put_quorum(connection_begin(q->connection, REQUEST_QUORUM, version));
	if (quorum_call(q, 0, &answer, why) != KMETA_OK)
		return quorum_judge_failure(why);
	response_quorum(&answer, version, r);
	if (answer.fault) {
		connection_bad_response(q->connection, &answer, why);
		return OUTCOME_BROKEN;
	}
	if (r->error == SERVER_NOT_AUTHORIZED) {
		finding_set(why, KMETA_ACCESS_REFUSED,
		            "%s does not have DESCRIBE permission on the cluster",
		            connection_principal(q->connection));
		return OUTCOME_FINAL;
	}
	return OUTCOME_DONE;
}

static void learn_listeners(struct quorum *q, const struct quorum_response *r)
{
	struct server_nodes nodes = { 0 };

	for (; nodes.count < r->listeners_count && nodes.count < RESPONSE_NODES; nodes.count++) {
		const struct quorum_listener *l = &r->listeners[nodes.count];

		nodes.at[nodes.count] = (struct server_node){ l->node, l->host, l->port };
	}
	endpoints_learn(&q->endpoints, &nodes, connection_is_local(q->connection));
}

/*
 * A broker passes DescribeQuorum on to the leader. Only hosts and ports are taken from the answer, so
 * the controllers get the same TLS and login as the broker. Other addresses may work even if it fails.
 */
static enum outcome leave_broker(struct quorum *q, struct kmeta_finding *why)
{
	struct quorum_response *r = calloc(1, sizeof(*r));
	struct kmeta_finding failure = {
		.message = "brokers report controller addresses only in Kafka 3.9 or later, and "
			   "only while the quorum has a leader"
	};

	if (!r)
		return final(why, KMETA_OUT_OF_MEMORY, "out of memory");
	if (quorum_ask_description(q, r, &failure) == OUTCOME_DONE && !r->error &&
	    r->listeners_count) {
		learn_listeners(q, r);
		q->known.leader = q->at->named_leader = r->leader;
		finding_set(why, KMETA_NOT_A_CONTROLLER,
		            "this is a broker listener, not a controller listener");
	} else {
		finding_set(why, KMETA_NOT_A_CONTROLLER,
		            "this is a broker listener, and controller discovery failed (%.250s). "
		            "Use the controller listener port (see controller.listener.names)",
		            failure.message);
	}
	free(r);
	return OUTCOME_FINAL;
}

/* ---- fetching ---- */

/* The bytes to ask for in one request; fewer if the rate is limited. */
static int32_t fetch_size(const struct quorum *q)
{
	enum { MOST = 1 << 20, LEAST = 1 << 14 };
	const int64_t rate = q->options.most_per_second;

	return !rate || rate > MOST ? MOST : rate < LEAST ? LEAST : (int32_t)rate;
}

static enum outcome fetch_attempt(struct quorum *q, void *context, struct kmeta_finding *why)
{
	struct fetching *f = context;
	struct fetch_response *r = &f->response;
	const int16_t version = connection_version(q->connection, REQUEST_FETCH);
	struct fetch_request request = { .offset = f->offset,
		                         .last_epoch = f->last_epoch,
		                         .wait = (int32_t)f->wait,
		                         .most = f->only_one ? 1 : fetch_size(q),
		                         .cluster_id = *q->cluster_id ? q->cluster_id : NULL };
	struct wire answer;

	if (q->at->is_broker)
		return leave_broker(q, why);
	if (version < 0)
		return final(why, KMETA_NOT_A_CONTROLLER,
		             "this listener does not serve the metadata log: use the controller "
		             "listener port (controller.listener.names)");
	/* The server refuses a leader epoch below that of the last record. */
	if (q->known.leader_epoch < f->last_epoch)
		q->known.leader_epoch = f->last_epoch;
	request.leader_epoch = q->known.leader_epoch < 0 ? 0 : q->known.leader_epoch;
	if (f->any_epoch)
		request.last_epoch = request.leader_epoch;
	request_put_fetch(connection_begin(q->connection, REQUEST_FETCH, version), version,
	                  &request);
	if (quorum_call(q, f->wait, &answer, why) != KMETA_OK)
		return quorum_judge_failure(why);
	response_fetch(&answer, r);
	if (answer.fault) {
		connection_bad_response(q->connection, &answer, why);
		return OUTCOME_BROKEN;
	}
	endpoints_learn(&q->endpoints, &r->nodes, connection_is_local(q->connection));
	if (!r->error && r->leader < 0 && q->known.leader < 0)
		q->known.leader = q->at->node;
	return quorum_judge(q, r->error, r->leader, r->leader_epoch, why);
}

enum outcome quorum_ask_follower(struct quorum *q, struct kmeta_finding *why)
{
	struct fetching f = { .only_one = true };

	if (q->described_leader < 0 && !q->hides_log) {
		const enum outcome outcome = fetch_attempt(q, &f, why);

		if (outcome != OUTCOME_FINAL)
			return outcome == OUTCOME_DONE ? OUTCOME_AGAIN : outcome;
		/* The server logs each refusal. */
		q->hides_log = true;
	}
	return quorum_judge(q, SERVER_NOT_LEADER, q->described_leader, -1, why);
}

enum kmeta_status quorum_fetch(struct quorum *q, struct fetching *f, struct kmeta_finding *why)
{
	q->records = (struct kmeta_bytes){ 0 };
	return quorum_ask(q, fetch_attempt, f, why);
}
