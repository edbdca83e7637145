/* SPDX-License-Identifier: Apache-2.0 */
/* endpoints.h: the list of known controllers, from the caller and from servers. */
#ifndef KMETA_NET_ENDPOINTS_H
#define KMETA_NET_ENDPOINTS_H

#include "live/net/responses.h"

enum { ENDPOINT_HOST = 256, ENDPOINTS = 64 };

struct endpoint {
	char host[ENDPOINT_HOST];
	uint16_t port;
	char text[ENDPOINT_HOST + 8]; /* HOST:PORT */
	int32_t node;                 /* -1: unknown */
	bool tried;                   /* in this round */
	char reason[256];             /* why it failed; empty: not tried */
	bool is_behind;               /* its epoch is below the highest known one */
	bool answers;                 /* in this search, but it does not lead */
	bool denies;                  /* the client, for now: it gets another try in each round */
	bool is_given;                /* by the caller */
	bool is_refused; /* it is no controller of this cluster, or one side refuses the other */
	bool is_broker;
	bool may_be_local; /* a server on this machine has named it, so it may be a loopback address */
	bool is_unresolved;   /* its name has no address here */
	int32_t named_leader; /* the leader that it has named in this search; -1: none */
	int32_t led_as;       /* the leader that has answered here; -1: none */
};

struct endpoints {
	struct endpoint at[ENDPOINTS];
	size_t count;
};

/* Adds addresses of the form HOST:PORT,HOST:PORT,...; each may begin with ID@ or LISTENER://. */
KMETA_CHECKED enum kmeta_status endpoints_parse(struct endpoints *e, const char *addresses,
                                                struct kmeta_finding *why);

/* Adds the nodes from a response. Ignores invalid hosts and ports. "is_local": it came by loopback. */
void endpoints_learn(struct endpoints *e, const struct server_nodes *nodes, bool is_local);

/* Returns the most promising controller that was not tried in this round. NULL: all were tried. */
struct endpoint *endpoints_next(struct endpoints *e, int32_t leader);

/* Begins the next round. */
void endpoints_retry(struct endpoints *e);

/* True if the leader or all controllers are refused. */
bool endpoints_are_refused(const struct endpoints *e, int32_t leader);

/* True if some controller denies the client. */
bool endpoints_deny(const struct endpoints *e);

/* True if the epochs of all controllers are below the highest known one. */
bool endpoints_are_behind(const struct endpoints *e);

/* How many controllers are known, and how many answer. One may have several addresses. */
struct endpoints_tally {
	size_t count, answering, denying;
};

struct endpoints_tally endpoints_tally(const struct endpoints *e);

/*
 * Returns a server that names a leader which the search has not reached, although nothing shows that
 * it is down. NULL: there is none.
 */
const struct endpoint *endpoints_witness(const struct endpoints *e);

/* True if the caller gave one address, and none of the names that it told resolves here. */
bool endpoints_are_unresolved(const struct endpoints *e);

/* Says which leader that server names, why kmeta cannot reach the leader, and what to do. */
void endpoints_put_unreached(const struct endpoints *e, const struct endpoint *witness, char *text,
                             size_t size);

/* Writes why each controller failed, for a message. */
void endpoints_put_reasons(const struct endpoints *e, char *text, size_t size);

#endif
