/* SPDX-License-Identifier: Apache-2.0 */
/* judge.h: verifies the inputs in the background, as kmeta-verify does. */
#ifndef BROWSE_MODEL_JUDGE_H
#define BROWSE_MODEL_JUDGE_H

#include "core/base/findings.h"
#include "core/print/headline.h"
#include "job.h"

struct model;

/* It borrows nothing: verifying cannot be stopped, and quitting does not wait for it. */
struct judgement {
	struct job job;
	char **paths;
	size_t count;
	const char *dialect; /* an argument of the process */
	bool has_pipe;       /* the first path is kmeta's copy of it, from which no server starts */
	bool gives_way;
	int edition;       /* of the files, */
	int64_t bytes;     /* their size, */
	int64_t idle_from; /* and where their last no-ops begin */
	uint64_t others_hash;
	int64_t begun, ended;

	char verdict[400]; /* the first line of kmeta-verify */
	enum verdict_word word;
	int64_t offset; /* of the damage; -1: the verdict names none */
	enum kmeta_severity severity;
	struct findings findings;
};

struct judge {
	struct judgement *known, *coming; /* NULL: none */
};

/* False if all inputs are running clusters, whose copies are kmeta's own. */
bool judge_has_work(const struct model *m);

/* Takes a result, and verifies again if the files have changed. True if a result has just come. */
bool judge_tick(struct model *m, bool wait);
void judge_release(struct judge *judge);

/* True if the log has gained more than no-ops since the verdict, or another input has changed. */
bool judge_is_old(const struct model *m);

/* KMETA_NOTE also while there is no verdict. */
enum kmeta_severity judge_severity(const struct model *m);

/* Returns the number of the input that has a file, from 0 on, or SIZE_MAX. The file may be NULL. */
size_t judge_input_of(const struct model *m, const char *file);

#endif
