/* SPDX-License-Identifier: Apache-2.0 */
/* folders.c: lists the folders of partitions, and reads their small files. */
#include "node/folders.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/finding.h"
#include "base/search.h"
#include "log/logdir.h"
#include "node/small_files.h"

/* ---- names ---- */

bool info_take_name(struct info_name *parts, const char *name)
{
	static const enum kmeta_stray suffixes[] = { [FOLDER_PLAIN] = KMETA_STRAY_NONE,
		                                     [FOLDER_DELETE] = KMETA_STRAY_DELETED,
		                                     [FOLDER_FUTURE] = KMETA_STRAY_FUTURE,
		                                     [FOLDER_STRAY] = KMETA_STRAY_MARKED };
	struct partition_name parsed;

	if (!logdir_partition_name(name, &parsed))
		return false;
	*parts = (struct info_name){ parsed.topic, parsed.partition, suffixes[parsed.ending] };
	return true;
}

bool folder_is_of_metadata(const struct info_name *parts)
{
	return bytes_are(parts->topic, "__cluster_metadata") ||
	       bytes_are(parts->topic, "@metadata");
}

/* ---- small files ---- */

struct listing {
	struct folders *folders;
	int directory;
	struct kmeta_buffer content; /* of the current file; one for all, since there are many */
};

/* A short read ends a regular file, which saves a call. Returns 0 or the errno. */
static int read_content(struct kmeta_buffer *content, int fd)
{
	enum { CHUNK = 4096, LIMIT = 64 << 20 };

	for (size_t room = CHUNK; content->size < LIMIT; room *= 2) {
		char *at = buffer_room(content, room);
		const ssize_t n = at ? read(fd, at, room) : -1;

		if (n < 0)
			return at ? errno : ENOMEM;
		content->size += (size_t)n;
		if ((size_t)n < room)
			return 0;
	}
	return EFBIG;
}

/* False: there is no such file, or it cannot be read, which the folder then says. */
static bool read_member(struct listing *l, struct folder *folder, const char *name,
                        struct side_text *text)
{
	char path[NAME_MAX + sizeof("/" EPOCHS_FILE)];
	int fd, error;

	snprintf(path, sizeof(path), "%s/%s", folder->name, name);
	fd = openat(l->directory, path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	l->content.size = 0;
	error = fd < 0 ? errno : read_content(&l->content, fd);
	if (fd >= 0)
		close(fd);
	if (error && error != ENOENT)
		folder->error = error;
	*text = (struct side_text){ .at = l->content.at, .size = l->content.size };
	return !error;
}

static struct kmeta_bytes copy_small_file(struct listing *l)
{
	void *copy =
		l->folders->keeps_files ? pool_get(&l->folders->names, l->content.size + 1) : NULL;

	l->content.failed |= l->folders->keeps_files && !copy;
	if (!copy || !l->content.at)
		return (struct kmeta_bytes){ copy, 0 };
	return (struct kmeta_bytes){ memcpy(copy, l->content.at, l->content.size),
		                     l->content.size };
}

static void read_small_files(struct listing *l, struct folder *folder)
{
	struct side_text text;

	if (read_member(l, folder, TOPIC_ID_FILE, &text)) {
		folder->id_fault = topic_id_parse(&text, folder->topic_id);
		folder->has_id = !folder->id_fault;
		folder->id_file = copy_small_file(l);
	}
	if (read_member(l, folder, EPOCHS_FILE, &text)) {
		folder->epochs_fault = epochs_file_parse(&text, &folder->listed_epoch);
		folder->epochs_file = copy_small_file(l);
	}
	if (folder->epochs_fault)
		folder->listed_epoch = -1;
}

/* ---- the list ---- */

static bool add_folder(struct listing *l, const char *name, const struct stat *st)
{
	struct folders *f = l->folders;
	struct folder *at = array_room(f->at, &f->capacity, f->count + 1, sizeof(*at));
	const size_t size = strlen(name) + 1;
	char *copy = at ? pool_get(&f->names, size) : NULL;

	f->at = at ? at : f->at;
	if (!copy)
		return false;
	at += f->count++;
	*at = (struct folder){ .name = memcpy(copy, name, size),
		               .listed_epoch = -1,
		               .user = st->st_uid,
		               .group = st->st_gid,
		               .mode = st->st_mode,
		               .end = { -1, 0, -1, -1, -1 } };
	info_take_name(&at->parts, at->name);
	read_small_files(l, at);
	return !l->content.failed;
}

/* Kafka's LogManager looks only at folders. False: out of memory. */
static bool take_folder_entry(struct listing *l, const char *name)
{
	struct folders *f = l->folders;
	struct info_name parts;
	struct stat st;

	if (!strcmp(name, ".") || !strcmp(name, "..") || !strcmp(name, "remote-log-index-cache") ||
	    fstatat(l->directory, name, &st, 0) < 0 || !S_ISDIR(st.st_mode))
		return true;
	if (!info_take_name(&parts, name))
		buffer_add(&f->foreign, name, strlen(name) + 1);
	else if (!folder_is_of_metadata(&parts))
		return add_folder(l, name, &st);
	return !f->foreign.failed;
}

static int order_of_partitions(const struct info_name *parts, struct kmeta_bytes topic,
                               int32_t partition)
{
	const int order = kmeta_bytes_compare(parts->topic, topic);

	return order ? order : order_by(parts->partition, partition, 0);
}

static int by_partition_and_name(const void *a, const void *b)
{
	const struct folder *x = a, *y = b;
	const int order = order_of_partitions(&x->parts, y->parts.topic, y->parts.partition);

	return order ? order : strcmp(x->name, y->name);
}

enum kmeta_status folders_read(struct folders *f, const char *path, struct kmeta_finding *why)
{
	DIR *stream = opendir(path);
	struct listing l = { .folders = f, .directory = stream ? dirfd(stream) : -1 };
	const struct dirent *entry;
	bool room = true;

	if (!stream)
		return finding_system(why, path, errno, "cannot open");
	while (room && (entry = readdir(stream)) != NULL)
		room = take_folder_entry(&l, entry->d_name);
	closedir(stream);
	kmeta_buffer_release(&l.content);
	if (f->count)
		qsort(f->at, f->count, sizeof(*f->at), by_partition_and_name);
	return room ? KMETA_OK : finding_memory(why);
}

size_t folders_find(const struct folders *f, struct kmeta_bytes topic, int32_t partition)
{
	size_t low = 0, high = f->count;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (order_of_partitions(&f->at[middle].parts, topic, partition) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

bool folders_have(const struct folders *f, struct kmeta_bytes topic, int32_t partition)
{
	const size_t at = folders_find(f, topic, partition);

	return at < f->count && !order_of_partitions(&f->at[at].parts, topic, partition);
}

int folder_order(const struct folder *a, const struct folder *b)
{
	return order_by(a->end.epoch, b->end.epoch, order_by(a->end.offset, b->end.offset, 0));
}

void folders_release(struct folders *f)
{
	free(f->at);
	pool_release(&f->names);
	kmeta_buffer_release(&f->foreign);
	*f = (struct folders){ 0 };
}
