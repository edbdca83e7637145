/* SPDX-License-Identifier: Apache-2.0 */
/* archives.c: unpacks the archives that the command line names, each once. */
#include "archives.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/buffer.h"
#include "base/finding.h"
#include "base/path.h"
#include "node/unpack.h"
#include "peek.h"
#include "scratch.h"

static bool make_directories_below(char *path, size_t existing)
{
	for (char *end = path + existing; *end;) {
		char next;
		bool exists;

		end += 1 + strcspn(end + 1, "/");
		next = *end;
		*end = '\0';
		exists = mkdir(path, S_IRWXU) == 0 || errno == EEXIST;
		*end = next;
		if (!exists)
			return false;
	}
	return true;
}

/* SCRATCH/NUMBER/.kmeta-unpacked/NAME, with a further level for each ".." that the name may go up. */
enum kmeta_status archives_new_place(struct common *c, const char *name, char **directory,
                                     struct kmeta_finding *why)
{
	static const char doing[] = "cannot make a directory in TMPDIR for its files";
	struct kmeta_buffer path = { 0 };

	c->out.temporary = scratch_directory();
	if (!c->out.temporary)
		return finding_system(why, NULL, errno, doing);
	buffer_format(&path, "%s/%zu", c->out.temporary, c->places++);
	for (const char *up = name; (up = strstr(up, "../")); up++)
		buffer_text(&path, "/0");
	buffer_format(&path, PATH_UNPACKED "%s%c", name, '\0');
	*directory = path.at;
	if (path.failed)
		return finding_memory(why);
	return make_directories_below(path.at, strlen(c->out.temporary))
	               ? KMETA_OK
	               : finding_system(why, NULL, errno, doing);
}

#ifdef KMETA_WITH_ARCHIVE

/* Returns the start of a path up to the first thing that is no directory. The caller frees it. */
static char *outer_file_of(const char *path)
{
	char *outer = strdup(path);

	for (char *slash = outer ? strchr(outer + 1, '/') : NULL; slash;
	     slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		if (!path_is_directory(outer))
			break;
		*slash = '/';
	}
	return outer;
}

static enum kmeta_status add_archive(struct archives *archives, struct common *c, const char *name,
                                     struct kmeta_finding *why)
{
	struct unpack unpack = {
		.archive = name, .limits = UNPACK_LIMITS, .progress = common_progress, .context = c
	};
	struct unpacked *at =
		array_room(archives->at, &archives->capacity, archives->count + 1, sizeof(*at));
	char *directory = NULL;
	enum kmeta_status status;

	if (!at)
		return finding_memory(why);
	archives->at = at;
	status = archives_new_place(c, name, &directory, why);
	unpack.directory = directory;
	if (status == KMETA_OK)
		status = unpack_archive(&unpack, why);
	progress_hide(&c->progress);
	why->file = NULL;
	if (status != KMETA_OK) {
		free(directory);
		return status;
	}
	if (unpack.left_out.code != KMETA_SOUND)
		common_note(c, "%s: %s", name, unpack.left_out.message);
	at[archives->count++] = (struct unpacked){ directory, unpack.has_files };
	return KMETA_OK;
}

enum kmeta_status archives_open(struct archives *archives, struct common *c, const char *path,
                                struct unpacked *now, struct kmeta_finding *why)
{
	char *name = outer_file_of(path), *inner;
	enum kmeta_status status = KMETA_OK;
	size_t n = 0;

	if (!name)
		return finding_memory(why);
	while (n < archives->count && strcmp(path_for_people(archives->at[n].path), name) != 0)
		n++;
	if (n == archives->count && (status = peek_for_archive(name, why)) == KMETA_OK) {
		if (common_is_following(c))
			common_usage(c, "--follow waits for new records, but %s is an archive",
			             name);
		status = add_archive(archives, c, name, why);
	}
	if (status == KMETA_OK &&
	    asprintf(&inner, "%s%s", archives->at[n].path, path + strlen(name)) < 0)
		status = finding_memory(why);
	else if (status == KMETA_OK)
		*now = (struct unpacked){ inner, archives->at[n].has_files };
	free(name);
	return status;
}

#else

/* The reader of the file says that it is an archive. */
enum kmeta_status archives_open(struct archives *archives, struct common *c, const char *path,
                                struct unpacked *now, struct kmeta_finding *why)
{
	(void)archives, (void)c, (void)path, (void)now, (void)why;
	return KMETA_END;
}

#endif

void archives_release(struct archives *archives)
{
	for (size_t i = 0; i < archives->count; i++)
		free(archives->at[i].path);
	free(archives->at);
}
