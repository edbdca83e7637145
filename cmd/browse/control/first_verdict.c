/* SPDX-License-Identifier: Apache-2.0 */
/* first_verdict.c: shows the first line of kmeta-info, which is found while the user already browses. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/path.h"
#include "browser.h"
#include "quorum/quorum.h"

/* It borrows nothing from the browser: verifying cannot be stopped, and quitting does not wait for it. */
struct first_verdict {
	struct job job;
	char text[400];
	char address[];
};

static void find_first_verdict(struct job *job, void *context)
{
	struct first_verdict *v = context;
	const char *const address = v->address;
	struct quorum q = { 0 };
	struct kmeta_finding ignored; /* the views say what cannot be read */

	(void)job;
	if (quorum_judge_disks(&q, &address, 1, &ignored) == KMETA_OK && q.headline.size)
		snprintf(v->text, sizeof(v->text), "%.*s", (int)q.headline.size, q.headline.at);
	quorum_release(&q);
}

void first_verdict_ask(struct browser *b)
{
	const size_t size = strlen(b->model.address) + 1;

	if (!path_is_directory(b->model.address))
		return;
	b->judge = calloc(1, sizeof(*b->judge) + size);
	if (!b->judge)
		return;
	memcpy(b->judge->address, b->model.address, size);
	if (!job_start(&b->judge->job, "verifying", find_first_verdict, b->judge, -1))
		first_verdict_drop(b);
}

void first_verdict_drop(struct browser *b)
{
	if (b->judge && job_is_running(&b->judge->job) && !job_wait(&b->judge->job, 0))
		pthread_detach(b->judge->job.thread);
	else
		free(b->judge);
	b->judge = NULL;
}

bool first_verdict_show(struct browser *b)
{
	if (!b->judge || b->model.message[0] || b->prompt.active || !job_wait(&b->judge->job, 0))
		return false;
	if (*b->judge->text)
		model_say(&b->model, "%s", b->judge->text);
	first_verdict_drop(b);
	return true;
}
