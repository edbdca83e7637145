/* SPDX-License-Identifier: Apache-2.0 */
/* file.h: reads and checks the batches of one file, and finds the next sound batch after damage. */
#ifndef KMETA_LOG_FILE_H
#define KMETA_LOG_FILE_H

#include "core/log/belief.h"
#include "core/log/sequence.h"
#include "core/log/stream.h"
#include "core/record/codec.h"
#include "core/record/no_ops.h"

extern const struct file_window file_whole;

/* A search for the next sound batch. */
struct file_scan {
	uint64_t passed, cost;
	int64_t end;   /* where the search ends; 0: at the end of the file */
	int64_t zeros; /* the number of consecutive zeros so far */
	bool given_up; /* there were too many zeros */
	bool waits;    /* more bytes may come, so it stops before a batch that is cut off */
	bool is_cut;   /* the last candidate was */
};

/* Gets the batches that are skipped as unwanted, even corrupt ones. "take" may be NULL. */
struct skip_watcher {
	void (*take)(void *context, const struct kmeta_batch *batch);
	void *context;
};

struct log_file {
	struct stream stream;
	const struct file_window *wanted; /* batches outside of it are skipped by their headers */
	struct sequence *sequence;        /* gaps are damage; NULL: they are not looked for */
	struct kmeta_buffer unpacked;     /* the records of a compressed batch */
	int64_t pending;                  /* bytes of the batch that was returned last */
	int64_t next_offset;              /* after the last batch, as it is stored; -1: unknown */
	int32_t last_epoch;               /* of the batch that was read last */
	int64_t last_epoch_end;           /* the offset after it, which a seek does not change */
	struct beliefs beliefs;
	int beyond;              /* consecutive batches past the wanted offsets */
	bool growing;            /* a batch cut off by the end of the file is not damage */
	bool is_alone;           /* the user named this file, and not its directory */
	bool tells_each_corrupt; /* see SOURCE_EACH_CORRUPT */
	struct skip_watcher on_skip;
	bool had_damage;
	bool failure_told; /* the failure of the stream was reported */
	bool given_up;     /* reported that the rest of the file will not be read */
	bool lost;         /* damage was reported: search for the next sound batch */
	int64_t lost_from; /* where the damage begins */
	int64_t lost_size; /* the size of the damaged batch; 0: its length is wrong */
	bool is_found; /* the next sound batch was found, but skipped ranges are still to report */
	int64_t named_end; /* after the last unreadable range that was reported */
	struct no_op_crcs no_op_crcs;
	struct codec_cache codecs;

	/* For input that comes in pieces. */
	struct file_scan scan; /* which continues in the next piece */
	int64_t zeros_passed;  /* directly before the window, and not reported yet */
};

/* "name" and "wanted" are borrowed; "member" as for stream_open(). */
KMETA_CHECKED enum kmeta_status file_open(struct log_file *f, const char *path, const char *name,
                                          const struct file_window *wanted, bool member,
                                          bool growing, struct kmeta_finding *why);
void file_close(struct log_file *f);

/* Does the same as kmeta_source_next(), for one file. */
KMETA_CHECKED enum kmeta_status file_next(struct log_file *f, struct kmeta_batch *batch,
                                          struct kmeta_finding *why);

/* For input that the caller lends to the stream, piece by piece. "name" is borrowed. */
void file_open_pieces(struct log_file *f, const char *name);

/* Does the same as kmeta_reader_next(), and moves the stream past the bytes that were used. */
KMETA_CHECKED enum kmeta_status file_next_of_piece(struct log_file *f, bool is_last,
                                                   struct kmeta_batch *batch,
                                                   struct kmeta_finding *why);

/* Does the same as source_take_no_ops(), up to a time. */
size_t file_take_no_ops(struct log_file *f, int64_t last_time, struct no_op *run);

/* The position where the next file_next() begins. */
int64_t file_position(const struct log_file *f);

/* Moves to the start of a batch in a seekable file. */
void file_seek(struct log_file *f, int64_t position);

/*
 * Moves to a batch shortly before "offset", or to the one that contains it, by bisection. The file
 * must be seekable.
 */
void file_seek_offset(struct log_file *f, int64_t offset);

/* Does the same for the first batch of an epoch. */
void file_seek_epoch(struct log_file *f, int32_t epoch);

/*
 * Moves to the very batch with "offset", or to the last sound one before it, and reads its header.
 * False: there is none, or the file is not seekable.
 */
bool file_seek_batch(struct log_file *f, int64_t offset, struct kmeta_batch *header);

/* True if the reader has passed the wanted offsets. */
bool file_is_past(const struct log_file *f);

/* Moves to the next sound batch. False: none begins before "end". */
bool file_find_sound(struct log_file *f, int64_t end);

/* Returns a search that ignores headers which claim a larger batch than Kafka writes. */
struct file_scan file_scan_briefly(void);

/* Moves to the next valid batch, and reads only its header. False: there is none. */
bool file_scan_header(struct log_file *f, struct file_scan *scan, struct kmeta_batch *header);

/* True if the damaged batch is one that Kafka is still writing. May wait up to 0.1 seconds. */
bool file_is_being_written(const char *path, const struct kmeta_finding *why);

/* True if the batch is after the point. */
bool source_is_past(const struct kmeta_point *point, const struct kmeta_batch *batch);

#endif
