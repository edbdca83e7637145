/* SPDX-License-Identifier: Apache-2.0 */
/* place.c: creates a file or directory completely or not at all. */
#include "repair/store/place.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/base/port.h"
#include "core/log/logdir.h"
#include "diagnose/node/identity.h"

/* ---- failures ---- */

static enum kmeta_status place_fault(const struct place *p, struct kmeta_finding *why, int error,
                                     const char *doing)
{
	if (error == ENOMEM)
		return finding_memory(why);
	finding_refuse(why, KMETA_CANNOT_WRITE, p->path, "%s: %s", doing, strerror(error));
	why->system_error = error;
	return KMETA_FAILED;
}

/* ---- signals ---- */

const int place_ending_signals[] = { SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGXCPU, SIGXFSZ, 0 };

void place_remove_made(const struct place *p)
{
	for (size_t i = p->finished ? 0 : p->count; i-- > 0;) {
		if (p->made[i].is_directory)
			rmdir(p->made[i].path);
		else
			unlink(p->made[i].path);
	}
}

void place_block_signals(sigset_t *before)
{
	sigset_t ending;

	sigemptyset(&ending);
	for (const int *number = place_ending_signals; *number; number++)
		sigaddset(&ending, *number);
	pthread_sigmask(SIG_BLOCK, &ending, before);
}

void place_restore_signals(const sigset_t *before)
{
	pthread_sigmask(SIG_SETMASK, before, NULL);
}

/* ---- names ---- */

static bool split_path(struct place *p)
{
	const char *slash;

	p->target = strndup(p->path, path_trim_slashes(bytes_of(p->path)).size);
	if (!p->target)
		return false;
	slash = strrchr(p->target, '/');
	if (!slash)
		p->parent = strdup(".");
	else
		p->parent = strndup(p->target, slash > p->target ? (size_t)(slash - p->target) : 1);
	return p->parent != NULL;
}

enum kmeta_status place_check(struct place *p, struct kmeta_finding *why)
{
	struct stat st;

	if (!p->path)
		return KMETA_OK;
	if (!p->target && !split_path(p))
		return place_fault(p, why, ENOMEM, "");
	if (lstat(p->target, &st) == 0)
		return place_fault(p, why, EEXIST, "refusing to overwrite");
	if (errno != ENOENT)
		return place_fault(p, why, errno, "cannot access");
	if (stat(p->parent, &st) < 0)
		return place_fault(p, why, errno, "the parent directory does not exist");
	if (!S_ISDIR(st.st_mode))
		return place_fault(p, why, ENOTDIR, "the parent directory does not exist");
	if (access(p->parent, W_OK | X_OK) < 0)
		return place_fault(p, why, errno, "cannot write to the directory");
	return KMETA_OK;
}

/*
 * Suggests another place: the next directory above "parent" that is neither a log directory nor
 * inside "directory", which may be NULL.
 */
static void put_outside(struct kmeta_finding *why, const struct place *p, char *parent,
                        const char *directory)
{
	char *slash;

	while (((directory && path_lies_in(parent, directory)) ||
	        identity_has(parent, "meta.properties")) &&
	       (slash = strrchr(parent, '/')) != NULL)
		*slash = '\0';
	finding_append(why, "; try %s/%s", parent, port_basename(p->target));
}

/* Refuses any log directory, since a copy cannot be told from that of a stopped broker. */
enum kmeta_status place_check_outside(const struct place *p, const char *directory,
                                      struct kmeta_finding *why)
{
	char *parent = p->parent ? realpath(p->parent, NULL) : NULL,
	     *outer = realpath(directory, NULL);
	enum kmeta_status status = KMETA_OK;

	if (parent && outer && path_lies_in(parent, outer))
		status = finding_refuse(why, KMETA_CANNOT_WRITE, p->path,
		                        "the output must be outside the input directory %s",
		                        directory);
	else if (parent && identity_has(parent, "meta.properties"))
		status = finding_refuse(
			why, KMETA_CANNOT_WRITE, p->path,
			"the output must be outside any log directory, because an unknown "
			"subdirectory prevents the broker from starting");
	if (status != KMETA_OK)
		put_outside(why, p, parent, outer);
	free(parent);
	free(outer);
	return status;
}

/* ---- creating ---- */

/*
 * Remembers a path to remove after a failure, and takes ownership of it. False: out of memory, and
 * the path is freed.
 */
static bool note_made(struct place *p, char *path, bool is_directory)
{
	if (path &&
	    ARRAY_APPEND(p->made, p->count, p->capacity, (struct place_made){ path, is_directory }))
		return true;
	free(path);
	return false;
}

/* Creates the temporary directory, with a unique name. */
static int make_work(struct place *p)
{
	int error = 0;

	p->work = string_format("%s/.%s.XXXXXX", p->parent, port_basename(p->target));
	if (!p->work)
		return ENOMEM;
	if (!mkdtemp(p->work))
		error = errno;
	else if (!note_made(p, strdup(p->work), true)) {
		rmdir(p->work);
		error = ENOMEM;
	}
	return error;
}

enum kmeta_status place_begin(struct place *p, struct kmeta_finding *why)
{
	int error;

