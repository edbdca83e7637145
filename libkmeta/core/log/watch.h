/* SPDX-License-Identifier: Apache-2.0 */
/* watch.h: waits for a file or a directory to change. */
#ifndef KMETA_LOG_WATCH_H
#define KMETA_LOG_WATCH_H

#include "kmeta/log.h"

struct watch {
	int fd; /* of inotify; -1: not available, watch_wait() sleeps */
};

/* Watches a file, a directory, or both. Either may be NULL. */
void watch_open(struct watch *w, const char *file, const char *directory);
void watch_close(struct watch *w);

/*
 * Returns after a change or when the time is over. Network file systems do not report changes by
 * other hosts, so callers must also check from time to time.
 */
void watch_wait(struct watch *w, int milliseconds);

#endif
