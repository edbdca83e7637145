/* SPDX-License-Identifier: Apache-2.0 */
/* overview.c: reads the extent of a disk's log, its state, and the names of its other files. */
#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster/problems/local_voters.h"
#include "cluster/state/old_settings.h"
#include "cluster/state/settings.h"
#include "cluster/state/walk.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/options.h"
#include "core/base/path.h"
#include "core/base/quote.h"
#include "core/log/gaps.h"
#include "core/log/truncation.h"
#include "core/print/scalar.h"
#include "core/record/batch.h"
#include "core/record/decode.h"
#include "diagnose/node/disk.h"
#include "diagnose/node/identity.h"
#include "diagnose/node/small_files.h"

static const char *const own_names[] = { "__cluster_metadata-0", "@metadata-0" };

/* The state of disk_read(). */
struct reader {
	struct disk *disk;
	struct kmeta_info *info;
	char *bootstrap; /* bootstrap.checkpoint; NULL: there is none */
	struct kmeta_info_options options;
	const struct info_known *known; /* may be NULL */
	struct kmeta_seam seam;         /* for a single file, which may begin with a checkpoint */
	int64_t sound_end;              /* of the part without damage; -1: there is none */
	struct kmeta_finding *why;
};

/* ---- paths ---- */

static bool info_take_ids(struct kmeta_info_voters *voters, const struct kmeta_buffer *ids)
{
	const size_t count = ids->size / sizeof(int32_t);

	voters->at = array_new(count, sizeof(*voters->at));
	if (!voters->at)
		return false;
	voters->count = count;
	for (size_t i = 0; i < count; i++)
		memcpy(&voters->at[i].id, ids->at + i * sizeof(int32_t), sizeof(int32_t));
	return true;
}

/* ---- quorum-state ---- */

/* False: out of memory. */
static bool info_take_election(struct kmeta_info *info, const struct quorum_state *state)
{
	info->has_quorum_state = state->is_object;
	info->quorum_version = state->version;
	info->leader_id = state->leader;
	info->leader_epoch = state->epoch;
	info->voted_id = state->voted;
	memcpy(info->voted_directory, state->voted_directory, sizeof(info->voted_directory));
	info_tame(info->voted_directory);
	info->file_voters.known = state->lists_voters;
	return !state->lists_voters || info_take_ids(&info->file_voters, &state->voters);
}

/* ---- the extent of the log ---- */

static bool add_epoch(struct kmeta_info *info, size_t *capacity, int32_t epoch, int64_t offset)
{
	if (info->epochs_count && info->epochs[info->epochs_count - 1].epoch >= epoch)
		return true;
	return ARRAY_APPEND(info->epochs, info->epochs_count, *capacity,
	                    (struct kmeta_info_epoch){ epoch, offset });
}

static void take_batch(struct kmeta_info *info, const struct kmeta_batch *batch)
{
	if (info->start_offset < 0)
		info->start_offset = batch->base_offset;
	info->end_offset = offset_after(batch->last_offset);
	info->last_epoch = batch->epoch;
	info->last_time = batch->max_timestamp;
}

/* Keeps the first damage, but prefers damage at which Kafka truncates the log. */
static void note_damage(struct reader *r, bool is_cut, const char *message)
{
	struct kmeta_info *info = r->info;

	if (!info->damage[0])
		r->sound_end = info->end_offset;
	else if (!is_cut)
		return;
	snprintf(info->damage, sizeof(info->damage), "%s", message);
	info->damage_offset = info->end_offset;
	info->is_cut = is_cut;
}

static bool go_on(struct reader *r, const struct kmeta_source *source)
{
	int64_t done, total;

	if (!r->options.progress)
		return true;
	kmeta_source_progress(source, &done, &total);
	return r->options.progress(r->options.context, done, total);
}

static bool follows_recorded_gap(const struct kmeta_batch *batch, int64_t first)
{
	struct kmeta_finding gap = { .file = batch->file, .position = batch->position };

	gaps_excuse(&gap, first, batch->base_offset - 1);
	return gap.code == KMETA_RECORDED_GAP;
}

/* Reads the batches of all segments up to the damage where Kafka truncates the log. */
static enum kmeta_status measure(struct reader *r, struct kmeta_source *source)
{
	struct kmeta_info *info = r->info;
	struct kmeta_batch batch;
	size_t capacity = 0;
	bool has_zeros = false;
	enum kmeta_status status;

