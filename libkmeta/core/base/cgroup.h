/* SPDX-License-Identifier: Apache-2.0 */
/* cgroup.h: reads the CPU and memory limits of a container or service from its Linux cgroups. */
#ifndef KMETA_BASE_CGROUP_H
#define KMETA_BASE_CGROUP_H

#include <stddef.h>
#include <stdint.h>

/*
 * Returns the lowest quota of the process's cgroup and its parents, in processors and rounded up.
 * SIZE_MAX: there is none. The arguments are normally /proc/self/cgroup and /sys/fs/cgroup.
 */
size_t cgroup_cpu_quota(const char *membership, const char *mounts);

/* In bytes. What the kernel can reclaim, such as the page cache, counts as left. */
struct cgroup_memory {
	int64_t limit, left;
};

/*
 * Of the same cgroups, takes those that use more than half of their memory limit, and returns the one
 * with the least left. Zeros: there is none.
 */
struct cgroup_memory cgroup_scarce_memory(const char *membership, const char *mounts);

#endif
