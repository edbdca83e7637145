/* SPDX-License-Identifier: Apache-2.0 */
/*
 * restart.h: makes a command answer for one moment of its directories. If Kafka does more than append
 * before the first output, the process starts again.
 */
#ifndef COMMON_RESTART_H
#define COMMON_RESTART_H

#include "core/log/listing.h"

struct common;
struct input;

struct restart {
	char **argv;                     /* as it was before parsing */
	struct listing *listings;        /* one for each input; NULL: they are not watched */
	bool is_ruled_out;               /* by output, or by other work that cannot be repeated */
	long count;                      /* of the earlier attempts */
	struct kmeta_buffer notes;       /* that were printed */
	size_t earlier;                  /* so many bytes of these by earlier attempts */
	struct kmeta_finding truncation; /* after the first output; or KMETA_SOUND */
};

/* Call it before the command line is parsed. */
void restart_begin(struct common *c, int argc, char **argv);

/* Lists the inputs, before any point is resolved. */
void restart_watch(struct common *c);

/* Does not return if an input has changed and the command can start again. Otherwise sets "truncation". */
void restart_if_changed(struct common *c);

/* Does the same for the last time, before work that cannot be repeated, such as creating a file. */
void restart_rule_out(struct common *c);

/* For a command that prints while it reads: its output has reached an end offset in an epoch. */
void restart_note_records(struct common *c, const struct input *in, int32_t epoch, int64_t end);

/* Returns a truncation that has withdrawn such records, or may have caused trouble; or NULL. */
const struct kmeta_finding *restart_harmful_truncation(const struct common *c);

/* Call it before printing a message. Notes do not rule out a restart, and are not printed twice. */
bool restart_is_new_message(struct common *c, struct kmeta_bytes line, bool is_note);

void restart_release(struct common *c);

#endif