	while ((status = kmeta_source_next(source, &batch, r->why)) != KMETA_END) {
		if (status == KMETA_FAILED)
			return status;
		if (has_zeros) {
			note_damage(r, true, "an inactive segment has trailing zeros");
			return KMETA_OK;
		}
		has_zeros = status == KMETA_DAMAGED && r->why->code == KMETA_ZERO_TAIL;
		if (status == KMETA_DAMAGED && kmeta_code_severity(r->why->code) != KMETA_ERROR)
			continue;
		if (status == KMETA_DAMAGED && r->why->code == KMETA_UNREADABLE)
			return KMETA_FAILED;
		if (status == KMETA_DAMAGED && truncation_spares(r->why)) {
			note_damage(r, false, r->why->message);
			continue;
		}
		if (status == KMETA_DAMAGED) {
			note_damage(r, true, r->why->message);
			return KMETA_OK;
		}
		if (kmeta_seam_take(&r->seam, &batch) == KMETA_SIDE_CHECKPOINT)
			continue;
		if (info->end_offset >= 0 && batch.base_offset > info->end_offset &&
		    !follows_recorded_gap(&batch, info->end_offset))
			note_damage(r, false, "records are missing between two batches");
		if (batch.base_offset < info->end_offset)
			note_damage(r, false, "the next batch repeats earlier offsets");
		if (r->disk->first_time < 0)
			r->disk->first_time = batch.max_timestamp;
		take_batch(info, &batch);
		if (!add_epoch(info, &capacity, batch.epoch, batch.base_offset))
			return finding_memory(r->why);
		if (!go_on(r, source))
			return finding_stopped(r->why);
	}
	return KMETA_OK;
}

static enum kmeta_status take_known_extent(struct reader *r)
{
	const struct check_epochs *epochs = r->known->epochs;
	struct kmeta_info *info = r->info;
	size_t capacity = 0;

	info->start_offset = r->known->start_offset;
	info->end_offset = r->known->end_offset;
	r->disk->first_time = r->known->first_time;
	info->last_time = r->known->last_time;
	info->last_epoch = r->known->last_epoch;
	for (size_t i = 0; i < epochs->count; i++)
		if (!add_epoch(info, &capacity, epochs->at[i].epoch, epochs->at[i].offset))
			return finding_memory(r->why);
	return KMETA_OK;
}

static enum kmeta_status measure_log(struct reader *r, const char *path)
{
	struct kmeta_source *source = NULL;
	enum kmeta_status status = kmeta_source_open(&source, path, NULL, r->why);

	if (status == KMETA_OK)
		status = measure(r, source);
	if (status == KMETA_FAILED &&
	    (r->why->code == KMETA_CANNOT_READ || r->why->code == KMETA_UNREADABLE)) {
		finding_detach(r->why, path);
		buffer_format(&r->info->unread, "%s\n", r->why->message);
		status = KMETA_OK;
	}
	kmeta_source_close(source);
	return status;
}

/*
 * Sets the extent of the log to the newest checkpoint if that is past the end: Kafka then drops the
 * log (KafkaRaftLog.truncateToLatestSnapshot()).
 */
static enum kmeta_status begin_at_checkpoint(struct reader *r, const struct logdir_file *newest)
{
	struct kmeta_info *info = r->info;
	size_t capacity = 0;

	if (info->last_epoch > newest->epoch ||
	    (info->last_epoch == newest->epoch && info->end_offset >= newest->offset))
		return KMETA_OK;
	free(info->epochs);
	info->epochs = NULL;
	info->epochs_count = 0;
	info->start_offset = info->end_offset = newest->offset;
	info->last_epoch = newest->epoch;
	return add_epoch(info, &capacity, newest->epoch, newest->offset) ? KMETA_OK
	                                                                 : finding_memory(r->why);
}

/* ---- the state ---- */

