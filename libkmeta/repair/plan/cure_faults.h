/* SPDX-License-Identifier: Apache-2.0 */
/* cure_faults.h: the cure of each finding. tests/servers runs the steps on real servers. */
#ifndef KMETA_PLAN_CURE_FAULTS_H
#define KMETA_PLAN_CURE_FAULTS_H

#include "diagnose/quorum/quorum.h"
#include "repair/plan/plan.h"

/* In the order of their steps. */
enum cure {
	CURE_NONE, /* the row says why */
	CURE_ROOM,
	CURE_OWNER,
	CURE_PROPERTIES, /* write meta.properties from what the log knows */
	CURE_FOLDER,     /* move a folder that is no partition aside */
	CURE_FILE,       /* move a file aside that Kafka makes again, or does not need */
	CURE_TWIN,       /* the person chooses between two folders of a partition */
	CURE_VOTE,       /* move quorum-state aside */
	CURE_REPLICA,    /* put the folder of a partition back, or recover */
	CURE_BYTES,      /* fetch from the leader, salvage, or recover */
	CURE_STATE,      /* fetch from the leader, or recover: no copy of the bytes is right */
	CURE_PARTITIONS, /* give folders their names and ids back, or recover from them */
	CURE_RELEASE,
	CURE_OF_QUORUM /* it is about several disks: advice.c has an adviser */
};

struct cure_row {
	enum cure cure;
	const char *reason; /* why it has no cure */
};

/* ---- cure_table.c ---- */

struct cure_row cure_row_of(enum kmeta_code code);

/* The same for a finding, whose file may ask for another cure. */
enum cure cure_of(const struct standing *s, const struct kmeta_finding *finding);

/* True if a finding of the disk has this cure. */
bool cure_is_needed(const struct standing *s, enum cure cure);

/* True if the metadata log of the disk needs a cure; in the second, for any other finding. */
bool cure_log_is_bad(const struct standing *s);
bool cure_log_has_fault_but(const struct standing *s, enum kmeta_code excused);

/* ---- cure_files.c ---- */

/*
 * Adds the steps up to CURE_TWIN for all disks. False: the later ones have to wait for an answer. The
 * metadata directory of "replaced", which may be NULL, goes away, so its files need no cure.
 */
bool cure_files(struct plan *p, const struct quorum *q, const struct disk *replaced);

/* Adds those of CURE_VOTE and CURE_REPLICA, which a recovery does not need. */
void cure_votes_and_replicas(struct plan *p, const struct quorum *q, const struct disk *replaced);

/* Adds the step for the index files without segments on a disk, or on any if NULL. False: there are none. */
bool cure_lost_segments(struct plan *p, const struct quorum *q, const struct disk *disk);

/* ---- cure_segments.c ---- */

/* For the step whose command cure_put_rotated_segments() has added to. */
#define LEAVE_OUT_FOREIGN ". Leave out a file that is not from this cluster"

/*
 * Appends the renamed or copied segments of a disk to the command of the last step, unless they are
 * among "disks". False: there are none.
 */
bool cure_put_rotated_segments(struct plan *p, struct disk_list disks, const struct disk *disk);

/* True if a recovery should read those of disk "n". */
bool cure_needs_rotated_segments(const struct quorum *q, size_t n);

/* Adds steps for those in a compression that kmeta cannot read. True: the recovery must wait for them. */
bool cure_packed_segments(struct plan *p, const struct quorum *q);

/* Adds a step for each disk whose rotated files may fill gaps in its partitions. False: none can. */
bool cure_rotated_partitions(struct plan *p, const struct quorum *q);

/* Then adds a step for each disk that still has such gaps, which a recovery must follow. False: none has. */
bool cure_give_up_rotated(struct plan *p, const struct quorum *q);

/* True if a majority of the voters has a compressed newest segment, and no clean stop at its end. */
bool cure_may_have_lost_commits(struct plan *p, const struct quorum *q);

/* Adds a step for each disk with files that kmeta reads compressed in place of Kafka's. False: none has. */
bool cure_compressed_files(struct plan *p, const struct quorum *q);

/* ---- cure_log.c ---- */

/* Adds the call that recovers from all disks to the last step. "log" counts if there is a choice. */
void cure_put_recovery(struct plan *p, const struct quorum *q, size_t log);

/* Adds the step that runs the script of such a call. */
void cure_run_script(struct plan *p, const struct quorum *q);

/* Makes the first plan for the faults of disk "n" that passes its trial; the last one is a recovery. */
void cure_disk(struct plan *p, const struct quorum *q, size_t n);

#endif
