/* SPDX-License-Identifier: Apache-2.0 */
/* ask_quorum.c: has kmeta-fetch follow the running quorum until that clears a start, or the time is up. */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "../common/input/archives.h"
#include "../common/options/amounts.h"
#include "core/base/clock.h"
#include "verify.h"

/* In milliseconds. */
enum {
	SHORT_PATIENCE = 3000, /* of a node that starts without an answer too */
	GRACE = 1000,          /* for kmeta-fetch to say why it has given up */
	LOOK_EVERY = 500
};

struct asking {
	struct verify *v;
	struct clearance *clearance;
	char *copy;
	struct sibling fetcher;
	int64_t search_end, end; /* by clock_steady(): for a leader's answer, and for its state */
	bool has_leader;
};

/* False: there is no place for the copy, as the clearance says. */
static bool start_fetcher(struct asking *a, const char *cluster)
{
	struct common *c = &a->v->common;
	char timeout[sizeof("--timeout=9223372036854775807ms")], *out, *id;

	sibling_require("--ask-quorum");
	if (archives_new_place(c, "quorum", &a->copy, &a->clearance->why) != KMETA_OK)
		return false;
	snprintf(timeout, sizeof(timeout), "--timeout=%lldms",
	         (long long)MAX(a->search_end - clock_steady(), LEAST_TIMEOUT));
	out = common_allocated(c, string_format("--out=%s", a->copy));
	id = cluster ? common_allocated(c, string_format("--cluster-id=%s", cluster)) : NULL;
	if (setenv(HOST_FOR_GUARD, "1", 1) < 0)
		common_usage(c, "out of memory");
	a->fetcher = host_start_fetch(c, a->v->quorum, (const char *[]){ out, timeout, id, NULL });
	free(out);
	free(id);
	return true;
}

/* A name lookup or a Kerberos server can keep it from noticing that the pipe is closed. */
static void stop_fetcher(struct asking *a)
{
	if (a->fetcher.process) {
		kill(a->fetcher.process, SIGKILL);
		sibling_end(&a->fetcher);
	}
	string_replace(&a->copy, NULL);
}

/* Returns the next byte from kmeta-fetch. EOF: it has ended, or the time is up. */
static int next_byte(const struct asking *a, int64_t end)
{
	struct pollfd event = { .fd = a->fetcher.output, .events = POLLIN };
	unsigned char byte;
	int64_t left;

	while ((left = end - clock_steady()) > 0) {
		const int ready = poll(&event, 1, (int)MIN(left, INT_MAX));

		if (ready > 0)
			return read(event.fd, &byte, 1) == 1 ? byte : EOF;
		if (ready < 0 && errno != EINTR)
			break;
	}
	return EOF;
}

/* A large state takes time. Only a node that cannot start without it waits for that. */
static void extend_for_leader(struct asking *a)
{
	if (!a->has_leader && a->clearance->is_needed)
		a->end = clock_steady() + a->v->patience + GRACE;
	a->has_leader = true;
}

static const char *explain_silence(const struct asking *a)
{
	if (clock_steady() < a->end)
		return "kmeta-fetch has failed, as standard error explains";
	return a->has_leader ? "the leader has not sent all committed records in time"
	                     : "timed out";
}

/* END: ask again. FAILED: there is no copy, as the clearance says. */
static enum kmeta_status await_copy(struct asking *a)
{
	char said[sizeof(a->clearance->why.message)] = "";
	size_t size = 0;

	for (int byte; (byte = next_byte(a, a->end)) != EOF;) {
		if (byte == HOST_CAUGHT_UP)
			return KMETA_OK;
		if (byte == HOST_ASK_AGAIN)
			return KMETA_END;
		if (byte == HOST_HAS_LEADER)
			extend_for_leader(a);
		else if (size < sizeof(said) - 1)
			said[size++] = (char)byte;
	}
	return finding_set(&a->clearance->why, KMETA_CANNOT_CONNECT, "%s",
	                   size ? said : explain_silence(a));
}

/* Waits for more records, and passes on what kmeta-fetch says meanwhile. False: it has given up. */
static bool keeps_following(struct asking *a)
{
	const int64_t end = clock_steady() + LOOK_EVERY;
	struct kmeta_buffer said = { 0 };

	for (int byte; (byte = next_byte(a, end)) != EOF;)
		buffer_char(&said, (char)byte);
	if (said.size)
		output_message(&a->v->common.out, kmeta_buffer_bytes(&said));
	kmeta_buffer_release(&said);
	return clock_steady() >= end;
}

void verify_ask_quorum(struct verify *v, const struct quorum *q, struct clearance *clearance)
{
	const int64_t now = clock_steady();
	const int64_t search =
		clearance_needs_leader(clearance) ? v->patience : MIN(v->patience, SHORT_PATIENCE);
	struct asking a = { .v = v,
		            .clearance = clearance,
		            .search_end = now + search,
		            .end = now + search + GRACE };
	enum kmeta_status status;

	do {
		stop_fetcher(&a);
		status = start_fetcher(&a, clearance_cluster(q)) ? await_copy(&a) : KMETA_FAILED;
	} while (status == KMETA_END);
	if (status == KMETA_OK) {
		do
			clearance_judge(clearance, q, a.copy);
		while (clearance_may_come(clearance) && clock_steady() < now + v->patience &&
		       keeps_following(&a));
	} else {
		clearance_miss(clearance, q, a.has_leader);
	}
	stop_fetcher(&a);
}
