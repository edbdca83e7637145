/* SPDX-License-Identifier: Apache-2.0 */
/* where_states.c: judges the changes of partitions or brokers by the entity after them. */
#include "cluster/state/where_states.h"

#include <pthread.h>
#include <stdckdint.h>
#include <stdlib.h>

#include "cluster/state/load.h"
#include "cluster/state/log_replay.h"
#include "cluster/state/rules.h"
#include "cluster/state/snapshot.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/base/search.h"
#include "core/log/spool.h"
#include "core/record/decode.h"
#include "core/select/run_names.h"

/* The answers for 64 offsets. Offsets may leap, so only the blocks with an answer exist. */
struct answer_block {
	int64_t number;
	uint16_t answers[64]; /* 0: unknown. Else record_mark() the record, plus 1 if it matches */
};

struct where_states {
	const struct terms *terms;
	char *path;
	const char *dialect;
	uint32_t attributes; /* those of a partition that the terms name */

	pthread_mutex_t lock; /* guards the answers */
	struct {
		struct answer_block *at;
		size_t count, capacity;
	} answers;

	pthread_mutex_t reading;   /* guards the rest */
	struct kmeta_image *image; /* NULL: the replay has not begun */
	int64_t first;             /* earlier offsets need another replay */
	int64_t retry; /* the log has ended, and is not opened again for an earlier offset */
	bool has_failed;
	struct steps steps;
	struct log_replay replay;
	struct snapshot form;
	struct where_room room;
};

/* ---- answers ---- */

/* A damaged log can have two records at one offset, of which the replay has applied only one. */
static uint16_t record_mark(const struct kmeta_record *record)
{
	return (uint16_t)(table_hash(0, record->value.data, record->value.size) << 2 | 2);
}

static bool keep_answer(struct where_states *s, const struct kmeta_record *record, enum truth truth)
{
	const int64_t number = record->offset >> 6;
	bool has_room = true;

	if (truth == TRUTH_UNKNOWN)
		return true;
	pthread_mutex_lock(&s->lock);
	if (!s->answers.count || s->answers.at[s->answers.count - 1].number < number)
		has_room = ARRAY_APPEND(s->answers.at, s->answers.count, s->answers.capacity,
		                        (struct answer_block){ .number = number });
	if (has_room && s->answers.at[s->answers.count - 1].number == number)
		s->answers.at[s->answers.count - 1].answers[record->offset & 63] =
			record_mark(record) | (truth == TRUTH_TRUE);
	pthread_mutex_unlock(&s->lock);
	return has_room;
}

enum truth where_states_judge(struct where_states *s, const struct kmeta_record *record)
{
	uint16_t answer = 0;
	size_t count;

	pthread_mutex_lock(&s->lock);
	count = COUNT_UP_TO(s->answers.at, s->answers.count, number, record->offset >> 6);
	if (count && s->answers.at[count - 1].number == record->offset >> 6)
		answer = s->answers.at[count - 1].answers[record->offset & 63];
	pthread_mutex_unlock(&s->lock);
	return (answer & ~1) == record_mark(record) ? truth_of(answer & 1) : TRUTH_UNKNOWN;
}

/* END: the state lacks the entity, or the change has none of the fields. */
static enum kmeta_status entity_after(struct where_states *s, const struct replay *r,
                                      struct kmeta_entity *after)
{
	const struct partition *partition;
	const struct topic *topic;

	if (!r->partition) {
		const struct item *broker = image_node(
			r->image, KMETA_BROKER, (int32_t)fields_integer(r->fields, "brokerId", -1));

		return broker ? snapshot_item(&s->form, broker, after, r->why) : KMETA_END;
	}
	topic = r->partition->sets & s->attributes ? image_topic(r->image, r->partition->topic_id)
	                                           : nullptr;
	partition = image_partition(r->image, topic, r->partition->id);
	if (!partition)
		return KMETA_END;
	return snapshot_partition(&s->form, partition, after) ? KMETA_OK : finding_memory(r->why);
}

/* The records of a transaction come at its end, so those of an aborted one stay unknown. */
static enum kmeta_status judge_applied(void *context, const struct replay *r)
{
	struct where_states *s = context;
	struct kmeta_entity after;
	enum kmeta_status status;

