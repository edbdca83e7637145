/* SPDX-License-Identifier: Apache-2.0 */
/*
 * reader.c: a copy in the scratch directory of another command, which reads it; see common/hosts.c.
 * Standard output is a pipe to that command.
 */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/base/path.h"
#include "fetch.h"
#include "live/net/quorum.h"

enum { READER_SLACK = 64 << 20 };

void reader_begin(struct fetch *f)
{
	f->reader.is_waiting = true;
	f->reader.is_quiet = f->common.quiet;
	f->common.quiet = true;
	f->reader.is_guard = getenv(HOST_FOR_GUARD);
	f->follow |= f->reader.is_guard;
	f->latest |= f->reader.is_guard;
	f->reader.scratch = strndup(f->out, (size_t)(strstr(f->out, PATH_UNPACKED) - f->out));
	f->common.out.temporary = f->reader.scratch;
	/* A poll ends when the other end closes, however the reader has ended. */
	f->stop = STDOUT_FILENO;
}

enum kmeta_status reader_ask_again(struct kmeta_finding *why)
{
	return write(STDOUT_FILENO, &(char){ HOST_ASK_AGAIN }, 1) == 1 ? KMETA_OK
	                                                               : finding_stopped(why);
}

void reader_note_leader(struct fetch *f)
{
	if (f->reader.is_guard && !f->reader.has_leader && f->quorum &&
	    quorum_has_met_leader(f->quorum))
		f->reader.has_leader = write(STDOUT_FILENO, &(char){ HOST_HAS_LEADER }, 1) == 1;
}

static void tell_who_answers(const struct endpoints *endpoints)
{
	bool is_first = true;

	FOR_EACH_IN (const struct endpoint, at, endpoints)
		if (at->answers) {
			dprintf(STDOUT_FILENO, "%s%s",
			        is_first ? "controllers that answer: " : ", ", at->text);
			is_first = false;
		}
	dprintf(STDOUT_FILENO, "%s; ", is_first ? "no controller answers" : "");
}

void reader_tell_failure(struct fetch *f, const struct kmeta_finding *why)
{
	reader_note_leader(f);
	if (f->quorum && !f->reader.has_leader && why->code == KMETA_CANNOT_CONNECT)
		tell_who_answers(quorum_endpoints(f->quorum));
	dprintf(STDOUT_FILENO, "%s%s%s", why->file ? path_for_people(why->file) : "",
	        why->file ? ": " : "", why->message);
}

enum kmeta_status reader_wake(struct fetch *f, struct kmeta_finding *why)
{
	const int64_t committed = kmeta_quorum_about(f->quorum).high_watermark;

	/* A new leader serves its snapshot before it knows what was committed since. */
	if (f->reader.is_guard && (committed < 0 || committed > f->copy.offset))
		return KMETA_OK;
	if (copy_flush(&f->copy, why) != KMETA_OK)
		return KMETA_FAILED;
	f->reader.is_waiting = false;
	/* The reader has yet to read all that is there now. */
	f->retain_bytes = 2 * f->copy.bytes + READER_SLACK;
	f->checkpoints = f->over_gap = true;
	f->common.quiet = f->reader.is_quiet;
	progress_hide(&f->common.progress);
	f->common.progress.wanted = false;
	/* The reader may draw on the terminal, so it passes on what is said from now on. */
	if (dup2(STDOUT_FILENO, STDERR_FILENO) < 0 ||
	    write(STDOUT_FILENO, &(char){ HOST_CAUGHT_UP }, 1) < 0)
		return finding_stopped(why);
	return retain_size(f, why);
}
