/* SPDX-License-Identifier: Apache-2.0 */
/* choice.c: says which log was taken, and in entities what that keeps and loses. */
#include "cluster/changes/diff.h"
#include "core/base/quote.h"
#include "core/print/forms.h"
#include "repair/merge/merge_disks.h"
#include "repair/recovery/recovery.h"
#include "repair/rewrite/entities.h"

/* ---- differences ---- */

struct differences {
	struct recovery *s;
	bool only_undone; /* by going back in a recovery */
	struct roll of[KMETA_CHANGED + 1];
	int64_t all;
	struct kmeta_buffer topic; /* the key of the last one that was added or removed */
};

static bool roll_change(void *context, const struct kmeta_change *change)
{
	struct differences *d = context;
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	const enum kmeta_change_kind kind = kmeta_change_kind(change);

	if (d->only_undone && !earlier_undoes(d->s->state, d->s->latest, entity))
		return true;
	if (entity->kind == KMETA_TOPIC)
		buffer_set(&d->topic, entity->key);
	/* A topic stands for its partitions, whose keys begin with its own. */
	if (entity->kind == KMETA_PARTITION && d->topic.size && entity->key.size > d->topic.size &&
	    !memcmp(entity->key.data, d->topic.at, d->topic.size))
		return true;
	d->all++;
	roll_add(&d->of[kind], entity,
	         entity->kind == KMETA_PARTITION && kind == KMETA_CHANGED
	                 ? 0
	                 : recovery_names_shown(d->s));
	return true;
}

/* Ends a line with the differences, and releases them. */
static void end_with_differences(struct kmeta_buffer *out, struct differences *d)
{
	static const char *const leads[] = { [KMETA_ADDED] = "",
		                             [KMETA_REMOVED] = "the removal of ",
		                             [KMETA_CHANGED] = "changes to " };
	const char *between = "";

	for (size_t kind = 0; kind <= KMETA_CHANGED; kind++) {
		if (d->of[kind].all) {
			buffer_text(out, between);
			roll_put(out, leads[kind], &d->of[kind]);
			between = "; ";
		}
		roll_release(&d->of[kind]);
	}
	buffer_text(out, d->all ? "\n" : "no state changes\n");
	kmeta_buffer_release(&d->topic);
}

/* ---- disks ---- */

static void begin_disk_line(struct recovery *s, const char *what, size_t n)
{
	buffer_format(&s->result.text, "%s: ", what);
	names_put_word(&s->result.text, s->logs.at[n]->info.address);
}

/* A damaged disk has no state of its own, and the merged log may have none that early. */
static enum kmeta_status explain_behind(struct recovery *s, size_t n, struct kmeta_finding *why)
{
	const struct kmeta_point end = point_at_offset(copy_of_log(s, n)->end_offset);
	struct kmeta_image *own = source_other_state(s, NULL, end);
	struct differences d = { .s = s };
	enum kmeta_status status;

	own = own ? own : source_other_state(s, s->logs.at[n]->info.address, end);
	begin_disk_line(s, "behind", n);
	if (!own) {
		buffer_text(&s->result.text, " cannot be compared: it has no usable metadata\n");
		return KMETA_OK;
	}
	status = diff_states(own, s->state, roll_change, &d, why);
	buffer_text(&s->result.text, " lacks ");
	end_with_differences(&s->result.text, &d);
	kmeta_image_free(own);
	return status;
}

static enum kmeta_status explain_branch(struct recovery *s, size_t n, struct kmeta_finding *why)
{
	const struct kmeta_merge_copy *copy = copy_of_log(s, n);
	struct kmeta_image *fork = source_other_state(s, s->logs.at[n]->info.address,
	                                              point_at_offset(copy->differs_from));
	struct kmeta_image *own = fork ? source_other_state(s, s->logs.at[n]->info.address,
	                                                    point_at_offset(copy->end_offset))
	                               : NULL;
	struct differences d = { .s = s };
	const enum kmeta_status status =
		own ? diff_states(fork, own, roll_change, &d, why) : KMETA_OK;

	if (!own || d.all)
		recovery_note_loss(s);
	s->has_lost_records |= !own || d.all;
	begin_disk_line(s, !own || d.all ? "lost" : "dropped", n);
	buffer_format(&s->result.text, " diverges at offset %lld; its branch contains ",
	              (long long)copy->differs_from);
	if (own)
		end_with_differences(&s->result.text, &d);
	else
		buffer_text(&s->result.text, "records that cannot be replayed\n");
	kmeta_image_free(fork);
	kmeta_image_free(own);
	return status;
}

static bool is_most_advanced(const struct recovery *s, const struct kmeta_merge_copy *copy)
{
	const struct kmeta_merge_copy *best = copy_of_log(s, merge_newest_copy(s->merge));

	return copy->differs_from < 0 && !merge_copy_order(copy, best);
}

static void list_disks(struct recovery *s)
{
	for (size_t n = 0; n < s->logs.count; n++) {
		const struct kmeta_merge_copy *copy = copy_of_log(s, n);

		begin_disk_line(s, "disk", n);
		if (copy->node.id >= 0)
			buffer_format(&s->result.text, " (node %d)", copy->node.id);
		if (copy->end_offset)
			buffer_format(&s->result.text, " ends in epoch %d at offset %lld",
			              copy->last_epoch, (long long)copy->end_offset - 1);
		else
			buffer_text(&s->result.text, " has no metadata records");
		buffer_format(&s->result.text, "%s%s\n",
		              copy->damage.code == KMETA_SOUND ? "" : " (corrupt)",
		              is_most_advanced(s, copy) ? ": the most up-to-date log" : "");
	}
}