	if (r->record->control || r->record->type != s->terms->entity->change)
		return KMETA_OK;
	status = entity_after(s, r, &after);
	if (status != KMETA_OK)
		return status == KMETA_END ? KMETA_OK : KMETA_FAILED;
	return keep_answer(s, r->record,
	                   where_judge_after(s->terms, r->partition ? nullptr : r->fields, &after,
	                                     &s->room)) &&
	                       !s->room.failed
	               ? KMETA_OK
	               : finding_memory(r->why);
}

/* ---- the replay ---- */

/* The reader of the records reports what is wrong with them. */
static bool passes_any_finding(void *, const struct kmeta_finding *)
{
	return true;
}

static void end_side_replay(struct where_states *s)
{
	steps_close(&s->steps);
	log_replay_release(&s->replay);
	image_discard(&s->image);
	s->has_failed = false;
	pthread_mutex_lock(&s->lock);
	s->answers.count = 0;
	pthread_mutex_unlock(&s->lock);
}

/* Begins at the last snapshot up to an offset, or else with the log. */
static enum kmeta_status load_first_state(struct where_states *s, int64_t offset,
                                          struct kmeta_finding *why)
{
	const struct load_extras extras = { .chosen = s->attributes ? nullptr : &no_partitions,
		                            .begins_replay = true,
		                            .starts_with_log = true };
	struct kmeta_point point = { .kind = KMETA_POINT_START };
	struct logdir dir;

	if (logdir_open(&dir, s->path, false, why) != KMETA_OK)
		return KMETA_FAILED;
	FOR_EACH_IN (const struct logdir_file, file, &dir.checkpoints)
		if (file->offset && file->offset <= offset)
			point = point_at_offset(s->first = file->offset);
	logdir_release(&dir);
	return load_image(&s->image, s->path, point, &s->replay.options, extras, why);
}

/* A file may begin with a snapshot, whose offsets are its own. */
static enum kmeta_status open_first_file(struct where_states *s, struct kmeta_finding *why)
{
	enum log_step step = STEP_DAMAGE;

	s->image = kmeta_image_new();
	if (!s->image)
		return finding_memory(why);
	if (steps_open(&s->steps, s->path, nullptr, (struct kmeta_source_options){}, s->image,
	               why) != KMETA_OK)
		return KMETA_FAILED;
	while (step == STEP_DAMAGE)
		step = steps_next(&s->steps, why);
	if (step == STEP_FAILED ||
	    (step == STEP_BATCH && load_first_checkpoint(s->image, &s->steps, s->path,
	                                                 &s->replay.options, why) == KMETA_FAILED))
		return KMETA_FAILED;
	return KMETA_OK;
}

static enum kmeta_status begin_side_replay(struct where_states *s, int64_t offset,
                                           struct kmeta_finding *why)
{
	s->first = s->retry = INT64_MIN;
	if (steps_begin(&s->steps, s->dialect, why) != KMETA_OK ||
	    (path_is_directory(s->path) ? load_first_state(s, offset, why)
	                                : open_first_file(s, why)) != KMETA_OK)
		return KMETA_FAILED;
	s->image->watcher = (struct image_watcher){ .after = judge_applied, .context = s };
	s->form.image = s->replay.image = s->image;
	steps_follow(&s->steps, s->image->moment.end_offset);
	return KMETA_OK;
}

static enum kmeta_status open_rest(struct where_states *s, struct kmeta_finding *why)
{
	const struct kmeta_range rest = { s->steps.end_offset, INT64_MAX };
	const enum kmeta_status status =
		steps_open(&s->steps, s->path, nullptr,
	                   (struct kmeta_source_options){ .offsets = &rest }, s->image, why);

	steps_follow(&s->steps, rest.first);
	return status;
}

static bool has_passed(const struct where_states *s, int64_t offset)
{
	return s->steps.end_offset > offset && s->steps.phase == PHASE_READ &&
	       !s->image->in_transaction;
}

