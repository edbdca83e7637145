/* SPDX-License-Identifier: Apache-2.0 */
/* hosts.h: has kmeta-fetch copy the running quorums that the command line names, each once. */
#ifndef COMMON_HOSTS_H
#define COMMON_HOSTS_H

#include "../command.h"
#include "../sibling.h"

/* The one byte that kmeta-fetch may write to the command that reads its copy. */
enum { HOST_CAUGHT_UP, HOST_ASK_AGAIN, HOST_HAS_LEADER };

/*
 * With this variable, kmeta-fetch follows from the newest snapshot on, and waits while nobody listens.
 * It writes HOST_HAS_LEADER before that byte, and the message of a failure in place of it.
 */
#define HOST_FOR_GUARD "KMETA_FOR_GUARD"

struct host {
	char *name; /* as it was typed, without a point */
	char *path; /* of the copy */
	struct sibling follower;
};

/* True for HOST:PORT, or a list of them, unless a file has that name. */
bool host_is_named(const char *name);

/* Starts kmeta-fetch with up to four more words. Ends the process if that fails. */
struct sibling host_start_fetch(const struct common *c, const char *name,
                                const char *const more[4]);

/*
 * Returns what kmeta fetch --status prints, as a json_t. NULL: it failed, which was reported. "is_well"
 * may be NULL, and is set if all voters are caught up.
 */
struct json_t *host_ask_status(const struct common *c, const char *name, bool *is_well);

/* Returns the path of the copy, which lasts as long as "c". NULL: it failed, which was reported. */
const char *hosts_open(struct common *c, const char *name);

/*
 * Adds the lines that kmeta-fetch has said while it followed. False: it has given up just now, which is
 * trouble.
 */
bool hosts_listen(struct common *c, struct kmeta_buffer *said);

/* Does the same, and prints the lines as messages. */
bool hosts_keep_up(struct common *c);

void hosts_release(struct common *c);

/* Call this for all hosts before the first is opened, so that each gets its own --command-config. */
void hosts_add(struct common *c, const char *name);

#endif