static void put_endpoints(struct kmeta_info_voter *voter, const struct kmeta_fields *fields)
{
	const struct kmeta_field *array = kmeta_fields_find(fields, "endpoints");
	size_t at = array ? (size_t)(array - fields->at) + 1 : 0, size = 0;
	const size_t end = array ? at - 1 + array->span : 0;

	for (; at < end; at += fields->at[at].span) {
		const struct kmeta_bytes name = fields->at[at + 1].value.bytes;
		const struct kmeta_bytes host = fields->at[at + 2].value.bytes;
		const int n =
			snprintf(voter->endpoints + size, sizeof(voter->endpoints) - size,
		                 "%s%.*s://%.*s:%lld", size ? " " : "", BYTES_ARGS(name),
		                 BYTES_ARGS(host), (long long)fields->at[at + 3].value.integer);

		size += n > 0 && (size_t)n < sizeof(voter->endpoints) - size ? (size_t)n : 0;
	}
	info_tame(voter->endpoints);
}

static void info_take_voter(struct kmeta_info_voter *voter, const struct kmeta_fields *fields)
{
	const struct kmeta_field *directory = kmeta_fields_find(fields, "voterDirectoryId");

	voter->id = (int32_t)fields_integer(fields, "voterId", -1);
	if (directory && directory->value.bytes.size == IMAGE_ID)
		*uuid_print(voter->directory, directory->value.bytes.data) = '\0';
	put_endpoints(voter, fields);
}

static enum kmeta_status take_log_voters(struct reader *r, const struct kmeta_image *image)
{
	struct kmeta_info_voters *voters = &r->info->log_voters;
	enum kmeta_status status;

	voters->at = array_new(image->counts[KMETA_VOTER], sizeof(*voters->at));
	if (!voters->at)
		return finding_memory(r->why);
	voters->known = image->counts[KMETA_VOTER] > 0;
	FOR_EACH_ENTITY (entity, image, KMETA_VOTER, &status, r->why)
		info_take_voter(&voters->at[voters->count++], entity.fields);
	return status;
}

static enum kmeta_status take_migration_state(struct reader *r, const struct kmeta_image *image)
{
	enum kmeta_status status;

	FOR_EACH_ENTITY (entity, image, KMETA_ZK_MIGRATION, &status, r->why)
		r->info->migration = (int32_t)fields_integer(entity.fields, "zkMigrationState",
		                                             r->info->migration);
	return status == KMETA_FAILED ? status : KMETA_OK;
}

static enum kmeta_status take_node_ids(struct reader *r, const struct kmeta_image *image,
                                       enum kmeta_entity_kind kind, const char *field,
                                       struct kmeta_buffer *ids)
{
	enum kmeta_status status;

	FOR_EACH_ENTITY (node, image, kind, &status, r->why) {
		const int32_t id = (int32_t)fields_must_have(node.fields, field)->value.integer;

		buffer_add(ids, &id, sizeof(id));
	}
	return status;
}

static void take_local_voter(void *ids, const struct voter_address *voter)
{
	buffer_add(ids, &voter->id, sizeof(voter->id));
}

static enum kmeta_status take_node_facts(struct reader *r, const struct kmeta_image *image)
{
	struct kmeta_buffer *nodes = r->disk->nodes;

	if (take_node_ids(r, image, KMETA_BROKER, "brokerId", &nodes[KMETA_NODE_BROKER]) !=
	            KMETA_OK ||
	    take_node_ids(r, image, KMETA_CONTROLLER, "controllerId",
	                  &nodes[KMETA_NODE_CONTROLLER]) != KMETA_OK ||
	    local_voters_find(image, take_local_voter, &nodes[KMETA_NODE_UNREACHABLE], r->why) !=
	            KMETA_OK)
		return KMETA_FAILED;
	for (int fact = 0; fact < KMETA_NODE_FACT_COUNT; fact++) {
		if (nodes[fact].failed)
			return finding_memory(r->why);
		numbers_sort(nodes[fact].at, nodes[fact].size / sizeof(int32_t));
	}
	return KMETA_OK;
}

bool kmeta_info_node_is(const struct kmeta_info *info, int32_t node_id, enum kmeta_node_fact fact)
{
	const struct kmeta_buffer *nodes = ((const struct disk *)info)->nodes;

	return fact < KMETA_NODE_FACT_COUNT &&
	       numbers_have(nodes[fact].at, nodes[fact].size / sizeof(int32_t), node_id);
}

const struct kmeta_causes *kmeta_info_causes(const struct kmeta_info *info)
{
	return ((const struct disk *)info)->causes;
}