static enum kmeta_status replay_up_to(struct where_states *s, int64_t offset,
                                      struct kmeta_finding *why)
{
	while (!has_passed(s, offset)) {
		const enum log_step step = log_replay_next(&s->replay, why);

		if (step == STEP_END || step == STEP_FAILED) {
			steps_close(&s->steps);
			return steps_status(step);
		}
		if (step == STEP_RECORD &&
		    steps_apply(&s->steps, s->image, passes_any_finding, nullptr, why) != KMETA_OK)
			return KMETA_FAILED;
		if (step == STEP_GAP && s->replay.after)
			log_replay_cross(&s->replay);
		else if (step == STEP_BATCH_END)
			steps_skip_no_ops(&s->steps, s->steps.until, s->image);
	}
	return KMETA_OK;
}

static enum kmeta_status read_states(struct where_states *s, struct kmeta_range offsets,
                                     struct kmeta_finding *why)
{
	enum kmeta_status status;

	/* A reader that goes backwards would otherwise cause a replay for each snapshot. */
	if (s->image && offsets.first < s->first) {
		end_side_replay(s);
		offsets.first = INT64_MIN;
	}
	if (!s->image && begin_side_replay(s, offsets.first, why) != KMETA_OK)
		return KMETA_FAILED;
	if (s->steps.source) {
		status = replay_up_to(s, offsets.last, why);
		if (status != KMETA_END)
			return status;
	}
	/* A source does not see what was appended after it was opened. */
	if (offsets.last < s->steps.end_offset || offsets.last < s->retry)
		return KMETA_OK;
	status = open_rest(s, why) == KMETA_OK ? replay_up_to(s, offsets.last, why) : KMETA_FAILED;
	if (status != KMETA_END)
		return status;
	/* The distance doubles, so that records which no replay reaches cost few attempts. */
	if (offsets.last >= s->steps.end_offset &&
	    ckd_add(&s->retry, offsets.last, offsets.last - s->steps.end_offset))
		s->retry = INT64_MAX;
	return KMETA_OK;
}

enum kmeta_status where_states_read(struct where_states *s, struct kmeta_range offsets,
                                    kmeta_progress *progress, void *context,
                                    struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	pthread_mutex_lock(&s->reading);
	s->steps.progress = s->replay.options.progress = progress;
	s->steps.context = s->replay.options.context = context;
	if (!s->has_failed)
		status = read_states(s, offsets, why);
	if (status != KMETA_OK) {
		s->has_failed = true;
		finding_detach(why, s->path);
	}
	pthread_mutex_unlock(&s->reading);
	return status;
}

/* ---- beginning and end ---- */

struct where_states *where_states_new(const struct terms *terms, const char *address,
                                      const char *dialect)
{
	struct where_states *s = malloc(sizeof(*s));
	char *path = names_whole_log(address);

	if (!s || !path) {
		free(s);
		free(path);
		return nullptr;
	}
	*s = (struct where_states){
		.terms = terms, .path = path, .dialect = dialect, .form.flags = KMETA_WALK_NEWEST
	};
	s->replay = (struct log_replay){ .steps = &s->steps,
		                         .path = path,
		                         .options = { .size = sizeof(s->replay.options),
		                                      .partial = true,
		                                      .dialect = dialect,
		                                      .walk_flags = KMETA_WALK_NEWEST,
		                                      .flags = KMETA_LOAD_REWIND },
		                         .lacks_only_no_ops =
		                                 text_lacks_only_no_ops(spool_text_facts(path)) };
	for (size_t i = 0; terms->entity->kind == KMETA_PARTITION && i < PARTITION_FIELDS; i++)
		s->attributes |= (uint32_t)where_names_field(terms, partition_fields[i].name)
		                 << partition_fields[i].attribute;
	pthread_mutex_init(&s->lock, nullptr);
	pthread_mutex_init(&s->reading, nullptr);
	return s;
}

void where_states_forget(struct where_states *s)
{
	if (!s)
		return;
	pthread_mutex_lock(&s->reading);
	end_side_replay(s);
	pthread_mutex_unlock(&s->reading);
}

void where_states_free(struct where_states *s)
{
	if (!s)
		return;
	end_side_replay(s);
	snapshot_release(&s->form);
	where_room_release(&s->room);
	pthread_mutex_destroy(&s->lock);
	pthread_mutex_destroy(&s->reading);
	free(s->answers.at);
	free(s->path);
	free(s);
}