	if (place_check(p, why) != KMETA_OK)
		return KMETA_FAILED;
	error = make_work(p);
	return error ? place_fault(p, why, error, "cannot write to the directory") : KMETA_OK;
}

char *place_inside(const struct place *p, const char *name)
{
	return logdir_join(p->work, name);
}

/* Users who may read the files may also enter the directory. */
static mode_t directory_mode(mode_t mode)
{
	return mode | (mode & 0444) >> 2 | 0700;
}

enum kmeta_status place_make_directory(struct place *p, const char *name, struct kmeta_finding *why)
{
	char *path = place_inside(p, name);
	sigset_t before;
	int error = 0;

	place_block_signals(&before);
	if (!note_made(p, path, true))
		error = ENOMEM;
	else if (mkdir(path, 0700) < 0 || chmod(path, directory_mode(p->mode)) < 0)
		error = errno;
	place_restore_signals(&before);
	return error ? place_fault(p, why, error, "cannot create directory") : KMETA_OK;
}

enum kmeta_status place_make_file(struct place *p, struct place_file *file, const char *name,
                                  struct kmeta_finding *why)
{
	char *path = p->work ? place_inside(p, name) : NULL;
	sigset_t before;
	int error = 0;

	*file = (struct place_file){ .place = p, .fd = -1 };
	if (!p->work)
		return KMETA_OK;
	place_block_signals(&before);
	if (!note_made(p, path, false)) {
		error = ENOMEM;
	} else {
		file->fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
		if (file->fd < 0 || fchmod(file->fd, p->mode) < 0)
			error = errno;
	}
	place_restore_signals(&before);
	return error ? place_fault(p, why, error, "cannot create file") : KMETA_OK;
}

bool place_write(struct place_file *file, const void *data, size_t size)
{
	const char *at = data;

	while (size && file->fd >= 0 && !file->error) {
		const ssize_t n = write(file->fd, at, size);

		if (n >= 0) {
			at += n;
			size -= (size_t)n;
		} else if (errno != EINTR) {
			file->error = errno;
		}
	}
	return !file->error;
}

bool place_drain(void *file, struct kmeta_buffer *bytes)
{
	struct place_file *to = file;
	const size_t size = bytes->size;

	bytes->size = 0;
	if (bytes->failed && !to->error)
		to->error = ENOMEM;
	return place_write(to, bytes->at, size);
}

enum kmeta_status place_close_file(struct place_file *file, struct kmeta_finding *why)
{
	if (file->fd >= 0) {
		if (!file->error && port_sync(file->fd) < 0)
			file->error = errno;
		if (close(file->fd) < 0 && !file->error)
			file->error = errno;
		file->fd = -1;
	}
	return file->error ? place_fault(file->place, why, file->error, "cannot write") : KMETA_OK;
}

enum kmeta_status place_close_after(struct place_file *file, enum kmeta_status status,
                                    struct kmeta_finding *why)
{
	return place_close_file(file, why) == KMETA_OK ? status : KMETA_FAILED;
}

enum kmeta_status place_write_file(struct place *p, const char *name, struct kmeta_bytes content,
                                   struct kmeta_finding *why)
{
	struct place_file file;
	const enum kmeta_status status = place_make_file(p, &file, name, why);

	place_write(&file, content.data, content.size);
	return place_close_after(&file, status, why);
}

/* ---- finishing ---- */

int place_sync_directory(const char *path)
{
	const int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	int error = 0;

	if (fd < 0)
		return errno;
	if (port_sync(fd) < 0 && errno != EINVAL && errno != EROFS)
		error = errno;
	close(fd);
	return error;
}

static int sync_directories(const struct place *p)
{
	int error = 0;

	for (size_t i = p->count; i-- > 0 && !error;)
		if (p->made[i].is_directory)
			error = place_sync_directory(p->made[i].path);
	return error;
}

/* Renames without replacing an existing file. Checks that before if the system cannot. */
static int rename_to_new(const char *from, const char *to)
{
	struct stat st;

	if (port_rename_to_new(from, to) == 0)
		return 0;
	if (errno != ENOTSUP)
		return errno;
	if (lstat(to, &st) == 0)
		return EEXIST;
	return rename(from, to) < 0 ? errno : 0;
}

enum kmeta_status place_finish(struct place *p, const char *member, struct kmeta_finding *why)
{
	char *from = member ? place_inside(p, member) : strdup(p->work);
	sigset_t before;
	int error;

	if (!from)
		return place_fault(p, why, ENOMEM, "");
	error = sync_directories(p);
	if (!error && !member && chmod(p->work, directory_mode(p->mode)) < 0)
		error = errno;
	place_block_signals(&before);
	if (!error)
		error = rename_to_new(from, p->target);
	p->finished = !error && !member;
	place_restore_signals(&before);
	free(from);
	if (!error)
		error = place_sync_directory(p->parent);
	return error ? place_fault(p, why, error, "cannot rename the temporary file") : KMETA_OK;
}

void place_end(struct place *p)
{
	place_remove_made(p);
	for (size_t i = 0; i < p->count; i++)
		free(p->made[i].path);
	free(p->made);
	free(p->work);
	free(p->parent);
	free(p->target);
	p->made = NULL;
	p->work = p->parent = p->target = NULL;
	p->count = p->capacity = 0;
}
