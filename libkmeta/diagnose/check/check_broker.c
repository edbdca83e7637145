/* SPDX-License-Identifier: Apache-2.0 */
/* check_broker.c: makes the checks of Kafka's LogManager. It reads no message of any topic. */
#include "diagnose/check/check_broker.h"

#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/directory.h"
#include "core/base/finding.h"
#include "core/base/quote.h"
#include "diagnose/node/identity.h"
#include "diagnose/node/replicas.h"
#include "diagnose/node/small_files.h"

struct broker_check {
	const struct disk *disk;
	struct disk_list given;
	struct findings *findings;
	struct start_stops *stops;
};

/* "stops" gets it too, unless it is NULL. */
static void keep_about(struct findings *findings, struct start_stops *stops,
                       const struct disk *disk, const char *name, struct kmeta_finding *finding)
{
	char *path = *name ? logdir_join(disk_log_directory(disk), name) : NULL;

	finding->file = path ? path : disk_log_directory(disk);
	findings_keep_copy(findings, finding);
	if (stops)
		start_stops_add(stops, (struct servers)BROKERS(RELEASES_ALL), finding);
	findings->failed |= *name && !path;
	free(path);
}

void check_broker_add(struct findings *findings, enum kmeta_code code, const struct disk *disk,
                      const char *name, const char *format, ...)
{
	struct kmeta_finding finding;
	va_list arguments;

	va_start(arguments, format);
	finding_fill(&finding, code, format, arguments);
	va_end(arguments);
	keep_about(findings, NULL, disk, name, &finding);
}

bool check_broker_is_asked(const struct disk *disk)
{
	return !disk->metadata || strcmp(disk->metadata, disk->info.address) != 0;
}

/* ---- small files ---- */

/* The log directory goes offline. The broker survives that, unless its metadata log is there. */
static void report_corrupt(const struct broker_check *b, enum kmeta_code code, const char *name,
                           const char *fault)
{
	struct kmeta_finding finding;

	finding_set(&finding, code, "%.150s is corrupt: %s", name, fault);
	keep_about(b->findings, b->disk->metadata ? b->stops : NULL, b->disk, name, &finding);
}

/* True if the file exists. */
static bool check_offsets_file(const struct broker_check *b, const char *name)
{
	char *path = logdir_join(disk_log_directory(b->disk), name);
	struct side_text text = { 0 };
	struct kmeta_finding why;
	const enum kmeta_status status = side_text_read(&text, path, &why);
	const char *fault = status == KMETA_OK && !text.is_cut ? offsets_file_parse(&text) : NULL;

	if (status == KMETA_FAILED && !check_broker_is_asked(b->disk)) {
		check_broker_add(b->findings, KMETA_NOT_CHECKED, b->disk, name, "%s", why.message);
	} else if (status == KMETA_FAILED) {
		why.file = path;
		findings_keep_copy(b->findings, &why);
	}
	if (fault)
		report_corrupt(b, KMETA_BAD_OFFSETS_FILE, name, fault);
	side_text_release(&text);
	free(path);
	return status != KMETA_END;
}

static void check_partition_file(const struct broker_check *b, const struct folder *folder,
                                 const char *file, const char *fault)
{
	char name[NAME_MAX + sizeof("/" EPOCHS_FILE)];

	if (!fault)
		return;
	snprintf(name, sizeof(name), "%s/%s", folder->name, file);
	report_corrupt(b, KMETA_BAD_PARTITION_FILE, name, fault);
}

/* Any exception but one of input and output ends the broker, whichever log directory it is in. */
static void check_odd_files(const struct broker_check *b, const struct folder *folder)
{
	const char *const names = (const char *)folder->odd_files.data;

	for (size_t at = 0; at < folder->odd_files.size; at += strlen(names + at) + 1) {
		char name[2 * NAME_MAX + sizeof("/")];
		struct kmeta_finding finding;

		snprintf(name, sizeof(name), "%s/%s", folder->name, names + at);
		finding_set(&finding, KMETA_ODD_PARTITION_FILE,
		            "invalid file name %.200s: the name must be an offset", name);
		keep_about(b->findings, b->stops, b->disk, name, &finding);
	}
}

static void check_twin(const struct broker_check *b, const struct folder *folder)
{
	const struct disk *other = replicas_find_twin(b->given, b->disk, folder);
	struct kmeta_finding finding;

	if (!other)
		return;
	finding_set(&finding, KMETA_PARTITION_TWICE,
	            "%.150s also exists in %.150s: \"Duplicate log directories\"", folder->name,
	            quoted_name(other->info.address).at);
	keep_about(b->findings, b->stops, b->disk, folder->name, &finding);
}

/* A broker loads the folders that are put aside too, before it looks at their names. */
static void check_partition_files(const struct broker_check *b)
{
	const struct folders *folders = &b->disk->folders;

	for (const struct folder *at = folders->at; at && at < folders->at + folders->count; at++) {
		if (is_read_error(at->error) || (at->error && check_broker_is_asked(b->disk)))
			check_broker_add(b->findings, KMETA_CANNOT_READ, b->disk, at->name,
			                 "cannot read the partition: %s", folder_error_text(at));
		check_partition_file(b, at, TOPIC_ID_FILE, at->id_fault);
		check_partition_file(b, at, EPOCHS_FILE, at->epochs_fault);
		check_odd_files(b, at);
		check_twin(b, at);
	}
}

/* ---- folders ---- */

bool check_broker_is_log_directory(const struct disk *disk, const char *name)
{
	char *path = logdir_join(disk->home, name);
	const bool is = path && identity_has(path, PROPERTIES_FILE) &&
	                identity_has(path, METADATA_DIRECTORY);

	free(path);
	return is;
}

static void check_foreign_folders(const struct broker_check *b, bool is_log_dir)
{
	const struct kmeta_buffer *names = &b->disk->folders.foreign;

	for (size_t at = 0; at < names->size; at += strlen(names->at + at) + 1) {
		const bool is_cluster = check_broker_is_log_directory(b->disk, names->at + at);
		struct kmeta_finding finding;

		finding_set(
			&finding, KMETA_STRAY_FOLDER,
			is_cluster ? "'%.100s' is a nested log directory, so a broker will not "
				     "start; check whether log.dirs has changed"
				   : "'%.100s' \"is not in the form of topic-partition\": a broker "
				     "will not start with this directory in log.dirs",
			names->at + at);
		keep_about(b->findings, is_log_dir || is_cluster ? b->stops : NULL, b->disk, "",
		           &finding);
	}
}

void check_broker_disk(const struct disk *disk, struct disk_list given, bool is_log_dir,
                       struct findings *findings, struct start_stops *stops)
{
	const struct broker_check b = { disk, given, findings, stops };
	bool has_run = disk->in_state.is_registered;

	if (!disk->home)
		return;
	for (const char *const *name = offsets_files; *name; name++)
		has_run |= check_offsets_file(&b, *name);
	is_log_dir |= disk->folders.count || (has_run && !disk->in_state.is_copy);
	check_partition_files(&b);
	if (is_log_dir || check_broker_is_asked(disk))
		check_foreign_folders(&b, is_log_dir);
}
