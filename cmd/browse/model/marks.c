/* SPDX-License-Identifier: Apache-2.0 */
/* marks.c: places in the log that the user marked by a letter. */
#include "marks.h"

#include "model.h"

static struct mark *mark_of(struct model *m, int letter)
{
	const int number = letter - 'a';

	return number >= 0 && number < MARKS ? &m->marks.at[number] : NULL;
}

void marks_set(struct model *m, int letter)
{
	struct mark *mark = mark_of(m, letter);

	if (!mark || !m->cursor.there) {
		model_say(m, "invalid mark: expected a-z");
		return;
	}
	*mark = (struct mark){ true, cursor_spot(m) };
	m->marks.last = letter - 'a';
	m->marks.are_kept = false;
	model_say(m, "mark %c set: press '%c to return, or d to diff against it", letter, letter);
}

void marks_go(struct model *m, int letter)
{
	const struct mark *mark = mark_of(m, letter);

	if (!mark || !mark->set)
		model_say(m, "mark not set");
	else
		cursor_go_spot(m, &mark->spot);
}
