/* SPDX-License-Identifier: Apache-2.0 */
/* tree.h: how the tree of a state is built, line by line. */
#ifndef BROWSE_VIEWS_TREE_H
#define BROWSE_VIEWS_TREE_H

#include "state.h"

/* Of the lines of partitions, below their topics. */
enum { PARTITION_DEPTH = 2 };

/* The input and output of the tree. While the task runs, only the task may use them. */
struct tree {
	struct state_state *view;
	const struct model *model;
	struct content *content;
	const struct kmeta_image *image;
	unsigned flags;
	struct job *job;
	struct kmeta_buffer path;
	bool is_checkpoint;
	struct tree_search *search; /* NULL: build the tree, else search it */
	int64_t done, total;        /* entities */
};

/* True if the user has stopped the task, or the search has ended. */
bool tree_is_enough(const struct tree *t);

/* Begins the line of a path, with "name" as its text. Returns true if the line is unfolded. */
bool tree_branch(struct tree *t, int depth, struct kmeta_bytes path, const char *name,
                 size_t name_size, bool foldable);

/* Gives the current line a colour, or none (0), in addition to the mark of changed lines. */
void tree_color(struct tree *t, unsigned color);

void tree_end_line(struct tree *t);

/* In a search: checks the new lines, and drops them. */
void tree_look(struct tree *t);

/* Adds the problems of the state, as in kmeta-image --problems. */
void tree_problems(struct tree *t);

#endif