static enum kmeta_status find_info_causes(struct reader *r, struct kmeta_image *image)
{
	const struct kmeta_problem_options options = { .size = sizeof(options),
		                                       .address = r->info->address,
		                                       .checkpoints = r->info->directory,
		                                       .causes = &r->disk->causes };

	image_take_files(image, r->disk->configs);
	if (r->info->directory &&
	    !old_settings_look_back(image, r->info->directory, r->options.dialect))
		return finding_memory(r->why);
	return kmeta_problems(image, &options, NULL, r->why);
}

/* The fields of an endpoint are name, host, port and protocol. */
int disk_controller_protocol(const struct kmeta_image *image, struct kmeta_bytes listener)
{
	enum { NAME = 1, PROTOCOL = 4 };
	struct kmeta_finding ignored; /* then the protocol counts as plain text */
	struct kmeta_walk *walk = NULL;
	struct kmeta_entity controller;
	const struct kmeta_field *array = NULL;
	int protocol = 0;

	if (kmeta_walk_open_kind(&walk, image, KMETA_CONTROLLER, NULL, KMETA_WALK_NEWEST,
	                         &ignored) == KMETA_OK &&
	    kmeta_walk_next(walk, &controller, &ignored) == KMETA_OK)
		array = kmeta_fields_find(controller.fields, "endPoints");
	for (size_t at = 1; array && at < array->span; at += array[at].span)
		if (at == 1 || !kmeta_bytes_compare(array[at + NAME].value.bytes, listener))
			protocol = (int)array[at + PROTOCOL].value.integer;
	kmeta_walk_close(walk);
	return protocol;
}

static int by_topic_id(const void *a, const void *b)
{
	return memcmp(a, b, IMAGE_ID);
}

static enum kmeta_status take_topic_ids(struct reader *r, const struct kmeta_image *image)
{
	struct kmeta_buffer *ids = &r->disk->topic_ids;

	FOR_EACH_VALUE (const struct topic, topic, &image->topics)
		buffer_add(ids, topic->id, IMAGE_ID);
	array_sort(ids->at, ids->size / IMAGE_ID, IMAGE_ID, by_topic_id);
	return ids->failed ? finding_memory(r->why) : KMETA_OK;
}

bool disk_has_topic(const struct disk *disk, const uint8_t id[16])
{
	return disk->topic_ids.size &&
	       bsearch(id, disk->topic_ids.at, disk->topic_ids.size / IMAGE_ID, IMAGE_ID,
	               by_topic_id);
}

static enum kmeta_status take_state(struct reader *r, struct kmeta_image *image)
{
	struct kmeta_info *info = r->info;
	enum kmeta_status status;

	info->has_state = true;
	info->level = image->moment.level;
	info->kraft_version = image->quorum.kraft_version;
	info->brokers = image->counts[KMETA_BROKER];
	info->controllers = image->counts[KMETA_CONTROLLER];
	info->topics = image->counts[KMETA_TOPIC];
	info->partitions = image->counts[KMETA_PARTITION];
	r->disk->acls = image->counts[KMETA_ACL];
	r->disk->users = image->counts[KMETA_SCRAM] + r->disk->acls;
	if (info->checkpoints && image->has_base) {
		info->has_checkpoint = true;
		/*
		 * The end offset is known from the name of the checkpoint, or from a log after it.
		 */
		info->checkpoint_offset = r->seam.end_offset < 0 ? -1 : image->base.end_offset;
		info->checkpoint_time = image->base.timestamp;
		if (r->disk->first_time < 0)
			r->disk->first_time = image->base.timestamp;
		info->records_behind = image->moment.end_offset - image->base.end_offset;
		info->bytes_behind = image->base_bytes;
	}
	info->elected_voters.known = image->electors.size > 0;
	if (!info_take_ids(&info->elected_voters, &image->electors))
		return finding_memory(r->why);
	status = take_log_voters(r, image);
	if (status == KMETA_OK)
		status = take_node_facts(r, image);
	if (status == KMETA_OK)
		status = take_topic_ids(r, image);
	if (status == KMETA_OK && !r->disk->skips_causes)
		status = find_info_causes(r, image);
	return status == KMETA_OK ? take_migration_state(r, image) : status;
}

/* True if a load to the end would only fail at the damage, as no checkpoint lies beyond it. */
static bool ends_at_damage(const struct reader *r)
{
	const struct logdir_files *all = &r->disk->files.checkpoints;

	return r->info->is_cut && r->sound_end > 0 && r->sound_end == r->info->damage_offset &&
	       r->info->start_offset < r->info->end_offset &&
	       (!all->count || all->at[all->count - 1].offset < r->sound_end);
}

