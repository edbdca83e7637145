/* SPDX-License-Identifier: Apache-2.0 */
/* wait.h: there is no process to wait for. */
#ifndef PAGE_SYS_WAIT_H
#define PAGE_SYS_WAIT_H

#include "lacking.h"

#define waitpid(...)        page_fail(ECHILD, __VA_ARGS__)
#define WIFEXITED(status)   0
#define WEXITSTATUS(status) (status)

#endif
