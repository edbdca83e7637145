/* SPDX-License-Identifier: Apache-2.0 */
/* stream.h: reads a file, a pipe or a compressed file through a window in memory. */
#ifndef KMETA_LOG_STREAM_H
#define KMETA_LOG_STREAM_H

#include "core/log/trail.h"

struct codec_stream;

/* If there are more, the last place covers all the others. */
enum { UNREADABLE_PLACES = 32 };

/*
 * Bytes that the disk cannot read. The window has zeros in their place, so that the rest of the
 * file can be read.
 */
struct unreadable {
	struct unreadable_place {
		int64_t from, end;
	} at[UNREADABLE_PLACES]; /* in the order of the file */
	size_t count;
	int64_t run; /* how many of them directly before the last "end" */
	int error;   /* errno */
};

struct stream {
	const char *name;
	int fd;
	bool regular;    /* read by position */
	bool seekable;   /* can be read at any position: regular and not compressed */
	bool ended;      /* the end was reached; the file may still grow */
	bool has_shrunk; /* a read has ended before "size" */
	bool failed;     /* "failure" says why */
	unsigned codec;  /* of the whole file */
	int64_t size;    /* of a plain file at the last look; -1: unknown */
	int64_t taken;   /* bytes read from the file itself */
	struct kmeta_finding failure;
	struct unreadable unreadable; /* only for a seekable stream; others fail */
	int64_t position;             /* of the window's first byte in the (decompressed) file */
	uint8_t *window;              /* from "start" to "end" */
	size_t start, end, capacity;
	struct codec_stream *decoder; /* of a compressed file */
	uint8_t *packed;              /* its input, from "packed_start" to "packed_end" */
	size_t packed_start, packed_end;
	struct trail *trail; /* of a followed file, which ends at a truncation; or NULL */
};

/* True for the errno values of a bad sector, or of a wrong checksum in the file system. */
bool stream_is_disk_error(int error);

/*
 * Opens a file, or standard input for "-". "name" is borrowed. "member": the file was found in a
 * directory, so refuse a pipe or device. Fails if the disk cannot read any part of a plain file.
 */
KMETA_CHECKED enum kmeta_status stream_open(struct stream *s, const char *path, const char *name,
                                            bool member, struct kmeta_finding *why);

/*
 * Opens a file that was found in a directory, without waiting in case it is a pipe. Returns the
 * descriptor, or -1 with "why". "system_error" is ENOENT only if the path does not exist, not for a
 * dangling link. A segment or snapshot is also found under the name that retention gives it.
 */
int stream_open_member(const char *path, struct kmeta_finding *why);
void stream_close(struct stream *s);

/* Makes the caller's bytes the window of a stream without a file. Such a stream never writes to it. */
static inline void stream_borrow(struct stream *s, struct kmeta_bytes bytes)
{
	s->window = (uint8_t *)(bytes.data ? bytes.data : (const uint8_t *)"");
	s->start = 0;
	s->end = bytes.size;
	s->ended = true;
}

/* Returns how many of the borrowed bytes are left. */
static inline size_t stream_give_back(struct stream *s)
{
	s->window = NULL;
	return s->end - s->start;
}

/* The slow parts of stream_need() and stream_skip(). */
size_t stream_fill(struct stream *s, size_t size);
void stream_skip_far(struct stream *s, int64_t size);

/*
 * Reads until the window has "size" bytes, and returns how many it has. There are fewer only at the
 * end or after a read error; stream_failure() tells which. Bytes read before an error stay in the
 * window.
 */
static inline size_t stream_need(struct stream *s, size_t size)
{
	return s->end - s->start >= size ? s->end - s->start : stream_fill(s, size);
}

/* The read error that ended the stream early, or NULL. */
static inline const struct kmeta_finding *stream_failure(const struct stream *s)
{
	return s->failed ? &s->failure : NULL;
}

/* The window's first byte. */
static inline const uint8_t *stream_at(const struct stream *s)
{
	return s->window + s->start;
}

/* Moves forward by "size" bytes, also beyond the window, and stops at the end. */
static inline void stream_skip(struct stream *s, int64_t size)
{
	if (size > (int64_t)(s->end - s->start)) {
		stream_skip_far(s, size);
		return;
	}
	s->start += (size_t)size;
	s->position += size;
}

/* Returns the first unreadable place between "from" and "end", or NULL. */
const struct unreadable_place *stream_lacks(const struct stream *s, int64_t from, int64_t end);

/* Forgets the places before the window. */
void stream_forget_unreadable(struct stream *s);

/*
 * Returns the size of the hole in a sparse file that begins here. 0: there is data here, or the
 * system cannot tell.
 */
int64_t stream_hole(const struct stream *s);

/* Moves to a position of a seekable stream. */
void stream_seek(struct stream *s, int64_t position);

/* The same for a reader that moves backwards: keeps the bytes before the position in the window. */
void stream_seek_back(struct stream *s, int64_t position);

/* Empties the window of a seekable stream, so that its bytes are read again. */
void stream_forget(struct stream *s);

/* Reads the file's size again. */
void stream_refresh(struct stream *s);

#endif
