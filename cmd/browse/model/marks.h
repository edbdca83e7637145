/* SPDX-License-Identifier: Apache-2.0 */
/* marks.h: places in the log that the user marked by a letter. */
#ifndef BROWSE_MODEL_MARKS_H
#define BROWSE_MODEL_MARKS_H

#include "cursor.h"

struct model;

enum { MARKS = 26 };

struct mark {
	bool set;
	struct spot spot;
};

struct marks {
	struct mark at[MARKS];
	int last;      /* the newest mark; -1: none */
	bool are_kept; /* saved in a session since the last change */
};

/* Mark the cursor's line with a letter, or go to that mark. A message reports a failure. */
void marks_set(struct model *m, int letter);
void marks_go(struct model *m, int letter);

#endif
