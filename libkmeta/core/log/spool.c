/* SPDX-License-Identifier: Apache-2.0 */
/* spool.c: copies the content of a pipe or a compressed file to a temporary file. */
#include "core/log/spool.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/base/port.h"
#include "core/log/foreign.h"
#include "core/log/stream.h"

enum { SPOOL_CHUNK = 1 << 20, OPEN_DIRECTORIES = 32 };

const char *spool_directory(void)
{
	const char *directory = getenv("TMPDIR");

	return directory && *directory ? directory : "/tmp";
}

enum kmeta_status spool_fault(struct kmeta_finding *why, const char *file, int error,
                              const char *doing)
{
	if (error == ENOMEM)
		return finding_memory(why);
	finding_refuse(why, KMETA_CANNOT_READ, file,
	               "%s in %.120s: %s; set TMPDIR to another directory", doing,
	               spool_directory(), strerror(error));
	why->system_error = error;
	return KMETA_FAILED;
}

bool spool_template(char path[PATH_MAX])
{
	if (snprintf(path, PATH_MAX, "%s/kmeta-XXXXXX", spool_directory()) < PATH_MAX)
		return true;
	errno = ENAMETOOLONG;
	return false;
}

/* Not tmpfile(), which ignores TMPDIR. */
int spool_new_file(void)
{
	char path[PATH_MAX];
	int fd;

	if (!spool_template(path))
		return -1;
	fd = mkostemp(path, O_CLOEXEC);
	if (fd >= 0)
		unlink(path);
	return fd;
}

static int remove_spooled(const char *path, const struct stat *st, int kind, struct FTW *place)
{
	(void)st, (void)kind, (void)place;
	(void)remove(path);
	return 0;
}

void spool_remove(const char *directory)
{
	nftw(directory, remove_spooled, OPEN_DIRECTORIES, FTW_DEPTH | FTW_PHYS);
}

bool spool_write(int fd, const void *data, size_t size, int64_t at)
{
	const uint8_t *from = data;

	while (size) {
		const ssize_t n = pwrite(fd, from, size, at);

		if (n < 0 && errno != EINTR)
			return false;
		from += n > 0 ? n : 0;
		at += n > 0 ? n : 0;
		size -= n > 0 ? (size_t)n : 0;
	}
	return true;
}

static enum kmeta_status spool_content(struct spool *spool, struct stream *stream,
                                       struct kmeta_finding *why)
{
	size_t have;

	spool->fd = spool_new_file();
	if (spool->fd < 0)
		return spool_fault(why, stream->name, errno, "cannot create a temporary file");
	while ((have = stream_need(stream, SPOOL_CHUNK)) > 0) {
		if (!spool_write(spool->fd, stream_at(stream), have, stream->position))
			return spool_fault(why, stream->name, errno,
			                   "cannot write a temporary file");
		stream_skip(stream, (int64_t)have);
	}
	if (stream_failure(stream))
		spool->cut = *stream_failure(stream);
	return KMETA_OK;
}

/* The copy of a pipe is judged as a file is. */
static enum kmeta_status check_copy(const char *copy, const char *name, struct kmeta_finding *why)
{
	struct stream stream;
	enum kmeta_status status = stream_open(&stream, copy, name, false, why);

	if (status != KMETA_OK)
		return status;
	status = foreign_check(&stream, false, why);
	stream_close(&stream);
	return status;
}

enum kmeta_status spool_open(struct spool *spool, const char *name, bool member,
                             struct kmeta_finding *why)
{
	const bool is_input = !strcmp(name, "-");
	enum kmeta_status status = KMETA_OK;
	struct stream stream;
	char copy[40];
	bool is_checked;

	*spool = (struct spool){ .fd = -1, .cut.code = KMETA_SOUND };
	if (stream_open(&stream, name, name, member, why) != KMETA_OK)
		return KMETA_FAILED;
	is_checked = member || stream.regular || !stream_need(&stream, 1);
	if (!member && is_checked)
		status = foreign_check(&stream, false, why);
	if (status == KMETA_OK && (is_input || !stream.seekable))
		status = spool_content(spool, &stream, why);
	stream_close(&stream);
	if (status != KMETA_OK)
		return status;
	snprintf(copy, sizeof(copy), PORT_DESCRIPTOR_PATH, spool->fd);
	spool->path = strdup(spool->fd < 0 ? name : copy);
	if (!spool->path)
		return finding_memory(why);
	return is_checked ? KMETA_OK : check_copy(spool->path, name, why);
}

enum kmeta_status spool_replace(struct stream *stream, struct kmeta_finding *why)
{
	struct spool spool = { .fd = -1, .cut.code = KMETA_SOUND };
	enum kmeta_status status = spool_content(&spool, stream, why);
	struct stream copied;
	char copy[40];

	snprintf(copy, sizeof(copy), PORT_DESCRIPTOR_PATH, spool.fd);
	if (status == KMETA_OK && spool.cut.code != KMETA_SOUND) {
		*why = spool.cut;
		status = KMETA_FAILED;
	}
	if (status == KMETA_OK)
		status = stream_open(&copied, copy, stream->name, false, why);
	if (status == KMETA_OK) {
		stream_close(stream);
		*stream = copied;
	}
	spool_close(&spool);
	return status;
}

void spool_close(struct spool *spool)
{
	close_if_open(spool->fd);
	free(spool->path);
}

bool spool_mark(const char *path, const char *mark, const void *data, size_t size)
{
	char entry[SPOOL_PATH_SIZE];
	bool is_written;
	int fd;

	snprintf(entry, sizeof(entry), "%.*s%s", (int)(port_basename(path) - path), path, mark);
	fd = open(entry, O_WRONLY | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR);
	is_written = fd >= 0 && spool_write(fd, data, size, lseek(fd, 0, SEEK_END));
	return fd >= 0 && close(fd) == 0 && is_written;
}

bool spool_find_mark(char entry[SPOOL_PATH_SIZE], const char *path, const char *mark)
{
	char *real = realpath(path, NULL);
	bool has = false;

	for (const char *end = real; !has && end && (end = strchr(end + 1, '/'));) {
		snprintf(entry, SPOOL_PATH_SIZE, "%.*s/%s", (int)(end - real), real, mark);
		has = access(entry, F_OK) == 0;
	}
	free(real);
	return has;
}

bool spool_has_mark(const char *path, const char *mark)
{
	char entry[SPOOL_PATH_SIZE];

	return spool_find_mark(entry, path, mark);
}

struct text_facts spool_text_facts(const char *path)
{
	struct text_facts facts = { 0 };
	char entry[SPOOL_PATH_SIZE];
	int fd;

	if (path_for_people(path) == path || !spool_find_mark(entry, path, SPOOL_TEXT) ||
	    (fd = open(entry, O_RDONLY | O_CLOEXEC)) < 0)
		return facts;
	if (read(fd, &facts, sizeof(facts)) != sizeof(facts))
		facts = (struct text_facts){ 0 };
	close(fd);
	return facts;
}
