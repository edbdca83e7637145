/* SPDX-License-Identifier: Apache-2.0 */
/* progress.c: shows the progress of long work in a line on standard error. */
#include "progress.h"

#include <stdio.h>
#include <string.h>

#include "../command.h"

enum { CALLS_A_LOOK = 16, FIRST_AFTER = 1000, AGAIN_AFTER = 200, BAR_WIDTH = 24 };

void progress_begin(struct progress *p, bool wanted, const bool *held)
{
	p->wanted = wanted;
	p->held = held;
	p->started = p->pass_started = clock_steady();
}

static void progress_draw(struct progress *p, int64_t done, int64_t total, int64_t elapsed)
{
	char bar[BAR_WIDTH + 1];
	const int filled = total > 0 && done < total ? (int)(done * BAR_WIDTH / total) : BAR_WIDTH;

	memset(bar, '.', BAR_WIDTH);
	memset(bar, '#', (size_t)filled);
	bar[BAR_WIDTH] = '\0';
	fprintf(stderr, "\r%s: ", p->command);
	if (p->earlier_passes)
		fprintf(stderr, "pass %u ", p->earlier_passes + 1);
	if (total > 0 && done > 0)
		fprintf(stderr, "[%s] %3d %% of %lld MiB, %lld s left\x1b[K", bar,
		        (int)(done < total ? done * 100 / total : 100), (long long)total >> 20,
		        (long long)(done < total ? elapsed * (total - done) / done / 1000 : 0));
	else
		fprintf(stderr, "%lld MiB\x1b[K", (long long)done >> 20);
	p->visible = true;
}

static void progress_show(struct progress *p, int64_t done, int64_t total)
{
	int64_t now;

	if (p->wanted && done < p->done) {
		p->earlier_passes++;
		p->pass_started = clock_steady();
	}
	p->done = done;
	if (!p->wanted || *p->held || ++p->calls % CALLS_A_LOOK)
		return;
	now = clock_steady();
	if (now - p->started < FIRST_AFTER || now - p->shown < AGAIN_AFTER)
		return;
	p->shown = now;
	progress_draw(p, done, total, now - p->pass_started);
}

void progress_step(struct progress *p, const struct kmeta_source *source)
{
	int64_t done, total;

	if (!p->wanted)
		return;
	kmeta_source_progress(source, &done, &total);
	progress_show(p, done, total);
}

void progress_hide(struct progress *p)
{
	if (p->visible)
		fputs("\r\x1b[K", stderr);
	p->visible = false;
}

bool common_progress(void *context, int64_t done, int64_t total)
{
	struct common *c = context;

	progress_show(&c->progress, done, total);
	return true;
}

void common_verify_progress(void *context, int64_t done, int64_t total)
{
	common_progress(context, done, total);
}
