/* SPDX-License-Identifier: Apache-2.0 */
/* own_keys.c: reads the user's own keys for actions. */
#include "own_keys.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "core/base/finding.h"
#include "keys.h"
#include "user_files.h"

enum { LINE_LIMIT = 256, FILE_LIMIT = 4096 /* lines */ };

static enum kmeta_status take_key_line(struct own_keys *keys, char *line, int number,
                                       const char *path, bool (*is_action)(const char *name),
                                       struct kmeta_finding *why)
{
	static const char blanks[] = " \t\r\n";
	const char *key = line + strspn(line, blanks), *at = key;
	struct own_key *own = &keys->at[keys->count];
	size_t size;

	if (!*at || *at == '#')
		return KMETA_OK;
	if (keys->count == OWN_KEYS)
		return finding_refuse(why, KMETA_BAD_ARGUMENT, path,
		                      "line %d: too many key bindings (limit: %d)", number,
		                      OWN_KEYS);
	own->key = press_parse(&at);
	if (own->key == PRESS_NONE || (*at && !strchr(blanks, *at)))
		return finding_refuse(why, KMETA_BAD_ARGUMENT, path, "line %d: unknown key '%.*s'",
		                      number, (int)strcspn(key, blanks), key);
	at += strspn(at, blanks);
	size = strcspn(at, blanks);
	line[(size_t)(at - line) + size] = '\0';
	if (size >= OWN_NAME || !is_action(at))
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, path,
			"line %d: unknown action '%.60s'; to list actions, press ':' then Tab in "
			"kmeta browse",
			number, at);
	memcpy(own->name, at, size + 1);
	keys->count++;
	return KMETA_OK;
}

enum kmeta_status own_keys_read(struct own_keys *keys, const char *path,
                                bool (*is_action)(const char *name), struct kmeta_finding *why)
{
	struct stat info;
	FILE *file = user_file_open(path, &info);
	char line[LINE_LIMIT];
	enum kmeta_status status = KMETA_OK;

	if (!file && info.st_mode && !S_ISREG(info.st_mode))
		return finding_refuse(why, KMETA_BAD_ARGUMENT, path, "not a regular file");
	if (!file)
		return finding_refuse(why, KMETA_BAD_ARGUMENT, path, "%s", strerror(errno));
	for (int number = 1;
	     status == KMETA_OK && number <= FILE_LIMIT && fgets(line, sizeof(line), file) != NULL;
	     number++)
		status = take_key_line(keys, line, number, path, is_action, why);
	if (status == KMETA_OK && ferror(file))
		status = finding_refuse(why, KMETA_BAD_ARGUMENT, path, "%s", strerror(errno));
	fclose(file);
	return status;
}

const char *own_keys_find(const struct own_keys *keys, int key)
{
	/* If a key is listed twice, the last line counts. */
	for (size_t i = keys->count; i-- > 0;)
		if (keys->at[i].key == key)
			return keys->at[i].name;
	return NULL;
}
