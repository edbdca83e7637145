/* SPDX-License-Identifier: Apache-2.0 */
/* steps.c: finds the steps of the first screen, for directories in which kmeta-verify finds a fault. */
#include <sys/stat.h>

#include "plan/advice.h"
#include "plan/variables.h"
#include "verify.h"

static bool are_whole_directories(const struct verify *v, char *const *paths, size_t count)
{
	struct stat st;

	for (size_t i = 0; i < count; i++)
		if (v->library.points[i].kind != KMETA_POINT_END || stat(paths[i], &st) < 0 ||
		    !S_ISDIR(st.st_mode))
			return false;
	return true;
}

void verify_find_steps(struct verify *v, char *const *paths, size_t count)
{
	struct quorum q = { .verifying = v->library, .configs = &v->common.configs };
	struct plan plan = { 0 };
	struct kmeta_finding ignored; /* the findings have said it */

	q.verifying.checks = KMETA_CHECK_ALL;
	q.verifying.checksum_only = false;
	q.verifying.points = NULL;
	q.verifying.findings_limit = 0;
	/* The steps for several disks depend on how they fit together. */
	if ((count == 1 || v->library.checks & KMETA_CHECK_NODES) &&
	    are_whole_directories(v, paths, count) &&
	    quorum_judge_disks(&q, (const char *const *)paths, count, &ignored) == KMETA_OK &&
	    q.count && q.trouble != TROUBLE_NONE) {
		plan_advise(&plan, &q);
		plan_set_variables(&plan, q.configs);
		if (v->format == VERIFY_JSON)
			plan_put_json(&v->steps, &plan);
		else
			plan_put_text(&v->steps, &plan, false);
	}
	plan_release(&plan);
	quorum_release(&q);
}
