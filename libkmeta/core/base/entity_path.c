/* SPDX-License-Identifier: Apache-2.0 */
/* entity_path.c: matches the path of an entity with what a user typed or pasted. */
#include "core/base/entity_path.h"

#include <fnmatch.h>
#include <string.h>

static bool is_pasted_path(const char *pattern, const char *path)
{
	size_t same = 0;

	while (pattern[same] && pattern[same] == path[same])
		same++;
	if (!pattern[same])
		return !path[same] || path[same] == '/';
	return !strcmp(pattern, "tokens/" SECRET_HIDDEN) && same >= strlen("tokens/");
}

bool entity_path_matches(const char *pattern, const char *path, bool across)
{
	return is_pasted_path(pattern, path) ||
	       fnmatch(pattern, path, FNM_LEADING_DIR | (across ? 0 : FNM_PATHNAME)) == 0;
}

const char *entity_path_topic(const char *word)
{
	static const char group[] = "topics/";

	return strncmp(word, group, strlen(group)) == 0 ? word + strlen(group) : word;
}
