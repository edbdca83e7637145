/* SPDX-License-Identifier: Apache-2.0 */
/* peek.c: tells whether a file or a pipe has an archive or a text, without taking bytes from its reader. */
#include "peek.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/base/threads.h"
#include "core/base/typed.h"
#include "core/log/foreign.h"
#include "core/text/item.h"

enum { RELAY_PIECE = 64 << 10 };

/* The errno of a failed read. It belongs to the process, since a relay may outlive the command. */
static atomic_int pipe_error;

/* Reads on until "start" has this size. "from": the position in a file; -1: a pipe. False: the end. */
static bool read_start_up_to(int fd, int64_t from, struct kmeta_buffer *start, size_t size)
{
	while (start->size < size) {
		const size_t wanted = size - start->size;
		char *at = buffer_room(start, wanted);
		ssize_t got;

		if (!at)
			return false;
		got = from < 0 ? port_read(fd, at, wanted)
		               : pread(fd, at, wanted, from + (int64_t)start->size);
		if (got < 0 && from < 0)
			pipe_error = errno;
		if (got <= 0)
			return false;
		start->size += (size_t)got;
	}
	return true;
}

/* Reads little at first, since the writer of a pipe may pause. */
static enum guess guess_by_start(int fd, int64_t from, struct kmeta_buffer *start)
{
	enum guess guess = GUESS_NEEDS_MORE;
	bool has_more = true;

	for (size_t size = 1; guess == GUESS_NEEDS_MORE && has_more && size <= GUESS_MOST;
	     size *= 2) {
		has_more = read_start_up_to(fd, from, start, size);
		guess = guess_by_bytes(kmeta_buffer_bytes(start));
	}
	return guess == GUESS_NEEDS_MORE ? GUESS_NEITHER : guess;
}

static enum guess peek_into_file(int fd)
{
	struct kmeta_buffer start = { 0 };
	const enum guess guess = guess_by_start(fd, lseek(fd, 0, SEEK_CUR), &start);

	kmeta_buffer_release(&start);
	return guess;
}

/* ---- pipes ---- */

#ifndef __wasi__

/* Bytes cannot be put back into a pipe. So a new one takes its place, and a thread fills that. */
struct relay {
	int from, to;
	struct kmeta_buffer bytes;
};

static bool relay_bytes(struct relay *r)
{
	for (size_t done = 0; done < r->bytes.size;) {
		const ssize_t n = write(r->to, r->bytes.at + done, r->bytes.size - done);

		if (n < 0)
			return false;
		done += (size_t)n;
	}
	return true;
}

static void relay_free(struct relay *r)
{
	close(r->from);
	close(r->to);
	kmeta_buffer_release(&r->bytes);
	free(r);
}

static void *relay_rest(void *context)
{
	struct relay *r = context;
	ssize_t got = 0;

	while (relay_bytes(r) && (got = port_read(r->from, r->bytes.at, RELAY_PIECE)) > 0)
		r->bytes.size = (size_t)got;
	if (got < 0)
		pipe_error = errno;
	relay_free(r);
	return NULL;
}

/* The thread gets no signals, so nothing interrupts its calls. Returns 0, or an errno. */
static int start_relay(struct relay *r, int fd)
{
	struct thread thread;
	int ends[2];

	r->from = fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	if (r->from < 0 || !buffer_room(&r->bytes, RELAY_PIECE) || port_pipe(ends, 0) < 0)
		return errno;
	r->to = ends[1];
	dup2(ends[0], fd);
	close(ends[0]);
	if (!thread_start(&thread, relay_rest, r))
		return EAGAIN;
	pthread_detach(thread.id);
	return 0;
}

static enum kmeta_status peek_into_pipe(int fd, enum guess *guess, struct kmeta_finding *why)
{
	struct relay *r;
	int error;

	/* A log begins with a zero, and should not pay for a second copy. */
	if (port_peek(fd) == 0)
		return KMETA_OK;
	r = calloc(1, sizeof(*r));
	if (!r)
		return finding_memory(why);
	r->to = -1;
	*guess = guess_by_start(fd, -1, &r->bytes);
	error = start_relay(r, fd);
	if (!error)
		return KMETA_OK; /* NOLINT(clang-analyzer-unix.Malloc): the thread frees it */
	relay_free(r);
	return finding_system(why, NULL, error, "cannot read");
}

#endif

/* Returns the descriptor that a path stands for, as after <(COMMAND) in a shell; or -1. */
static int descriptor_named(const char *path)
{
	static const char *const folders[] = { "/dev/fd/", "/proc/self/fd/" };
	int64_t number;

	if (!strcmp(path, "-") || !strcmp(path, "/dev/stdin"))
		return STDIN_FILENO;
	for (size_t i = 0; i < sizeof(folders) / sizeof(folders[0]); i++)
		if (!strncmp(path, folders[i], strlen(folders[i])) &&
		    typed_number(bytes_of(path + strlen(folders[i])), &number) && number >= 0 &&
		    number <= INT_MAX)
			return (int)number;
	return -1;
}

enum kmeta_status peek_into(const char *path, enum guess *guess, struct kmeta_finding *why)
{
	const int named = descriptor_named(path);
	struct stat st;
	int fd;

	*guess = GUESS_NEITHER;
	if (logdir_is_named(path) || (named >= 0 ? fstat(named, &st) < 0 : stat(path, &st) < 0))
		return KMETA_OK;
#ifdef __wasi__
	(void)why;
#else
	if (named >= 0 && (S_ISFIFO(st.st_mode) || S_ISSOCK(st.st_mode)))
		return peek_into_pipe(named, guess, why);
#endif
	if (!S_ISREG(st.st_mode))
		return KMETA_OK;
	fd = named >= 0 ? named : open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd >= 0)
		*guess = peek_into_file(fd);
	if (fd != named)
		close(fd);
	return KMETA_OK;
}

enum kmeta_status peek_check_pipes(struct kmeta_finding *why)
{
	return pipe_error ? finding_system(why, nullptr, pipe_error, "cannot read the pipe")
	                  : KMETA_OK;
}

bool peek_is_dump(const char *path)
{
	uint8_t start[4096];
	const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	const ssize_t size = fd < 0 ? 0 : pread(fd, start, sizeof(start), 0);
	const struct kmeta_bytes bytes = { start, size > 0 ? (size_t)size : 0 };

	close_if_open(fd);
	return bytes.size && foreign_is_text(bytes) && text_has_items(bytes);
}
