/* SPDX-License-Identifier: Apache-2.0 */
/* recovery.c: runs the decisions in their order. */
#include "repair/recovery/recovery.h"

#include <stdlib.h>

#include "repair/rewrite/entities.h"

/* Another cluster does not start beside the records of this one. */
static enum kmeta_status keep_settings_at_end(struct recovery *s, struct kmeta_finding *why)
{
	struct kmeta_image *end = s->latest ? s->latest : s->state;

	if ((s->settings_at_end && !s->edit.on_disks) || s->is_other_cluster ||
	    !recovery_is_shaped(s))
		return KMETA_OK;
	kmeta_image_free(s->settings_at_end);
	s->settings_at_end = entities_copy_settings(s->edit.on_disks ? s->edit.on_disks : end);
	return s->settings_at_end ? KMETA_OK : finding_memory(why);
}

static enum kmeta_status decide_on_bootstrap(struct recovery *s, struct kmeta_finding *why)
{
	return recovery_leave_out(s, why) == KMETA_OK ? recovery_make_bootstrap(s, why)
	                                              : KMETA_FAILED;
}

static enum kmeta_status decide_on_state(struct recovery *s, struct kmeta_finding *why)
{
	if (recovery_read_nodes(s, why) != KMETA_OK || recovery_follow_disks(s, why) != KMETA_OK ||
	    recovery_check_edit(s, true, why) != KMETA_OK ||
	    keep_settings_at_end(s, why) != KMETA_OK || recovery_leave_out(s, why) != KMETA_OK ||
	    recovery_check_configs(s, why) != KMETA_OK || recovery_rewrite(s, why) != KMETA_OK ||
	    recovery_settle(s, why) != KMETA_OK || recovery_hold(s, why) != KMETA_OK)
		return KMETA_FAILED;
	recovery_explain_risks(s);
	return KMETA_OK;
}

enum kmeta_status recovery_decide(struct recovery *s, struct kmeta_finding *why)
{
	if (recovery_find_edit(s, why) != KMETA_OK ||
	    recovery_check_edit(s, false, why) != KMETA_OK ||
	    recovery_explain_choice(s, why) != KMETA_OK ||
	    (s->bootstrap ? decide_on_bootstrap(s, why) : decide_on_state(s, why)) != KMETA_OK)
		return KMETA_FAILED;
	recovery_make_plan(s);
	if (recovery_guard(s, why) != KMETA_OK)
		return KMETA_FAILED;
	return s->text.failed || plan_has_failed(&s->plan) ? finding_memory(why) : KMETA_OK;
}

void recovery_release(struct recovery *s)
{
	struct voters *const lists[] = { &s->voters_of_state,     &s->controllers,  &s->elected,
		                         &s->more_of_state,       &s->voters_given, &s->endpoints,
		                         &s->more_of_controllers, &s->configured };

	for (size_t n = 0; n < sizeof(lists) / sizeof(lists[0]); n++)
		voters_release(lists[n]);
	node_set_release(&s->voter_ids);
	node_set_release(&s->brokers);
	node_set_release(&s->kept);
	kmeta_buffer_release(&s->text);
	kmeta_buffer_release(&s->unsettled.names);
	plan_release(&s->plan);
	replicas_release(&s->replicas);
	kmeta_image_free(s->state);
	kmeta_image_free(s->latest);
	kmeta_image_free(s->settings_at_end);
	kmeta_image_free(s->edit.state);
	kmeta_image_free(s->edit.on_disks);
	byte_set_release(&s->edit.entities);
	byte_set_release(&s->edit.leaders);
	kmeta_buffer_release(&s->former.names);
	byte_set_release(&s->brought_back);
	byte_set_release(&s->stripped);
	kmeta_buffer_release(&s->left_out_paths);
	alter_release(&s->release);
	kmeta_merge_close(s->merge);
	histories_release(&s->histories);
	free(s->logs.at);
	disk_list_release(&s->disks);
	disk_free(s->bootstrap_disk);
}
