/* SPDX-License-Identifier: Apache-2.0 */
/* archives.c: unpacks the archives and converts the texts that the command line names, each once. */
#include "archives.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "core/base/buffer.h"
#include "core/base/path.h"
#include "diagnose/node/unpack.h"
#include "peek.h"
#include "pipes.h"
#include "scratch.h"
#include "texts.h"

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
	static const char doing[] = "cannot create a temporary directory";
	struct kmeta_buffer path = { 0 };

	c->out.temporary = scratch_directory();
	if (!c->out.temporary)
		return spool_fault(why, NULL, errno, doing);
	buffer_format(&path, "%s/%zu", c->out.temporary, c->places++);
	for (const char *up = name; (up = strstr(up, "../")); up++)
		buffer_text(&path, "/0");
	buffer_format(&path, PATH_UNPACKED "%s%c", name, '\0');
	*directory = path.at;
	if (path.failed)
		return finding_memory(why);
	return make_directories_below(path.at, strlen(c->out.temporary))
	               ? KMETA_OK
	               : spool_fault(why, NULL, errno, doing);
}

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

#ifdef KMETA_WITH_ARCHIVE

/* Returns the number of operands that lead into the archive, and sets their paths inside it. */
static size_t list_named_members(struct common *c, const char *archive, const char **paths)
{
	const size_t size = strlen(archive);
	size_t count = 0;

	for (size_t i = 0; i < c->typed_count; i++) {
		char *path =
			common_allocated(c, strndup(c->typed[i], input_path_size(c->typed[i])));

		if (path_lies_in(path, archive))
			paths[count++] = common_text(c, path + size);
		free(path);
	}
	return count;
}

static enum kmeta_status unpack_to(struct common *c, const char *name, struct unpacked *place,
                                   struct kmeta_finding *why)
{
	const char **named = common_allocated(c, calloc(c->typed_count + 1, sizeof(*named)));
	struct unpack unpack = { .archive = name,
		                 .directory = place->path,
		                 .limits = UNPACK_LIMITS,
		                 .named = named,
		                 .named_count = list_named_members(c, path_for_people(name), named),
		                 .is_volume = common_has_flag(c, "before-start"),
		                 .progress = common_progress,
		                 .context = c };
	const enum kmeta_status status = unpack_archive(&unpack, why);

	free(named);
	progress_hide(&c->progress);
	if (status == KMETA_OK && unpack.left_out.code != KMETA_SOUND)
		common_note(c, "%s: %s", name, unpack.left_out.message);
	place->has_files = unpack.has_files;
	place->lone_metadata = unpack.lone_metadata;
	return status;
}

#endif

/* END: it is no archive after all, or this build reads none. The reader of the file then says what it is. */
static enum kmeta_status add_place(struct archives *archives, struct common *c, const char *name,
                                   enum guess guess, struct kmeta_finding *why)
{
	struct unpacked place = { 0 };
	enum kmeta_status status = KMETA_END;

	if (common_is_following(c))
		common_usage(c, "--follow requires a live log, but %s is %s", name,
		             guess == GUESS_TEXT ? "a text dump" : "an archive");
	if (!ARRAY_RESERVE(archives->at, archives->capacity, archives->count + 1))
		return finding_memory(why);
	if (guess == GUESS_TEXT &&
	    (status = archives_new_place(c, path_for_people(name), &place.path, why)) == KMETA_OK)
		status = texts_convert(c, name, place.path, &place.text, why);
	place.is_copy = guess == GUESS_NEITHER;
	if (place.is_copy && (status = archives_new_place(c, name, &place.path, why)) == KMETA_OK)
		status = pipes_copy(name, place.path, why);
#ifdef KMETA_WITH_ARCHIVE
	if (guess == GUESS_ARCHIVE &&
	    (status = archives_new_place(c, path_for_people(name), &place.path, why)) == KMETA_OK)
		status = unpack_to(c, name, &place, why);
#endif
	why->file = NULL;
	if (status == KMETA_OK)
		archives->at[archives->count++] = place;
	else
		free(place.path);
	return status;
}

/* The text of one file stands for that file, and a lone metadata directory for that directory. */
static enum kmeta_status find_in_place(const struct unpacked *place, const char *rest,
                                       struct unpacked *now, struct kmeta_finding *why)
{
	const char *only = place->text.files == 1 ? place->text.last_file : place->lone_metadata;

	*now = *place;
	now->path = only && !rest[strspn(rest, "/")] ? string_format("%s/%s", place->path, only)
	                                             : string_format("%s%s", place->path, rest);
	return now->path ? KMETA_OK : finding_memory(why);
}

/* Opens the first archive or text in the path. */
static enum kmeta_status open_outer(struct archives *archives, struct common *c, const char *path,
                                    struct unpacked *now, struct kmeta_finding *why)
{
	char *name = outer_file_of(path);
	enum kmeta_status status = KMETA_OK;
	enum guess guess;
	size_t n = 0;

	if (!name)
		return finding_memory(why);
	while (n < archives->count &&
	       strcmp(path_for_people(archives->at[n].path), path_for_people(name)) != 0)
		n++;
	if (n == archives->count && (status = peek_into(name, &guess, why)) == KMETA_OK)
		status = guess == GUESS_NEITHER && !pipes_need_copy(c, name)
		                 ? KMETA_END
		                 : add_place(archives, c, name, guess, why);
	if (status == KMETA_OK)
		status = find_in_place(&archives->at[n], path + strlen(name), now, why);
	free(name);
	return status;
}

/* A member is opened as it would be after unpacking. Each level takes a part of the path, so this ends. */
enum kmeta_status archives_open(struct archives *archives, struct common *c, const char *path,
                                struct unpacked *now, struct kmeta_finding *why)
{
	enum kmeta_status status = open_outer(archives, c, path, now, why);
	struct unpacked inner = { 0 };

	if (!now->path || now->text.files || now->is_copy || path_is_directory(now->path))
		return status;
	status = archives_open(archives, c, now->path, &inner, why);
	if (status == KMETA_END)
		return KMETA_OK;
	free(now->path);
	*now = inner;
	return status;
}

void archives_release(struct archives *archives)
{
	for (size_t i = 0; i < archives->count; i++)
		free(archives->at[i].path);
	free(archives->at);
}