/* Loads the state, up to the first damage if there is any. */
static enum kmeta_status read_state(struct reader *r, const char *path)
{
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = r->options.dialect,
		                                    .progress = r->options.progress,
		                                    .context = r->options.context };
	struct kmeta_point point = { .kind = KMETA_POINT_END };
	struct kmeta_image *image = NULL;
	const bool is_cut = ends_at_damage(r);
	enum kmeta_status status =
		is_cut ? KMETA_FAILED : kmeta_image_load(&image, path, point, &options, r->why);

	if (is_cut || (status == KMETA_FAILED && r->why->code == KMETA_MISSING_RECORDS &&
	               r->info->damage[0])) {
		/* Kafka drops a log that ends before its checkpoint. */
		if (r->info->checkpoints && r->info->start_offset == r->info->end_offset)
			r->sound_end = r->info->end_offset;
		if (r->sound_end >= 0)
			point = point_at_offset(r->sound_end);
		else
			point.kind = KMETA_POINT_START;
		status = kmeta_image_load(&image, path, point, &options, r->why);
	}
	if (status == KMETA_OK) {
		status = take_state(r, image);
		r->disk->state = r->disk->keeps_state ? image : NULL;
	} else if (r->why->code != KMETA_OUT_OF_MEMORY && r->why->code != KMETA_STOPPED) {
		snprintf(r->info->state_fault, sizeof(r->info->state_fault), "%s", r->why->message);
		status = KMETA_OK;
	}
	if (image != r->disk->state)
		kmeta_image_free(image);
	return status;
}

/* ---- other files ---- */

static const char *const metadata_suffixes[] = { ".log",      ".index",           ".timeindex",
	                                         ".txnindex", ".snapshot",        ".checkpoint",
	                                         ".deleted",  ".checkpoint.part", ".cleaned",
	                                         ".swap",     ".snapshot.tmp" };
static const char *const metadata_files[] = { "leader-epoch-checkpoint", "quorum-state",
	                                      "partition.metadata" };
static const char *const log_directory_files[] = { PROPERTIES_FILE, "bootstrap.checkpoint",
	                                           ".lock",         CLEAN_STOP_FILE,
	                                           "lost+found",    "fetch.json",
	                                           COLLECTED_FILE,  REMOTE_INDEXES_FOLDER,
	                                           RELEASE_FILE,    CHECK_FILE };

/* Kafka writes each small file under a temporary name first. */
static bool is_file_or_its_draft(const char *name, const char *file)
{
	const size_t size = strlen(file);

	return !strncmp(name, file, size) && (!name[size] || !strcmp(name + size, ".tmp"));
}

static bool is_among(const char *name, const char *const *names, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (is_file_or_its_draft(name, names[i]))
			return true;
	return false;
}

static bool belongs_to_metadata(const char *name)
{
	for (size_t i = 0; i < COUNT(metadata_suffixes); i++)
		if (name[0] >= '0' && name[0] <= '9' && text_ends_with(name, metadata_suffixes[i]))
			return true;
	return is_among(name, metadata_files, COUNT(metadata_files));
}

static bool belongs_to_log_directory(struct kmeta_info *info, const char *name)
{
	struct info_name parts;

	for (const char *const *file = offsets_files; *file; file++)
		if (is_file_or_its_draft(name, *file))
			return true;
	if (!info_take_name(&parts, name))
		return is_among(name, log_directory_files, COUNT(log_directory_files));
	info->partition_directories += !folder_is_of_metadata(&parts);
	return true;
}

bool info_has_partitions(const char *directory)
{
	struct info_name parts;
	bool has = false;

	FOR_EACH_FILE (entry, stream, directory)
		if ((has = info_take_name(&parts, entry->d_name) && !folder_is_of_metadata(&parts)))
			break;
	return has;
}

bool disk_list_has_partitions(struct disk_list disks)
{
	for (size_t n = 0; n < disks.count; n++)
		if (disks.at[n]->home && info_has_partitions(disks.at[n]->home))
			return true;
	return false;
}

