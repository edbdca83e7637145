/* SPDX-License-Identifier: Apache-2.0 */
/* folder_files.h: feeds a folder_scan with the files of a partition's folder. */
#ifndef KMETA_NODE_FOLDER_FILES_H
#define KMETA_NODE_FOLDER_FILES_H

#include <dirent.h>
#include <sys/stat.h>

#include "core/base/buffer.h"
#include "diagnose/node/folder_scan.h"

/* One for each thread, and for many folders. Begin with { 0 }, and set the first four members. */
struct folder_files {
	/* Gets a segment, a file with an odd name, or without "st" a rotated name. May be NULL. */
	void (*see)(void *context, const char *name, enum folder_file kind, const struct stat *st);
	/* Gets the number of bytes that were checked since the last call. False: stop. */
	bool (*progress)(void *context, int64_t bytes);
	void *context;
	bool checks; /* folder_scan_load() will follow, so one reading serves the tail too */

	DIR *stream;
	struct folder_scan scan;
	struct kmeta_buffer piece;
	int64_t producers; /* the offset of the newest producer snapshot; -1: none */
	bool has_quorum_state;
	int error; /* errno of the first file of the folder that cannot be read; 0: none */
};

/* Lists a folder. False: it cannot be opened, and "error" says why. */
bool folder_files_open(struct folder_files *f, int log_directory, const char *name);

/* Adds the newest producer snapshot to the scan. */
void folder_files_read_producers(struct folder_files *f);

/* Reads a small file into "piece". False: there is none, or "error" says why it cannot be read. */
bool folder_files_read(struct folder_files *f, const char *name, size_t most);

void folder_files_close(struct folder_files *f);
void folder_files_release(struct folder_files *f);

#endif
