/* SPDX-License-Identifier: Apache-2.0 */
/* recovery.c: runs the decisions in their order. */
#include "repair/recovery/recovery.h"

#include <stdlib.h>

#include "repair/rewrite/entities.h"

/* ---- the hold ---- */

/* A twin of another input, or a broker's log without its partitions. */
static bool has_copied_log(const struct recovery *s)
{
	for (size_t n = 0; n < s->logs.count; n++)
		if (s->logs.at[n]->in_state.is_copy ||
		    (s->logs.at[n]->node.id < 0 && s->logs.at[n]->node.has_directory_id))
			return true;
	return false;
}

/* Returns a lack that the logs of the stopped nodes do not show. */
static enum witness_lack lack_of_recovery(const struct recovery *s)
{
	if (s->has_lost_records || s->asked->past_holes || s->logs.count != s->disks.count)
		return WITNESS_INCOMPLETE;
	return recovery_restarts_cluster(s) && has_copied_log(s) ? WITNESS_COPY : WITNESS_FOUND;
}

/* Call it before the state is changed. Another cluster does not start beside the records of this one. */
static enum kmeta_status find_recovery_witness(struct recovery *s, struct kmeta_finding *why)
{
	const bool restarts = recovery_restarts_cluster(s);
	const struct witness_inputs inputs = {
		.disks = s->logs,
		.merge = s->merge,
		.end = s->asked->point.kind == KMETA_POINT_END ? s->state : s->latest,
		.load = &s->asked->load,
		.wants_configs = true,
		.needs_brokers = restarts || s->asked->out_kind == OUT_DIRECTORY,
		.voters = restarts ? &s->old_voter_ids : NULL,
		.brokers = recovery_brokers(s),
	};
	struct witness *w = &s->witness;

	if (s->result.is_other_cluster)
		return KMETA_OK;
	if (witness_find(w, &inputs, why) != KMETA_OK)
		return KMETA_FAILED;
	if (w->seems_current && lack_of_recovery(s) != WITNESS_FOUND) {
		w->lack = lack_of_recovery(s);
		w->seems_current = false;
	}
	s->result.has_warning |= s->edit.text && !w->seems_current;
	if (w->configs || !recovery_is_shaped(s))
		return KMETA_OK;
	w->configs = entities_copy_settings(s->edit.on_disks ? s->edit.on_disks
	                                    : s->latest      ? s->latest
	                                                     : s->state);
	return w->configs ? KMETA_OK : finding_memory(why);
}

static enum hold_mode mode_of_hold(const struct recovery *s)
{
	const bool is_conversion = s->asked->out_kind != OUT_DIRECTORY &&
	                           !recovery_restarts_cluster(s) && !recovery_is_shaped(s);
	const bool is_unchanged = s->asked->exact || s->asked->keep_log || is_conversion;

	if (s->asked->no_hold || (is_unchanged && s->edit.text))
		return HOLD_OFF;
	return is_unchanged ? HOLD_WARNS : HOLD_ON;
}

static enum kmeta_status hold_result(struct recovery *s, struct kmeta_finding *why)
{
	if (s->result.is_other_cluster || s->asked->left_out_kinds & 1u << KMETA_PARTITION)
		return KMETA_OK;
	return recovery_hold(s, &s->witness, mode_of_hold(s), why);
}

/* ---- all decisions ---- */

static enum kmeta_status decide_on_bootstrap(struct recovery *s, struct kmeta_finding *why)
{
	return recovery_leave_out(s, why) == KMETA_OK ? recovery_make_bootstrap(s, why)
	                                              : KMETA_FAILED;
}

static void find_missing_disks(struct recovery *s)
{
	const bool has_steps = s->asked->out_kind == OUT_DIRECTORY;

	if (!s->replicas.count || s->asked->left_out_kinds & 1u << KMETA_PARTITION)
		return;
	if (has_steps)
		recovery_find_awaited_brokers(s);
	if (has_steps || recovery_restarts_cluster(s) || node_set_count(&s->asked->kept))
		recovery_find_partial_brokers(s);
}

static enum kmeta_status decide_on_state(struct recovery *s, struct kmeta_finding *why)
{
	if (recovery_read_nodes(s, why) != KMETA_OK ||
	    recovery_read_partitions(s, why) != KMETA_OK ||
	    find_recovery_witness(s, why) != KMETA_OK ||
	    recovery_follow_disks(s, why) != KMETA_OK ||
	    recovery_check_edit(s, true, why) != KMETA_OK ||
	    recovery_leave_out(s, why) != KMETA_OK || recovery_check_configs(s, why) != KMETA_OK ||
	    recovery_rewrite(s, why) != KMETA_OK || recovery_settle(s, why) != KMETA_OK ||
	    hold_result(s, why) != KMETA_OK)
		return KMETA_FAILED;
	find_missing_disks(s);
	recovery_explain_risks(s);
	recovery_explain_unseen_leaders(s);
	return KMETA_OK;
}

enum kmeta_status recovery_decide(struct recovery *s, struct kmeta_finding *why)
{
	if (recovery_find_edit(s, why) != KMETA_OK ||
	    recovery_check_edit(s, false, why) != KMETA_OK ||
	    recovery_explain_choice(s, why) != KMETA_OK ||
	    (s->asked->bootstrap ? decide_on_bootstrap(s, why) : decide_on_state(s, why)) !=
	            KMETA_OK)
		return KMETA_FAILED;
	recovery_make_plan(s);
	if (recovery_guard(s, why) != KMETA_OK)
		return KMETA_FAILED;
	return s->result.text.failed || plan_has_failed(&s->result.plan) ? finding_memory(why)
	                                                                 : KMETA_OK;
}

void recovery_question_release(struct recovery_question *asked)
{
	node_set_release(&asked->kept);
	kmeta_buffer_release(&asked->other_arguments);
	kmeta_buffer_release(&asked->left_out_paths);
}

void recovery_release(struct recovery *s)
{
	struct voters *const lists[] = {
		&s->voters_of_state,     &s->controllers,  &s->elected,
		&s->more_of_state,       &s->voters_given, &s->result.endpoints,
		&s->more_of_controllers, &s->configured
	};

	for (size_t n = 0; n < sizeof(lists) / sizeof(lists[0]); n++)
		voters_release(lists[n]);
	node_set_release(&s->result.voter_ids);
	node_set_release(&s->old_voter_ids);
	node_set_release(&s->brokers);
	kmeta_buffer_release(&s->result.text);
	kmeta_buffer_release(&s->unsettled.names);
	plan_release(&s->result.plan);
	replicas_release(&s->replicas);
	kmeta_image_free(s->state);
	kmeta_image_free(s->latest);
	kmeta_image_free(s->witness.configs);
	kmeta_image_free(s->edit.state);
	kmeta_image_free(s->edit.on_disks);
	byte_set_release(&s->edit.entities);
	byte_set_release(&s->edit.leaders);
	kmeta_buffer_release(&s->former.names);
	byte_set_release(&s->brought_back);
	byte_set_release(&s->guessed);
	alter_release(&s->result.release);
	kmeta_merge_close(s->merge);
	histories_release(&s->histories);
	free(s->logs.at);
	disk_list_release(&s->disks);
	disk_free(s->bootstrap_disk);
}