bool info_awaits_log(const char *directory)
{
	/* Kafka creates the metadata directory before it writes the first record. */
	return identity_has(directory, own_names[0]) || identity_has(directory, own_names[1]) ||
	       !info_has_partitions(directory);
}

static void add_other(struct kmeta_info *info, const char *name)
{
	const size_t from = info->others.size;

	buffer_add(&info->others, name, strlen(name) + 1);
	if (info->others.failed)
		return;
	info_tame(info->others.at + from);
	info->others.at[info->others.size - 1] = '\n';
}

static void list_others(struct kmeta_info *info, const char *directory, bool metadata)
{
	struct dirent **names = NULL;
	const int count = scandir(directory, &names, NULL, alphasort), error = errno;

	if (count < 0)
		buffer_format(&info->unread, "%s: %s\n", quote_path(directory).at, strerror(error));
	for (int n = 0; n < count; n++) {
		const char *name = names[n]->d_name;

		if (strcmp(name, ".") != 0 && strcmp(name, "..") != 0 &&
		    !(metadata ? belongs_to_metadata(name) : belongs_to_log_directory(info, name)))
			add_other(info, name);
		free(names[n]);
	}
	free(names);
}

/* ---- kinds of addresses ---- */

static bool is_kafka(const char *directory)
{
	return identity_has(directory, "meta.properties") ||
	       identity_has(directory, own_names[0]) || identity_has(directory, own_names[1]) ||
	       identity_has(directory, "bootstrap.checkpoint");
}

/* Looks for a log directory below this one, since volumes are often mounted a level higher. */
static char *find_below(const char *directory, int levels)
{
	struct dirent **names = NULL;
	const int count = scandir(directory, &names, NULL, alphasort);
	char *found = NULL;

	for (int n = 0; n < count; n++) {
		char *path = found || names[n]->d_name[0] == '.'
		                     ? NULL
		                     : logdir_join(directory, names[n]->d_name);

		if (path && path_is_directory(path) && is_kafka(path)) {
			found = path;
			path = NULL;
		} else if (path && levels > 1 && path_is_directory(path)) {
			found = find_below(path, levels - 1);
		}
		free(path);
		free(names[n]);
	}
	free(names);
	return found;
}

static enum kmeta_status read_metadata(struct reader *r, const struct logdir *dir)
{
	struct kmeta_info *info = r->info;
	enum kmeta_status status = KMETA_OK;

	info->directory = strdup(dir->path);
	if (!info->directory)
		return finding_memory(r->why);
	info->segments = dir->segments.count;
	info->checkpoints = dir->checkpoints.count;
	if (!info_take_election(info, &r->disk->election))
		return finding_memory(r->why);
	if (dir->segments.count)
		status = r->known ? take_known_extent(r) : measure_log(r, dir->path);
	if (status == KMETA_OK && dir->checkpoints.count)
		status = begin_at_checkpoint(r, &dir->checkpoints.at[dir->checkpoints.count - 1]);
	if (status == KMETA_OK && (dir->segments.count || dir->checkpoints.count))
		status = r->known ? take_state(r, r->known->image) : read_state(r, dir->path);
	list_others(info, dir->path, true);
	if (r->info->log_directory && access(r->info->log_directory, R_OK) == 0)
		list_others(info, r->info->log_directory, false);
	info->kind = info->end_offset <= 0 && !info->damage[0] ? KMETA_INFO_FORMATTED
	                                                       : KMETA_INFO_METADATA;
	return status;
}

/* Reads a directory without a metadata log: formatted but never started, or not for metadata. */
static enum kmeta_status read_without_metadata(struct reader *r)
{
	struct kmeta_info *info = r->info;
	enum kmeta_status status = KMETA_OK;

	if (!info->log_directory)
		info->log_directory = strdup(info->address);
	r->bootstrap = info->log_directory
	                       ? logdir_join(info->log_directory, "bootstrap.checkpoint")
	                       : NULL;
	if (!r->bootstrap)
		return finding_memory(r->why);
	if (logdir_is_of_topic(info->address)) {
		info->kind = KMETA_INFO_TOPIC;
		return KMETA_OK;
	}
	if (!is_kafka(info->log_directory)) {
		info->kind = KMETA_INFO_NOTHING;
		info->below = find_below(info->address, 2);
		return KMETA_OK;
	}
	info->kind =
		info_awaits_log(info->log_directory) ? KMETA_INFO_FORMATTED : KMETA_INFO_PARTITIONS;
	list_others(info, info->log_directory, false);
	/* Somebody has deleted the segments, and only this file still names the voters. */
	if (r->disk->election.is_object && !info_take_election(info, &r->disk->election))
		return finding_memory(r->why);
	if (info->kind == KMETA_INFO_FORMATTED &&
	    identity_has(info->log_directory, "bootstrap.checkpoint"))
		status = read_state(r, r->bootstrap);
	return status;
}

