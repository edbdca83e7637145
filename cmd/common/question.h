/* SPDX-License-Identifier: Apache-2.0 */
/* question.h: turns the command line of info or verify into the question for a diagnosis. */
#ifndef COMMON_QUESTION_H
#define COMMON_QUESTION_H

#include "command.h"
#include "diagnose/check/check_config.h"
#include "diagnose/quorum/question.h"

enum question_purpose { FOR_FIRST_SCREEN, FOR_ALL_FINDINGS, FOR_START };

/* "own" has the paths, and what the command's own options say. Ends the process without memory. */
static inline struct quorum_question common_question(struct common *c,
                                                     enum question_purpose purpose,
                                                     struct quorum_question own)
{
	if (!configs_apply(&c->configs, own.paths, own.count, &own.verifying))
		common_allocated(c, NULL);
	own.configs = &c->configs;
	own.unsearched = c->unsearched;
	own.empty = c->empty;
	own.report = common_report;
	own.verifying.size = sizeof(own.verifying);
	own.verifying.dialect = c->dialect;
	own.verifying.context = c;
	if (purpose == FOR_FIRST_SCREEN) {
		own.verifying.quick = true;
		own.verifying.jobs = common_jobs(0);
		own.verifying.progress = common_verify_progress;
		own.now = clock_now();
		own.flags = c->flags & ~(unsigned)KMETA_SHOW_COLOR;
	} else if (purpose == FOR_START) {
		own.is_before_start = true;
		/* Naming the roles asks about the start in particular. */
		if (!own.verifying.roles)
			own.verifying.roles = 1u << KMETA_AS_CONTROLLER | 1u << KMETA_AS_BROKER;
	}
	return own;
}

#endif
