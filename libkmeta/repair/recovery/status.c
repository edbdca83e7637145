/* SPDX-License-Identifier: Apache-2.0 */
/* status.c: collects the losses and risks of a recovery, which decide its exit status. */
#include "repair/recovery/recovery.h"

void recovery_note_loss(struct recovery *s)
{
	s->result.has_loss = true;
}

void recovery_note_risk(struct recovery *s, size_t start)
{
	const struct kmeta_buffer *text = &s->result.text;

	if (text->size <= start)
		return;
	recovery_note_loss(s);
	buffer_add(&s->result.plan.risks, text->at + start, text->size - start);
}

static bool has_install_script(const struct recovery *s)
{
	return s->asked->out_kind == OUT_DIRECTORY && !s->result.is_other_cluster;
}

void recovery_note_condition(struct recovery *s, size_t start)
{
	s->result.has_warning |= s->result.text.size > start;
	if (has_install_script(s))
		recovery_note_risk(s, start);
}

const char *recovery_condition_label(const struct recovery *s)
{
	return has_install_script(s) ? AT_RISK : "warning: ";
}
