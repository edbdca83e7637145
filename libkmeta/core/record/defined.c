/* SPDX-License-Identifier: Apache-2.0 */
/* defined.c: holds the definitions that kmeta_schemas_load() has read. */
#include "core/record/defined.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/base/directory.h"
#include "core/base/finding.h"
#include "core/record/schema.h"

enum { DEFINITION_BYTES = 1 << 20 };

struct definitions {
	struct definition **by_type;
	int32_t end;
	struct pool pool;
};

/* They belong to the process, like the built-in tables: kmeta_type_name() has no context. */
static struct definitions loaded_definitions;

const struct definition *defined_type(int32_t type)
{
	return type >= 0 && type < loaded_definitions.end ? loaded_definitions.by_type[type] : NULL;
}

bool defined_any(void)
{
	return loaded_definitions.end;
}

int32_t kmeta_types_end(void)
{
	const int32_t built_in = (int32_t)schema_metadata_count;

	return loaded_definitions.end > built_in ? loaded_definitions.end : built_in;
}

static enum kmeta_status read_definition_file(int directory, const char *name, char *text,
                                              struct kmeta_finding *why)
{
	const int fd = openat(directory, name, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	const ssize_t size = fd < 0 ? -1 : read(fd, text, DEFINITION_BYTES);
	const int error = size < 0 ? errno : EFBIG;

	if (fd >= 0)
		close(fd);
	if (size < 0 || size == DEFINITION_BYTES)
		return finding_system(why, NULL, error, "cannot read");
	text[size] = '\0';
	return KMETA_OK;
}

static enum kmeta_status add_definition(struct definitions *all, char *text,
                                        struct kmeta_finding *why)
{
	struct definition *d = pool_get(&all->pool, sizeof(*d));
	enum kmeta_status status;

	if (!d)
		return finding_memory(why);
	status = definition_read(d, text, false, &all->pool, why);
	if (status != KMETA_OK)
		return status == KMETA_END ? KMETA_OK : status;
	if (all->by_type[d->type])
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "apiKey %d is already defined in another file", d->type);
	all->by_type[d->type] = d;
	if (d->type >= all->end)
		all->end = d->type + 1;
	return KMETA_OK;
}

static enum kmeta_status add_definitions(struct definitions *all, DIR *directory, char *text,
                                         struct kmeta_finding *why)
{
	struct kmeta_finding fault;
	int error;

	for (const struct dirent *file; (file = directory_next(directory, &error));)
		if (fnmatch("*.json", file->d_name, FNM_PERIOD) == 0 &&
		    (read_definition_file(dirfd(directory), file->d_name, text, &fault) !=
		             KMETA_OK ||
		     add_definition(all, text, &fault) != KMETA_OK))
			return finding_set(why, fault.code, "%s: %s", file->d_name, fault.message);
	if (error)
		return finding_system(why, NULL, error, "cannot read directory");
	return all->end
	               ? KMETA_OK
	               : finding_set(
				 why, KMETA_BAD_ARGUMENT,
				 "no *.json here has \"type\": \"metadata\"; kafka-metadata.jar has them in common/metadata");
}

enum kmeta_status kmeta_schemas_load(const char *path, struct kmeta_finding *why)
{
	struct definitions all = { .by_type = calloc(INT16_MAX + 1, sizeof(struct definition *)) };
	char *text = malloc(DEFINITION_BYTES);
	DIR *directory = opendir(path);
	enum kmeta_status status;

	if (!directory)
		status = finding_system(why, path, errno, "cannot open the definitions directory");
	else if (defined_any())
		status = finding_set(why, KMETA_BAD_ARGUMENT, "definitions are already loaded");
	else
		status = all.by_type && text ? add_definitions(&all, directory, text, why)
		                             : finding_memory(why);
	if (status == KMETA_OK) {
		loaded_definitions = all;
	} else {
		why->file = path;
		free(all.by_type);
		pool_release(&all.pool);
	}
	if (directory)
		closedir(directory);
	free(text);
	return status;
}
