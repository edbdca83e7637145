/* SPDX-License-Identifier: Apache-2.0 */
/*
 * output.h: finds out from the output of servers why they stopped. It may be plain, have the prefixes
 * of a container's log, or be JSON. Memory does not grow with its length.
 */
#ifndef KMETA_NODE_OUTPUT_H
#define KMETA_NODE_OUTPUT_H

#include "core/base/buffer.h"
#include "core/log/stream.h"
#include "diagnose/node/failures.h"

/* One message of a server. */
struct server_message {
	int64_t line;                  /* where it begins, from 1; 0: there is none */
	const struct failure *failure; /* NULL: unknown */
	enum failure_area area;
	bool has_exception;
	bool is_bare; /* it has no level: a script or a tool printed it */
	struct kmeta_buffer
		text; /* its decisive lines, without secrets unless they were asked for */
};

/* The errors of a run, up to its exit, that no row knows. */
enum { ERROR_KINDS = 3 };

struct unknown_errors {
	int64_t count;
	struct server_message first[ERROR_KINDS]; /* of each kind */
	char kinds[ERROR_KINDS][40];
};

/* The output from one start of a server to the next. */
struct server_run {
	struct server_message stop, wait, harm, slow, exit, error; /* the first of each kind */
	struct server_message refusal;                             /* the first that still counts */
	struct unknown_errors unknown;
	bool has_begun;   /* the output has its first lines */
	bool has_started; /* a controller says so without a leader too */
	bool is_stopping;
	enum {
		LEADER_UNTOLD,
		LEADER_AWAITED, /* a follower may have the name of a dead one, so only records count */
		LEADER_LOST,
		LEADER_FOUND
	} leader;
	int64_t pauses;     /* messages of FAILURE_PAUSES */
	int64_t seeks;      /* how often it has asked for a leader since it had one */
	int64_t since_seek; /* how many messages have followed the last time */
};

enum server_fate {
	SERVER_WELL,       /* it has started, has a leader, and reports nothing known */
	SERVER_SILENT,     /* the output is a piece without a start, a wait or an error */
	SERVER_UNFINISHED, /* it ends during a start or without a leader, and gives no reason */
	SERVER_WAITS,      /* for other nodes */
	SERVER_REPORTS,    /* a fault, but no exit */
	SERVER_CRASHED,
};

enum { SERVER_RANKS = 9 };

struct server_output {
	char source[128];                /* the container, if the lines name it; else empty */
	int32_t node;                    /* -1: unknown */
	char release[24];                /* empty: unknown */
	struct kmeta_buffer directories; /* as log.dirs has them; empty: unknown */

	/* The result. The messages belong to this struct, and may be NULL. */
	enum server_fate fate;
	const struct server_message *decisive;
	const struct server_message *others[SERVER_RANKS]; /* known faults, the worst first */
	size_t others_count;
	const struct server_message *earlier; /* the first of those that is no wait */
	const struct unknown_errors *unknown; /* never NULL */
	bool is_old_harm;                     /* "decisive" is from before the last start */
	int64_t old_exits;              /* of the earlier runs; 0 if the result is an exit too */
	struct server_message old_exit; /* the last of them */
	bool is_of_earlier_run;         /* the last start has no result yet */

	/* For the reader. */
	struct server_run now, before;
	struct server_message old_harm;
	bool names_kafka, has_levels, has_failure;
	enum directory_source { DIRECTORY_NONE, DIRECTORY_OF_FILE, DIRECTORY_SETTING } knows;
	enum message_level { LEVEL_QUIET, LEVEL_INFO, LEVEL_WARN, LEVEL_ERROR, LEVEL_FATAL } level;
	struct kmeta_buffer message; /* the lines of the current one, from LEVEL_WARN on */
	int64_t message_line;
	bool is_bare;                  /* the current one has no level of its own */
	bool is_routine;               /* it is an exception under a line that is no error */
	struct kmeta_buffer last_bare; /* the line before, if it has none either */
};

/* Begin with { 0 }, and set what is asked. */
struct server_outputs {
	bool shows_secrets;
	bool is_pasted;           /* it is a line or two, which may lack level and stack */
	kmeta_progress *progress; /* may be NULL */
	void *context;

	struct server_output *at; /* one for each container with lines of Kafka */
	size_t count;

	/* For the reader. */
	int64_t lines;
	bool failed;
};

/* END: it is no text, or has no line of Kafka. Release "all" in any case. */
KMETA_CHECKED enum kmeta_status server_outputs_of_stream(struct server_outputs *all,
                                                         struct stream *s,
                                                         struct kmeta_finding *why);

/* Does the same for a text. */
KMETA_CHECKED enum kmeta_status server_outputs_take(struct server_outputs *all,
                                                    struct kmeta_bytes text,
                                                    struct kmeta_finding *why);

/* True if a text has a line of a logger or of a stack, which settings do not have. */
bool server_output_is_in(struct kmeta_bytes text);

void server_outputs_release(struct server_outputs *all);

#endif