static enum kmeta_status read_directory(struct reader *r)
{
	const struct logdir *dir = &r->disk->files;

	return dir->segments.count || dir->checkpoints.count ? read_metadata(r, dir)
	                                                     : read_without_metadata(r);
}

static enum kmeta_status read_file(struct reader *r)
{
	const char *path = r->info->address;
	int64_t end_offset;
	int32_t epoch;
	enum kmeta_status status = KMETA_OK;

	r->info->kind = KMETA_INFO_FILE;
	if (logdir_checkpoint_name(path, &end_offset, &epoch)) {
		const struct logdir_file file = { .offset = end_offset, .epoch = epoch };

		r->info->checkpoints = 1;
		status = begin_at_checkpoint(r, &file);
	} else {
		status = measure_log(r, path);
		r->info->segments = r->seam.side != KMETA_SIDE_CHECKPOINT;
		r->info->checkpoints = r->seam.is_whole;
	}
	/*
	 * A file without any batch that does not have the name of a segment either is no part of a
	 * log.
	 */
	if ((status == KMETA_FAILED && r->why->code == KMETA_NOT_A_LOG && r->why->position < 0) ||
	    (status == KMETA_OK && r->info->damage[0] && r->info->end_offset < 0 &&
	     !logdir_segment_name(path, &end_offset) && !r->info->checkpoints)) {
		r->info->kind = KMETA_INFO_NOTHING;
		r->info->damage[0] = '\0';
		return KMETA_OK;
	}
	return status == KMETA_OK ? read_state(r, path) : status;
}

static enum kmeta_status read_overview(struct reader *r)
{
	const struct kmeta_info *info = r->info;
	enum kmeta_status status;
	struct stat st;

	if (stat(info->address, &st) < 0)
		return finding_system(r->why, NULL, errno, "cannot open");
	if (!S_ISDIR(st.st_mode) && !S_ISREG(st.st_mode))
		return finding_set(r->why, KMETA_CANNOT_READ, "not a directory or regular file");
	status = r->disk->is_directory ? read_directory(r) : read_file(r);
	free(r->bootstrap);
	return status == KMETA_OK && (info->others.failed || info->unread.failed)
	               ? finding_memory(r->why)
	               : status;
}

enum kmeta_status disk_read(struct disk *disk, unsigned parts,
                            const struct kmeta_info_options *options,
                            const struct info_known *known, struct kmeta_finding *why)
{
	struct reader r = {
		.disk = disk, .info = &disk->info, .known = known, .sound_end = -1, .why = why
	};
	const unsigned wanted =
		(parts | (parts & DISK_CHECKSUMS ? DISK_FOLDERS : 0)) & ~disk->parts;
	const char *home = disk_log_directory(disk);
	enum kmeta_status status = OPTIONS_TAKE(r.options, context, options, why);

	disk->parts |= wanted;
	if (status == KMETA_OK && wanted & DISK_LOG)
		status = read_overview(&r);
	if (status == KMETA_OK && wanted & (DISK_FOLDERS | DISK_CHECKSUMS) && disk->home)
		status = folders_read(&disk->folders, home, wanted & DISK_CHECKSUMS,
		                      r.options.progress, r.options.context, why);
	return status == KMETA_OK ? status : KMETA_FAILED;
}

enum kmeta_status kmeta_info_read(struct kmeta_info **info, const char *address,
                                  const struct kmeta_info_options *options,
                                  struct kmeta_finding *why)
{
	struct disk *disk = NULL;

	if (disk_open(&disk, address, why) != KMETA_OK ||
	    disk_read(disk, DISK_LOG, options, NULL, why) != KMETA_OK) {
		disk_free(disk);
		return KMETA_FAILED;
	}
	*info = &disk->info;
	return KMETA_OK;
}

void kmeta_info_free(struct kmeta_info *info)
{
	disk_free((struct disk *)info);
}
