/* SPDX-License-Identifier: Apache-2.0 */
/* check_directory.h: checks what one address names: one file, or the directory of one node. */
#ifndef KMETA_CHECK_CHECK_DIRECTORY_H
#define KMETA_CHECK_CHECK_DIRECTORY_H

#include <pthread.h>
#include <time.h>

#include "core/log/logdir.h"
#include "diagnose/check/check_companions.h"
#include "diagnose/check/check_file.h"
#include "diagnose/check/check_side_files.h"
#include "diagnose/check/start_replay.h"
#include "diagnose/node/disk.h"
#include "diagnose/node/identity.h"
#include "kmeta/check.h"

/* What to check at all addresses. */
struct check_wishes {
	unsigned checks, jobs;
	release_set releases;             /* to check the start for */
	struct servers servers;           /* those releases in the roles to check for */
	bool unstable;                    /* they have unstable.feature.versions.enable */
	struct kmeta_bytes static_voters; /* int32_t, sorted; empty: unknown */
	bool start_alone;                 /* keep only findings about the start */
	bool checksum_only, skips_partitions;
	bool quick;               /* see struct kmeta_verify_options */
	const char *torn_segment; /* it ends before its incomplete last batch; may be NULL */
	const struct logdir_choice *choice; /* for the current address; NULL: all its files */
	const char *dialect;
	size_t findings_limit;
	void (*progress)(void *context, int64_t bytes); /* called by any thread; may be NULL */
	void *context;
};

/* A directory, or a single file as if it were the only one in a directory. */
struct check_directory {
	const struct check_wishes *wishes;
	struct kmeta_point until;
	struct logdir dir;
	bool is_directory;
	bool is_new;              /* there is no log yet */
	struct check_file *files; /* segments, then checkpoints, then bootstrap.checkpoint */
	char *bootstrap;          /* its path; NULL: there is none */
	size_t count, segments;
	struct findings findings;    /* about the directory as a whole */
	struct findings comparisons; /* of checkpoints with the log; their files apply the limit */
	struct side_files side_files;
	struct companions companions;
	struct identity identity;
	struct quorum_end quorum; /* after the replay of the segments */
	struct start_state state; /* as Kafka would load it */
	/* A server's replay, as far as the checks have made it. "image" is owned; NULL: not at all. */
	struct start_replay server;
	const struct check_file *checked_first; /* before all tasks; may be NULL */
	bool is_replayed; /* that image is the state at the end of a sound log */
	bool is_quick;    /* records before the newest checkpoint are not read */
	struct start_stops stops;
	/* The first fault that hides records from a server that starts. KMETA_SOUND: none. */
	struct kmeta_finding first_loss;
	struct kmeta_start start; /* the result of the check of the start */
	struct timespec elected;  /* when quorum-state was written, before any check */
	char *parent;             /* the log directory; NULL: the log was copied alone */
	struct disk *disk;        /* of the address; set it before the check of the start */
	struct disk_list given;   /* all disks, since a node may have several */
	struct check_epochs epochs;
	bool has_epoch_finding; /* the log falls from the last of these, which was reported */
	bool damaged;           /* part of a segment could not be read */
	pthread_mutex_t lock;
	size_t next_task; /* guarded by the lock */
};

/* Lists the files up to the point where the check ends. Release it in any case. */
KMETA_CHECKED enum kmeta_status check_directory_open(struct check_directory *d,
                                                     const struct check_wishes *wishes,
                                                     const char *path, struct kmeta_point until,
                                                     struct kmeta_finding *why);

/* The size of its files in bytes. */
int64_t check_directory_size(const struct check_directory *d);

/*
 * Checks all files, and whether they fit together. FAILED: a file could not be checked; its "why"
 * tells the reason.
 */
KMETA_CHECKED enum kmeta_status check_directory_run(struct check_directory *d);

/* Its second half, once each file was read. FAILED: out of memory. */
KMETA_CHECKED enum kmeta_status check_directory_together(struct check_directory *d);

/* Begins "server" with an empty state. False: out of memory. */
KMETA_CHECKED bool check_directory_begin_server(struct check_directory *d);

/* True if the check of the start applies to this address. */
bool check_directory_is_judged(const struct check_directory *d);

/* True for a snapshot by itself, if a release was asked for. */
bool check_directory_is_judged_snapshot(const struct check_directory *d);

/* True if Kafka deleted a file before it was read, or if an election may have caused a finding. */
bool check_directory_is_stale(const struct check_directory *d);

/* Gives the image of "server" to the caller, who frees it. */
struct kmeta_image *check_directory_take_state(struct check_directory *d);

void check_directory_release(struct check_directory *d);

#endif
