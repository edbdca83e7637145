/* SPDX-License-Identifier: Apache-2.0 */
/* start_replay.c: replays a directory as a server does when it starts. */
#include "diagnose/check/start_replay.h"

#include "cluster/state/record_needs.h"
#include "cluster/state/steps.h"
#include "cluster/state/walk.h"
#include "cluster/timeline/freeze.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/log/truncation.h"
#include "core/record/batch.h"
#include "core/record/encode.h"
#include "core/record/kind.h"

/* Entities that try_transaction() may copy: at once, and more for each record. */
enum { FIRST_COPY_BUDGET = 1 << 20, COPIES_PER_RECORD = 1 };

/* The value of Kafka's ZkMigrationState that only brokers of ZooKeeper report. */
enum { MIGRATION_STATE_ZK = 4 };

static const struct servers every_server = BOTH_ROLES(RELEASES_ALL);
static const struct servers every_controller = CONTROLLERS(RELEASES_ALL);

/* Where a reason is. */
struct site {
	const char *file;
	int64_t position, offset;
};

static void stop_at(struct start_replay *s, struct site site, struct servers servers,
                    struct kmeta_finding *why)
{
	finding_locate(why, site.file, site.position, site.offset);
	start_stops_add(s->stops, servers, why);
}

/* ---- levels of features ---- */

/* Stops those of "servers" that lack the level, and those of "strict" for which it is unstable. */
static void require_feature(struct start_replay *s, struct site site, struct feature_level feature,
                            struct servers servers, struct servers strict)
{
	const struct release_support support = releases_of_feature(feature.name, feature.level);
	const struct release_range range =
		releases_range(support.stable ? support.stable : support.unstable);
	const struct servers lacking = BOTH_ROLES(~support.unstable);
	const struct servers unstable = BOTH_ROLES(support.unstable & ~support.stable);
	const int size = feature.name.size < 100 ? (int)feature.name.size : 100;
	const char *name = (const char *)feature.name.data;
	const bool is_current = range.last == KAFKA_NEWEST;
	struct kmeta_finding why;

	if (support.unstable)
		finding_set(&why, KMETA_WRONG_RELEASE, "%.*s %lld needs Kafka %s or %s", size, name,
		            (long long)feature.level,
		            release_series(is_current ? range.first : range.last),
		            is_current ? "later" : "earlier");
	else
		finding_set(&why, feature.level > 0 ? KMETA_UNKNOWN_FEATURE : KMETA_WRONG_RELEASE,
		            "no known release supports %.*s %lld", size, name,
		            (long long)feature.level);
	stop_at(s, site, servers_common(servers, lacking), &why);
	finding_set(&why, KMETA_NEEDS_UNSTABLE,
	            "%.*s %lld needs unstable.feature.versions.enable=true", size, name,
	            (long long)feature.level);
	stop_at(s, site, servers_common(strict, unstable), &why);
}

/* A broker's image takes any level, except those of metadata.version and of the quorum. */
static void judge_feature_record(struct start_replay *s, struct site site,
                                 const struct ahead_record *r)
{
	struct feature_level feature;

	if (record_sets_feature(r->fields, &feature))
		require_feature(s, site, feature,
		                r->record->control || bytes_are(feature.name, "metadata.version")
		                        ? every_server
		                        : every_controller,
		                every_controller);
}

/*
 * The active controller does not register a broker that lacks a current level. A level that no
 * release has cannot be the controller's.
 */
static enum kmeta_status judge_registration(struct start_replay *s, struct site site)
{
	struct feature_level feature;
	struct kmeta_finding why;
	enum kmeta_status status;

	FOR_EACH_ENTITY (entity, s->image, KMETA_FEATURE, &status, &why)
		if (record_sets_feature(entity.fields, &feature) &&
		    releases_of_feature(feature.name, feature.level).unstable)
			require_feature(s, site, feature, every_server, every_server);
	return status == KMETA_OK ? KMETA_OK : KMETA_FAILED;
}

/* ---- transactions ---- */

/*
 * Servers apply the records of a transaction as they come, so they fail on those of an aborted one
 * too. Tries these on a copy of the state. Kafka aborts only its bootstrap and a migration, when the
 * state is small; the budget keeps the time linear for other logs.
 */
static enum kmeta_status try_transaction(struct start_replay *s, struct site site,
                                         struct kmeta_finding *why)
{
	struct kmeta_frozen *frozen;
	struct kmeta_image *copy;
	struct start_rules rules;
	enum kmeta_status status;

