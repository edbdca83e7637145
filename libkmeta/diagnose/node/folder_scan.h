/* SPDX-License-Identifier: Apache-2.0 */
/*
 * folder_scan.h: finds where Kafka's LogLoader ends a replica. A directory and an archive feed the
 * same scan, so they get the same answer.
 */
#ifndef KMETA_NODE_FOLDER_SCAN_H
#define KMETA_NODE_FOLDER_SCAN_H

#include "diagnose/node/segment_scan.h"

/* The offsets from "start" up to, but without, "end". */
struct offset_range {
	int64_t start, end;
};

static inline bool range_is_empty(struct offset_range range)
{
	return range.start >= range.end;
}

struct offset_ranges {
	const struct offset_range *at; /* ascending, without overlap */
	size_t count;
};

/* Takes the content of a buffer. */
static inline struct offset_ranges ranges_in(struct kmeta_bytes bytes)
{
	return (struct offset_ranges){ (const void *)bytes.data,
		                       bytes.size / sizeof(struct offset_range) };
}

/* Where a replica ends. Unknown numbers are -1. */
struct folder_end {
	int64_t offset;      /* after its last batch */
	int64_t start;       /* the base offset of its first segment */
	int64_t bytes;       /* of all segments */
	int64_t time;        /* of its last batch */
	int64_t producer_id; /* the highest one that was seen */
	int32_t epoch;       /* of its last batch */
	bool has_no_segment; /* "offset" is then unknown, since a copy may have left them out */
	bool has_remains;    /* an index or a producer snapshot shows that it is no such copy */
	bool has_hole;       /* Kafka keeps the batches after a corrupt one */
	bool is_sparse;  /* a segment beside a gap lacks offsets inside, or is being compacted */
	bool is_rotated; /* the segment of a rotated file is empty, corrupt, or gone from the end */
	/* From the first to the last offset that is missing between two segments. */
	struct offset_range gap;
	/* The same for segments before the last one, of which only an index is left. */
	struct offset_range lost;
};

#define FOLDER_END_UNKNOWN    \
	((struct folder_end){ \
		.offset = -1, .start = -1, .time = -1, .producer_id = -1, .epoch = -1 })

struct folder_ends {
	struct folder_end tail;   /* by the headers of the last batches alone */
	struct folder_end loaded; /* by the checksums too; like "tail" unless "is_checked" */
	bool is_checked;
	struct offset_ranges gaps; /* as in struct folder_scan */
};

enum folder_file {
	FOLDER_FILE_OTHER,
	FOLDER_FILE_SEGMENT,
	FOLDER_FILE_SWAP,    /* a compacted segment, which gets its name at the next start */
	FOLDER_FILE_RETIRED, /* a segment that Kafka has renamed, and will delete */
	FOLDER_FILE_INDEX,
	FOLDER_FILE_PRODUCERS,
	FOLDER_FILE_COMPANION, /* another index */
	FOLDER_FILE_ROTATED, /* it may have records; only the caller of folder_scan_add() can tell */
	FOLDER_FILE_ODD      /* Kafka looks for an offset in its name, and exits */
};

/* Says what Kafka takes a file of a partition for, and sets the offset in its name. */
enum folder_file folder_file_of(const char *name, int64_t *offset);

enum segment_part {
	SEGMENT_END,     /* the tail */
	SEGMENT_HEADERS, /* of all batches, until the segment proves to be sparse */
	SEGMENT_WHOLE    /* with the checksums */
};

typedef void segment_read(void *context, struct segment *segment, enum segment_part part);

/* Begin with { 0 }. Without "read", the caller scans and checks each segment that it adds. */
struct folder_scan {
	segment_read *read;
	void *context;
	struct segment *segments;
	size_t count, capacity;
	int64_t producers_offset; /* one more than that of the newest producer snapshot; 0: none */
	int64_t producer_id;      /* the highest in it */
	int64_t swap_start;       /* one more than the lowest offset of FOLDER_FILE_SWAP; 0: none */
	int64_t last_orphan; /* one more than the highest of a rotated file without a segment; 0: none */
	struct offset_range lost; /* as in struct folder_end */
	/*
	 * From folder_scan_tail(): each struct offset_range that is missing between two segments. None if
	 * the folder is sparse, since compaction may then have left them all.
	 */
	struct kmeta_buffer gaps;
	bool has_remains, has_rotated, failed;
};

/* Notes a file. Returns the segment to fill in, which is valid until the next call; or else NULL. */
struct segment *folder_scan_add(struct folder_scan *scan, enum folder_file kind, int64_t offset,
                                int64_t size);

/* Takes the content of the producer snapshot with this offset. A larger one counts as corrupt. */
enum { PRODUCERS_MOST = 256 << 10 };
void folder_scan_take_producers(struct folder_scan *scan, int64_t offset,
                                struct kmeta_bytes content);

/* As a recovery point: the broker was stopped, so Kafka trusts all segments. */
#define ALL_SYNCED INT64_MAX

/* Call it after the last file. Returns how many bytes to check: all that Kafka does, and the last segment. */
int64_t folder_scan_close(struct folder_scan *scan, int64_t recovery_point);

/* Reads the tail of every segment, and checks all of one that has a rotated file. */
struct folder_end folder_scan_tail(struct folder_scan *scan);

/* Checks these bytes. "tail" is the result of folder_scan_tail(). */
struct folder_end folder_scan_load(const struct folder_scan *scan, struct folder_end tail);

/* Makes it ready for another folder, and keeps its memory. */
void folder_scan_reset(struct folder_scan *scan);
void folder_scan_release(struct folder_scan *scan);

#endif
