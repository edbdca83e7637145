/* SPDX-License-Identifier: Apache-2.0 */
/* signals.h: lets signals end the process, also as the first process of a container. */
#ifndef COMMON_SIGNALS_H
#define COMMON_SIGNALS_H

/* Ends the process by a signal, or with the status that a shell gives for it. Safe in a handler. */
void signals_end_process(int number);

/* Linux drops the signals for which PID 1 has no handler, so this gives it one. */
void signals_catch_as_first_process(void);

#endif
