/* SPDX-License-Identifier: Apache-2.0 */
/* cpu_quota.c: reads the CPU limit of a container or service from its Linux cgroups. */
#include "core/base/cpu_quota.h"

#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { LIMIT_ROOM = 64, MEMBERSHIP_ROOM = 8192 };

/* The text of a file that cannot be read is empty. */
static void read_cgroup_file(char *text, size_t room, const char *start, const char *rest)
{
	char path[PATH_MAX];
	const int fd = snprintf(path, sizeof(path), "%s%s", start, rest) < PATH_MAX
	                       ? open(path, O_RDONLY | O_CLOEXEC)
	                       : -1;
	const ssize_t size = fd < 0 ? 0 : read(fd, text, room - 1);

	text[size > 0 ? size : 0] = '\0';
	if (fd >= 0)
		close(fd);
}

/* Version 2 has "QUOTA PERIOD" in one file. No limit is "max" there, and -1 in version 1. */
static size_t quota_of_cgroup(const char *directory, bool is_version_2)
{
	char text[LIMIT_ROOM], *rest;
	long long quota, period;

	read_cgroup_file(text, sizeof(text), directory,
	                 is_version_2 ? "/cpu.max" : "/cpu.cfs_quota_us");
	quota = strtoll(text, &rest, 10);
	if (quota <= 0)
		return SIZE_MAX;
	if (!is_version_2)
		read_cgroup_file(text, sizeof(text), directory, "/cpu.cfs_period_us");
	period = strtoll(is_version_2 ? rest : text, NULL, 10);
	return period > 0 ? (size_t)((quota - 1) / period + 1) : SIZE_MAX;
}

/* A container may know its path on the host, but have its own cgroup at the top of the mount. */
static size_t lowest_quota_above(const char *mounts, const char *group, bool is_version_2)
{
	char directory[PATH_MAX];
	const int size = snprintf(directory, sizeof(directory), "%s%s%s/", mounts,
	                          is_version_2 ? "" : "/cpu", group);
	size_t lowest = SIZE_MAX;

	for (char *slash; size < PATH_MAX && (slash = strrchr(directory + strlen(mounts), '/'));) {
		size_t quota;

		*slash = '\0';
		quota = quota_of_cgroup(directory, is_version_2);
		lowest = quota < lowest ? quota : lowest;
	}
	return lowest;
}

static bool lists_cpu_controller(char *controllers)
{
	for (const char *name; (name = strsep(&controllers, ","));)
		if (strcmp(name, "cpu") == 0)
			return true;
	return false;
}

/* Each line is ID:CONTROLLERS:PATH, without controllers for version 2. */
size_t cpu_quota(const char *membership, const char *mounts)
{
	char text[MEMBERSHIP_ROOM], *lines = text;
	const char *unified = NULL;

	read_cgroup_file(text, sizeof(text), membership, "");
	for (char *line; (line = strsep(&lines, "\n"));) {
		char *controllers;

		strsep(&line, ":");
		controllers = strsep(&line, ":");
		if (line && !*controllers)
			unified = line;
		else if (line && lists_cpu_controller(controllers))
			return lowest_quota_above(mounts, line, false);
	}
	return unified ? lowest_quota_above(mounts, unified, true) : SIZE_MAX;
}
