/* SPDX-License-Identifier: Apache-2.0 */
/* cpu_quota.h: reads the CPU limit of a container or service from its Linux cgroups. */
#ifndef KMETA_BASE_CPU_QUOTA_H
#define KMETA_BASE_CPU_QUOTA_H

#include <stddef.h>

/*
 * Returns the lowest quota of the process's cgroup and its parents, in processors and rounded up.
 * SIZE_MAX: there is none. The arguments are normally /proc/self/cgroup and /sys/fs/cgroup.
 */
size_t cpu_quota(const char *membership, const char *mounts);

#endif
