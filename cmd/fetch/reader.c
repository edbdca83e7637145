/* SPDX-License-Identifier: Apache-2.0 */
/*
 * reader.c: a copy in the scratch directory of another command, which reads it; see common/hosts.c.
 * Standard output is a pipe to that command.
 */
#include <unistd.h>

#include "core/base/path.h"
#include "fetch.h"

enum { READER_SLACK = 64 << 20 };

void reader_begin(struct fetch *f)
{
	f->reader.is_waiting = true;
	f->reader.is_quiet = f->common.quiet;
	f->common.quiet = true;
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

enum kmeta_status reader_wake(struct fetch *f, struct kmeta_finding *why)
{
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
