/* SPDX-License-Identifier: Apache-2.0 */
/* spawn.h: no process starts. */
#ifndef PAGE_SPAWN_H
#define PAGE_SPAWN_H

#include "lacking.h"

typedef int posix_spawn_file_actions_t, posix_spawnattr_t;

enum { POSIX_SPAWN_SETSIGDEF };

#define NO_SPAWN(...) page_answer(ENOSYS, __VA_ARGS__)

#define posix_spawn                      NO_SPAWN
#define posix_spawnp                     NO_SPAWN
#define posix_spawn_file_actions_init    NO_SPAWN
#define posix_spawn_file_actions_adddup2 NO_SPAWN
#define posix_spawn_file_actions_destroy NO_SPAWN
#define posix_spawnattr_init             NO_SPAWN
#define posix_spawnattr_setsigdefault    NO_SPAWN
#define posix_spawnattr_setflags         NO_SPAWN
#define posix_spawnattr_destroy          NO_SPAWN

#endif