	if (!s->image->in_transaction || s->stops->doubt.code != KMETA_SOUND)
		return KMETA_OK;
	for (int kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
		s->copy_budget -= (int64_t)s->image->counts[kind] + 1;
	if (s->copy_budget < 0) {
		start_stops_doubt(s->stops, site.file, site.offset,
		                  "too many aborted transactions; their records were not checked");
		return KMETA_OK;
	}
	frozen = image_freeze(s->image);
	copy = frozen ? image_thaw(frozen) : NULL;
	frozen_free(frozen);
	if (!copy)
		return finding_memory(why);
	start_rules_begin(&rules, s->stops, &s->rules);
	copy->watcher = (struct image_watcher){ .before = start_rules_before, .context = &rules };
	status = image_try_pending(copy, start_rules_violated, &rules, why);
	kmeta_image_free(copy);
	start_rules_release(&rules);
	return status;
}

static enum kmeta_status judge_marker(struct start_replay *s, struct site site,
                                      const struct ahead_record *r, struct kmeta_finding *why)
{
	const int32_t type = r->record->type;

	if (r->record->control) {
		if (type == KMETA_CONTROL_ABORT || type == KMETA_CONTROL_COMMIT) {
			finding_set(why, KMETA_BAD_VALUE,
			            "%s: unexpected transaction marker in the metadata log",
			            r->schema->name);
			stop_at(s, site, every_server, why);
		}
	} else if (type == KMETA_BEGIN_TRANSACTION_RECORD && s->in_checkpoint) {
		finding_set(why, KMETA_BAD_VALUE, "%s: transactions are not allowed in a snapshot",
		            r->schema->name);
		stop_at(s, site, every_server, why);
	} else if (type == KMETA_BEGIN_TRANSACTION_RECORD && s->checkpoint_end &&
	           site.offset == s->checkpoint_end) {
		/*
		 * OffsetControlManager files a loaded state under the checkpoint's end offset. A
		 * transaction needs the state under the offset before its own.
		 */
		finding_set(why, KMETA_CONTROLLER_ENDS,
		            "%s: a transaction begins directly after the newest snapshot",
		            r->schema->name);
		stop_at(s, site, every_controller, why);
	} else if (type == KMETA_ABORT_TRANSACTION_RECORD) {
		return try_transaction(s, site, why);
	}
	return KMETA_OK;
}

/* ---- records ---- */

static enum kmeta_status before_record(void *context, const struct replay *r)
{
	struct start_replay *s = context;
	const enum kmeta_status status =
		start_rules_may_object(&s->rules, r) ? start_rules_before(&s->rules, r) : KMETA_OK;

	return status == KMETA_OK && s->other.before ? s->other.before(s->other.context, r)
	                                             : status;
}

static enum kmeta_status after_record(void *context, const struct replay *r)
{
	const struct start_replay *s = context;

	return s->other.after(s->other.context, r);
}

static bool share_violation(void *context, const struct kmeta_finding *finding)
{
	struct start_replay *s = context;

	start_rules_violated(&s->rules, finding);
	return !s->report || s->report(s->context, finding);
}

void start_replay_begin(struct start_replay *s, struct kmeta_image *image,
                        struct start_stops *stops)
{
	*s = (struct start_replay){ .image = image,
		                    .stops = stops,
		                    .copy_budget = FIRST_COPY_BUDGET };
	image->past.notes_old_settings = true;
	start_rules_begin(&s->rules, stops, NULL);
	start_replay_share(s, NULL, NULL);
}

void start_replay_share(struct start_replay *s, kmeta_report *report, void *context)
{
	s->other = report ? s->image->watcher : (struct image_watcher){ 0 };
	s->report = report;
	s->context = context;
	s->image->watcher = (struct image_watcher){ .before = before_record,
		                                    .after = s->other.after ? after_record : NULL,
		                                    .context = s };
}

static release_set still_starting(const struct start_replay *s)
{
	return servers_releases(s->stops->unstable);
}

/* False: out of memory. */
static bool judge_layout(struct start_replay *s, struct site site, const struct ahead_record *r)
{
	release_set readers = still_starting(s);
	struct kmeta_finding why;

	if (!record_keep_readers(&readers, r, &s->trial))
		return false;
	if (readers == still_starting(s))
		return true;
	if (r->fault) {
		why = *r->fault;
		site.position = why.position;
	} else if (!record_sure_readers(r)) {
		finding_set(&why, KMETA_BAD_FIELD,
		            "%s version %d: contains a field from another version", r->schema->name,
		            r->record->version);
	} else {
		finding_set(&why, KMETA_WRONG_RELEASE,
		            "%s version %d uses the record layout of Kafka %s to %s",
		            r->schema->name, r->record->version,
		            release_series(r->schema->first_release),
		            release_series(r->schema->last_release));
	}
	stop_at(s, site, (struct servers)BOTH_ROLES(~readers), &why);
	return true;
}

static enum kmeta_status apply_decoded(struct start_replay *s, const struct kmeta_batch *batch,
                                       struct site site, const struct ahead_record *r,
                                       struct kmeta_finding *why)
{
	judge_feature_record(s, site, r);
	if (judge_marker(s, site, r, why) != KMETA_OK)
		return KMETA_FAILED;
	return ahead_apply(r, s->image, batch, share_violation, s, why);
}

/*
 * Applies a malformed record that servers accept. It is encoded again, since the image keeps the
 * bytes until the end of a transaction.
 */
static enum kmeta_status apply_malformed(struct start_replay *s, const struct kmeta_batch *batch,
                                         struct site site, struct kmeta_record record,
                                         struct kmeta_finding *why)
{
	struct ahead_record r = { .record = &record, .fields = &s->trial };

