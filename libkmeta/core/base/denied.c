/* SPDX-License-Identifier: Apache-2.0 */
/* denied.c: says which user can read a file. */
#include "core/base/denied.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/finding.h"
#include "core/base/port.h"

#define ADVICE "; run kmeta as the file's owner, "

/* Not getpwuid(), which loads shared libraries that the static program cannot rely on. */
static void name_user(char *name, size_t room, unsigned long user)
{
	FILE *users = fopen("/etc/passwd", "re");
	char line[1024];

	snprintf(name, room, "user %lu", user);
	while (users && fgets(line, sizeof(line), users)) {
		const char *password = strchr(line, ':');
		const char *id = password ? strchr(password + 1, ':') : NULL;

		if (id && strtoul(id + 1, NULL, 10) == user) {
			snprintf(name, room, "%.*s", (int)(password - line), line);
			break;
		}
	}
	if (users)
		(void)fclose(users);
}

/* The obstacle may be a directory above the path. */
static bool stat_nearest(const char *path, struct stat *st)
{
	char above[PATH_MAX];

	snprintf(above, sizeof(above), "%s", path);
	while (stat(above, st) < 0) {
		char *slash = strrchr(above, '/');

		if (!slash)
			return false;
		*slash = '\0';
	}
	return true;
}

void denied_advise(struct kmeta_finding *why, const char *path)
{
	const size_t used = strlen(why->message);
	struct stat st;
	char owner[40];

	if (why->system_error != EACCES || !stat_nearest(path, &st))
		return;
	name_user(owner, sizeof(owner), st.st_uid);
	snprintf(why->message + used, sizeof(why->message) - used, ADVICE "%s%s", owner,
	         st.st_uid != port_user() && st.st_mode & S_IRUSR ? "" : ", after chmod u+rX");
}

enum kmeta_status denied_or_failed(struct kmeta_finding *why, const char *path, const char *doing)
{
	finding_system(why, NULL, errno, doing);
	denied_advise(why, path);
	return KMETA_FAILED;
}

const char *denied_advice(const struct kmeta_finding *finding)
{
	return strstr(finding->message, ADVICE);
}
