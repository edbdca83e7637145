/* SPDX-License-Identifier: Apache-2.0 */
/*
 * memory_limit.h: in a container that is near its memory limit, makes allocations fail before the
 * kernel kills the largest process, which is Kafka.
 */
#ifndef COMMON_MEMORY_LIMIT_H
#define COMMON_MEMORY_LIMIT_H

#include <stdbool.h>

/* Lowers the soft RLIMIT_DATA if the cgroup's memory is scarce, unless the user has set a limit. */
void memory_limit_begin(const char *command);

/* Lift that limit while another program is started, and set it again. */
void memory_limit_suspend(void);
void memory_limit_resume(void);

/* Returns so many threads, or fewer if their buffers would take too much of that limit. */
unsigned memory_limit_threads(unsigned wanted);

/*
 * Takes a message for the user from any thread, and notes if it says that memory ran out under that
 * limit. Libraries such as SQLite pass on only a text.
 */
void memory_limit_take_message(const char *message);
bool memory_limit_is_reached(void);

/* After such a message, prints the container's limit and what to do, and returns true. exit() does so too. */
bool memory_limit_explain(void);

#endif