static enum kmeta_status explain_disks(struct recovery *s, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	list_disks(s);
	for (size_t n = 0; n < s->logs.count && status == KMETA_OK; n++) {
		const struct kmeta_merge_copy *copy = copy_of_log(s, n);

		if (copy->differs_from >= 0)
			status = explain_branch(s, n, why);
		else if (copy->end_offset && copy->end_offset < s->moment.end_offset &&
		         s->logs.at[n] != s->edit.text)
			status = explain_behind(s, n, why);
	}
	return status;
}

/* ---- the log ---- */

/* The state was loaded, so a checkpoint makes up for every gap before it. */
static void explain_doubts(struct recovery *s)
{
	const struct kmeta_merged *m = kmeta_merge_outcome(s->merge);
	const size_t before = s->result.text.size;

	if (s->asked->point.kind == KMETA_POINT_END && merge_has_lost_end(s->merge))
		buffer_format(&s->result.text, LOST_END,
		              (long long)m->gaps[m->gaps_count - 1].first);
	for (size_t i = 0; i < m->checkpoints_count; i++)
		if (m->checkpoints[i].contradicts) {
			quote_after(&s->result.text, "dropped: ", bytes_of(m->checkpoints[i].path));
			buffer_text(&s->result.text, " is inconsistent with the log\n");
		}
	for (size_t i = 0; i < m->doubts_count; i++) {
		buffer_format(&s->result.text, "doubtful: offset %lld in ",
		              (long long)m->doubts[i].offset);
		names_put_word(&s->result.text, m->doubts[i].file);
		buffer_format(&s->result.text, ": %s\n", m->doubts[i].message);
	}
	if (s->result.text.size > before)
		recovery_note_loss(s);
	s->has_lost_records |= s->result.text.size > before;
}

static enum kmeta_status explain_going_back(struct recovery *s, struct kmeta_finding *why)
{
	const long long end = kmeta_image_moment(s->latest).end_offset;
	struct differences d = { .s = s };
	enum kmeta_status status;

	if (end <= s->moment.end_offset) {
		buffer_format(&s->result.text, "undone: nothing, since the log ends @%lld\n", end);
		return KMETA_OK;
	}
	d.only_undone = recovery_follows_disks(s);
	status = diff_states(s->state, s->latest, roll_change, &d, why);
	buffer_format(&s->result.text, "undone: rolling back from @%lld to @%lld discards ", end,
	              (long long)s->moment.end_offset);
	end_with_differences(&s->result.text, &d);
	buffer_format(
		&s->result.text,
		"if the quorum is still running, you can revert configs, ACLs and quotas without "
		"downtime: kmeta diff -o sh DIR@AFTER DIR@%lld (AFTER is the offset or time just "
		"after the unwanted change)\n",
		(long long)s->moment.end_offset);
	if (d.only_undone)
		buffer_text(&s->result.text,
		            "kept at their latest values, because broker data is not rolled "
		            "back: topics, partitions, brokers, features and producer IDs. Use "
		            "--topics=NAME to restore a deleted topic\n");
	return status;
}

static void explain_logs_left_out(struct recovery *s)
{
	for (size_t n = 0, used = 0; s->asked->log_of && n < s->disks.count; n++) {
		const struct disk *disk = s->disks.at[n];

		if (used < s->logs.count && s->logs.at[used] == disk) {
			used++;
		} else if (disk_has_records(disk)) {
			buffer_text(&s->result.text, "left out because of --log-of: the log in ");
			quote_name(&s->result.text, disk->info.address);
			buffer_format(&s->result.text, ", with %s\n",
			              form_count((int64_t)disk->info.topics, "topic").at);
		}
	}
}

static bool say_edit(void *context, const struct kmeta_change *change)
{
	struct differences *d = context;

	if (d->all++ < recovery_names_shown(d->s)) {
		buffer_text(&d->s->result.text, "differs from the metadata on disk: ");
		kmeta_change_text(&d->s->result.text, NULL, change, NULL, 0);
		buffer_char(&d->s->result.text, '\n');
	}
	return true;
}

static enum kmeta_status explain_edit(struct recovery *s, struct kmeta_finding *why)
{
	struct differences d = { .s = s };

	if (!s->edit.is_checked)
		return KMETA_OK;
	if (diff_states(s->edit.on_disks, s->state, say_edit, &d, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!d.all)
		buffer_text(&s->result.text, "the dump matches the metadata on disk\n");
	if (d.all > recovery_names_shown(s))
		buffer_format(&s->result.text, "and %lld more differences (use -v to show all)\n",
		              (long long)(d.all - recovery_names_shown(s)));
	return KMETA_OK;
}

enum kmeta_status recovery_explain_choice(struct recovery *s, struct kmeta_finding *why)
{
	explain_logs_left_out(s);
	if (s->logs.count > 1 && explain_disks(s, why) != KMETA_OK)
		return KMETA_FAILED;
	if (s->edit.text && explain_edit(s, why) != KMETA_OK)
		return KMETA_FAILED;
	if (s->merge)
		explain_doubts(s);
	if (s->latest)
		return explain_going_back(s, why);
	if (s->asked->point.kind != KMETA_POINT_END && s->asked->out_kind == OUT_DIRECTORY)
		buffer_text(&s->result.text,
		            "undone: all records after that point; kmeta cannot replay them, so it "
		            "cannot list what they changed\n");
	return KMETA_OK;
}
