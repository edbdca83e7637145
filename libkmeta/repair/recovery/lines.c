/* SPDX-License-Identifier: Apache-2.0 */
/* lines.c: puts lists of names into the lines of the report. */
#include "core/base/quote.h"
#include "repair/recovery/recovery.h"

int64_t recovery_names_shown(const struct recovery *s)
{
	return s->asked->verbose ? INT64_MAX : 10;
}

void name_list_add(const struct recovery *s, struct name_list *list, struct kmeta_bytes name,
                   int32_t partition)
{
	if ((int64_t)list->count++ >= recovery_names_shown(s))
		return;
	buffer_text(&list->names, list->count > 1 ? ", " : "");
	quote_terminal(&list->names, name);
	if (partition >= 0)
		buffer_format(&list->names, "-%d", partition);
}

void name_list_put(const struct recovery *s, struct kmeta_buffer *out, const char *before,
                   struct name_list *list)
{
	const int64_t more = (int64_t)list->count - recovery_names_shown(s);

	buffer_text(out, list->count ? before : "");
	buffer_add(out, list->names.at, list->names.size);
	if (more > 0)
		buffer_format(out, " and %lld more", (long long)more);
	out->failed |= !buffer_close(&list->names);
	list->count = 0;
}

void name_list_say(struct recovery *s, const char *before, struct name_list *list,
                   const char *after)
{
	if (!list->count)
		return;
	name_list_put(s, &s->result.text, before, list);
	buffer_format(&s->result.text, "%s\n", after);
}

void name_list_say_risk(struct recovery *s, const char *before, struct name_list *list,
                        const char *after)
{
	const size_t start = s->result.text.size;

	name_list_say(s, before, list, after);
	recovery_note_risk(s, start);
}

void name_list_say_condition(struct recovery *s, const char *before, struct name_list *list,
                             const char *after)
{
	const size_t start = s->result.text.size;

	buffer_text(&s->result.text, list->count ? recovery_condition_label(s) : "");
	name_list_say(s, before, list, after);
	recovery_note_condition(s, start);
}
