/* SPDX-License-Identifier: Apache-2.0 */
/* identity.c: reads the ids of cluster, node and directory. */
#include "diagnose/node/identity.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/directory.h"
#include "core/base/file_names.h"
#include "core/base/path.h"

/* ---- paths ---- */

bool identity_has(const char *directory, const char *name)
{
	char path[PATH_MAX];

	return snprintf(path, sizeof(path), "%s/%s", directory, name) < PATH_MAX &&
	       access(path, F_OK) == 0;
}

bool identity_is_metadata(const char *path)
{
	return bytes_are(path_last_component(path), METADATA_DIRECTORY) ||
	       bytes_are(path_last_component(path), OLD_METADATA_DIRECTORY);
}

char *identity_metadata(const char *directory)
{
	return identity_is_metadata(directory) ? strdup(directory)
	                                       : logdir_join(directory, METADATA_DIRECTORY);
}

/* Cuts the name off where it can, since ".." leads elsewhere after a link. */
bool identity_has_only_metadata(const char *directory)
{
	size_t logs = 0, others = 0;
	int error;

	FOR_EACH_FILE (entry, stream, directory, &error) {
		if (identity_is_metadata(entry->d_name))
			logs++;
		else if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
			others++;
	}
	return logs && !others && !error;
}

char *identity_parent(const char *directory)
{
	const size_t before =
		(size_t)((const char *)path_last_component(directory).data - directory);

	if (!identity_is_metadata(directory))
		return logdir_join(directory, "..");
	return before ? strndup(directory, before > 1 ? before - 1 : 1) : strdup(".");
}

char *identity_beside(const char *directory, const char *name)
{
	char *parent = identity_parent(directory);
	char *path = parent ? logdir_join(parent, name) : NULL;

	free(parent);
	return path;
}

/* ---- meta.properties ---- */

bool identity_read(struct identity *identity, const char *directory)
{
	struct side_text text = { 0 };
	struct kmeta_finding why; /* the check of the file reports it */
	enum kmeta_status status;

	*identity = (struct identity){ .says = { .node = -1 } };
	identity->path = identity_beside(directory, "meta.properties");
	if (!identity->path)
		return false;
	status = side_text_read(&text, identity->path, &why);
	if (status == KMETA_OK) {
		properties_take(&identity->says, &text);
	} else {
		string_replace(&identity->path, NULL);
		identity->is_missing = status == KMETA_END;
	}
	side_text_release(&text);
	return status != KMETA_FAILED || why.code != KMETA_OUT_OF_MEMORY;
}

void identity_release(struct identity *identity)
{
	free(identity->path);
	*identity = (struct identity){ 0 };
}