	if (record_decode_in(releases_range(still_starting(s)).last, &record, &s->trial) !=
	    KMETA_OK)
		return finding_memory(why);
	r.schema = s->trial.schema;
	s->rewritten.size = 0;
	encode_fields(&s->rewritten, r.schema, &s->trial);
	record.value = kmeta_buffer_bytes(&s->rewritten);
	record.version = r.schema->version;
	record.body = IMAGE_FRAME;
	return s->rewritten.failed ? finding_memory(why) : apply_decoded(s, batch, site, &r, why);
}

/* A log without bootstrap records is from a release before 4.4, which loads that checkpoint as state. */
static void begin_log_after_format(struct start_replay *s, int32_t first_type)
{
	if (first_type == KMETA_BEGIN_TRANSACTION_RECORD ||
	    first_type == KMETA_FEATURE_LEVEL_RECORD)
		image_forget_format(s->image);
	s->has_format = false;
}

enum kmeta_status start_replay_record(struct start_replay *s, const struct kmeta_batch *batch,
                                      const struct ahead_record *r, struct kmeta_finding *why)
{
	const struct site site = { batch->file, r->record->position, r->record->offset };

	if (s->has_format && !r->record->control)
		begin_log_after_format(s, r->record->type);
	s->copy_budget += COPIES_PER_RECORD;
	if (still_starting(s) & ~record_sure_readers(r) && !judge_layout(s, site, r))
		return finding_memory(why);
	if (r->partition)
		return ahead_apply(r, s->image, batch, share_violation, s, why);
	if (!r->fault)
		return apply_decoded(s, batch, site, r, why);
	return still_starting(s) ? apply_malformed(s, batch, site, *r->record, why) : KMETA_OK;
}

/* ---- files ---- */

/* "offsets" NULL: the file is a checkpoint. Otherwise it becomes the offsets that are left. */
static enum kmeta_status replay_step(struct start_replay *s, struct steps *steps,
                                     struct kmeta_range *offsets, struct kmeta_finding *why)
{
	const enum log_step step = steps_next(steps, why);

	if (step == STEP_RECORD)
		return start_replay_record(s, &steps->batch, &steps->record, why);
	if (step == STEP_BATCH && offsets)
		offsets->first = offset_after(steps->batch.last_offset);
	if (step != STEP_DAMAGE)
		return steps_status(step);
	/* Kafka does not look at the offsets of records, or at bytes after the last one. */
	if (why->code == KMETA_BAD_OFFSET || why->code == KMETA_SLACK)
		return KMETA_OK;
	if (offsets && truncation_spares(why))
		return why->offset < offsets->first ? KMETA_OK : KMETA_DAMAGED;
	return offsets && finding_cuts_log(why->code) ? KMETA_END : KMETA_DAMAGED;
}

static enum kmeta_status replay_one_file(struct start_replay *s, const char *path,
                                         struct kmeta_range *offsets, struct kmeta_dialect *dialect)
{
	const struct kmeta_source_options window = { .offsets = offsets, .regular = true };
	struct steps steps = { .dialect = *dialect };
	struct kmeta_finding why;
	enum kmeta_status status = steps_open(&steps, path, NULL, window, s->image, &why);

	s->in_checkpoint = !offsets;
	while (status == KMETA_OK && still_starting(s)) {
		status = replay_step(s, &steps, offsets, &why);
		/* Findings outlive the source, which owns the name in the batch. */
		steps.batch.file = path;
	}
	steps_close(&steps);
	*dialect = steps.dialect;
	if (status == KMETA_OK || status == KMETA_END)
		return KMETA_OK;
	why.file = path;
	if (status == KMETA_FAILED || why.code == KMETA_BAD_CODEC)
		start_stops_doubt(s->stops, path, why.offset, why.message);
	else
		start_stops_add(s->stops, every_server, &why);
	return why.code == KMETA_OUT_OF_MEMORY ? KMETA_FAILED : KMETA_OK;
}

enum kmeta_status start_replay_checkpoint(struct start_replay *s, const char *path,
                                          struct kmeta_dialect *dialect)
{
	return replay_one_file(s, path, NULL, dialect);
}

void start_replay_judge_checkpoint(struct start_replay *s, const struct logdir_file *checkpoint)
{
	s->checkpoint_end = checkpoint->offset;
	s->has_format = !checkpoint->offset && !start_replay_is_new(s);
	if (!s->image->moment.level && s->image->counts[KMETA_FEATURE])
		start_stops_doubt(s->stops, checkpoint->path, -1,
		                  "the snapshot has features, but no metadata.version");
}

enum kmeta_status start_replay_log(struct start_replay *s, const struct logdir_files *segments,
                                   struct kmeta_range offsets, struct kmeta_dialect *dialect)
{
	for (size_t i = 0; i < segments->count && offsets.first <= offsets.last &&
	                   s->stops->doubt.code == KMETA_SOUND;
	     i++) {
		if (i + 1 < segments->count && segments->at[i + 1].offset <= offsets.first)
			continue;
		if (replay_one_file(s, segments->at[i].path, &offsets, dialect) != KMETA_OK)
			return KMETA_FAILED;
	}
	return KMETA_OK;
}

/* ---- the final state ---- */

bool start_replay_is_new(const struct start_replay *s)
{
	/* The state of the migration from ZooKeeper always exists. */
	for (int kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
		if (kind != KMETA_VOTER && kind != KMETA_ZK_MIGRATION &&
		    kmeta_image_count(s->image, (enum kmeta_entity_kind)kind))
			return false;
	return true;
}

/* What Kafka's ActivationRecordsGenerator refuses when a controller becomes the active one. */
static void judge_activation(struct start_replay *s, struct site site)
{
	const struct item *migration =
		image_item(s->image, KMETA_ZK_MIGRATION, (struct kmeta_bytes){ NULL, 0 });
	const int64_t level = s->image->moment.level;
	struct kmeta_finding why;

	if (s->image->in_transaction && (level || !start_replay_is_new(s)) &&
	    level < record_level(KMETA_BEGIN_TRANSACTION_RECORD, 0)) {
		finding_set(&why, KMETA_CONTROLLER_ENDS,
		            "a transaction is open, but metadata.version %lld does not support "
		            "transactions",
		            (long long)level);
		stop_at(s, site, every_controller, &why);
	}
	if (migration && migration->value[IMAGE_FRAME] == MIGRATION_STATE_ZK &&
	    level >= record_level(KMETA_ZK_MIGRATION_STATE_RECORD, 0)) {
		finding_set(&why, KMETA_CONTROLLER_ENDS, "zkMigrationState is %d",
		            MIGRATION_STATE_ZK);
		stop_at(s, site, (struct servers)CONTROLLERS(RELEASES_UNTIL(KAFKA_3_9)), &why);
	}
}

enum kmeta_status start_replay_end(struct start_replay *s, const char *directory,
                                   struct start_state *state)
{
	const struct site site = { directory, -1, -1 };
	struct kmeta_finding why;

	*state = (struct start_state){ true, s->image->quorum.kraft_version,
		                       s->image->counts[KMETA_VOTER] };
	if (try_transaction(s, site, &why) != KMETA_OK)
		return KMETA_FAILED;
	judge_activation(s, site);
	if (!s->image->moment.level && !start_replay_is_new(s)) {
		finding_set(&why, KMETA_WRONG_RELEASE,
		            "metadata.version is not set; Kafka 4.0 and later require it");
		stop_at(s, site, (struct servers)BOTH_ROLES(~releases_of_level(0).unstable), &why);
	}
	return judge_registration(s, site);
}

void start_replay_release(struct start_replay *s)
{
	if (s->image)
		s->image->watcher = s->other;
	start_rules_release(&s->rules);
	kmeta_fields_release(&s->trial);
	kmeta_buffer_release(&s->rewritten);
	*s = (struct start_replay){ 0 };
}
