/* SPDX-License-Identifier: Apache-2.0 */
/*
 * pull.c: turns a call that reports by a callback into rows, with a thread that runs only when rows
 * are needed.
 */
#include "pull.h"

#include <string.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/threads.h"

enum { BLOCK_BYTES = 256 << 10 };

/* ---- turns ---- */

/* Lets the other thread run, and waits for its turn. */
static void take_turns(struct pull *p, bool making)
{
	p->is_making = making;
	pthread_cond_broadcast(&p->turned);
	while (p->is_making == making && !p->is_done)
		pthread_cond_wait(&p->turned, &p->lock);
}

static void keep_reason(struct pull *p, const struct kmeta_finding *why)
{
	p->has_failed = true;
	p->why = *why;
	p->file.size = 0;
	if (!why->file)
		return;
	kmeta_buffer_add(&p->file, why->file, strlen(why->file) + 1);
	p->why.file = p->file.failed ? NULL : p->file.at;
}

static void *run_call(void *context)
{
	struct pull *p = context;
	struct kmeta_finding why;
	bool done;

	pthread_mutex_lock(&p->lock);
	while (!p->is_making)
		pthread_cond_wait(&p->turned, &p->lock);
	pthread_mutex_unlock(&p->lock);
	done = p->is_stopped || p->run(p->context, &why);
	pthread_mutex_lock(&p->lock);
	if (!done && !p->is_stopped)
		keep_reason(p, &why);
	p->is_done = true;
	p->is_making = false;
	pthread_cond_broadcast(&p->turned);
	pthread_mutex_unlock(&p->lock);
	return NULL;
}

void pull_begin(struct pull *pull, pull_run *run, void *context)
{
	*pull = (struct pull){ .run = run, .context = context };
	pthread_mutex_init(&pull->lock, NULL);
	pthread_cond_init(&pull->turned, NULL);
}

void pull_end(struct pull *pull)
{
	if (!pull->run)
		return;
	if (pull->is_started) {
		pthread_mutex_lock(&pull->lock);
		pull->is_stopped = true;
		if (!pull->is_done)
			take_turns(pull, true);
		pthread_mutex_unlock(&pull->lock);
		thread_join(&pull->thread);
	}
	pthread_cond_destroy(&pull->turned);
	pthread_mutex_destroy(&pull->lock);
	kmeta_buffer_release(&pull->rows);
	kmeta_buffer_release(&pull->file);
	*pull = (struct pull){ 0 };
}

/* ---- rows ---- */

void pull_put_null(struct pull *pull)
{
	buffer_char(&pull->rows, PULL_NULL);
}

void pull_put_number(struct pull *pull, int64_t number)
{
	buffer_char(&pull->rows, PULL_NUMBER);
	kmeta_buffer_add(&pull->rows, &number, sizeof(number));
}

void pull_put_known(struct pull *pull, int64_t number)
{
	if (number >= 0)
		pull_put_number(pull, number);
	else
		pull_put_null(pull);
}

void pull_put_bytes(struct pull *pull, enum pull_type type, struct kmeta_bytes bytes)
{
	buffer_char(&pull->rows, (char)type);
	kmeta_buffer_add(&pull->rows, &bytes.size, sizeof(bytes.size));
	kmeta_buffer_add(&pull->rows, bytes.data, bytes.size);
}

void pull_put_text(struct pull *pull, const char *text)
{
	if (text)
		pull_put_bytes(pull, PULL_TEXT, bytes_of(text));
	else
		pull_put_null(pull);
}

bool pull_end_row(struct pull *pull)
{
	if (pull->rows.failed || pull->rows.size < BLOCK_BYTES)
		return !pull->rows.failed;
	pthread_mutex_lock(&pull->lock);
	take_turns(pull, false);
	pthread_mutex_unlock(&pull->lock);
	return !pull->is_stopped;
}

static void take_bytes(struct pull *p, void *to, size_t size)
{
	memcpy(to, p->rows.at + p->at, size);
	p->at += size;
}

static struct pull_value pull_take_value(struct pull *p)
{
	struct pull_value value = { .type = (enum pull_type)(unsigned char)p->rows.at[p->at++] };

	if (value.type == PULL_NUMBER)
		take_bytes(p, &value.number, sizeof(value.number));
	if (value.type == PULL_TEXT || value.type == PULL_JSON) {
		take_bytes(p, &value.text.size, sizeof(value.text.size));
		value.text.data = (const uint8_t *)p->rows.at + p->at;
		p->at += value.text.size;
	}
	return value;
}

enum kmeta_status pull_next(struct pull *pull, struct pull_value *values, size_t count,
                            struct kmeta_finding *why)
{
	static const char no_thread[] =
		"cannot start the scan: out of memory or thread limit reached";

	if (pull->at == pull->rows.size && !pull->is_done) {
		pull->at = pull->rows.size = 0;
		if (!pull->is_started)
			pull->is_started = thread_start(&pull->thread, run_call, pull);
		if (!pull->is_started)
			return finding_refuse(why, KMETA_OUT_OF_MEMORY, NULL, no_thread);
		pthread_mutex_lock(&pull->lock);
		take_turns(pull, true);
		pthread_mutex_unlock(&pull->lock);
	}
	if (pull->rows.failed)
		return finding_refuse(why, KMETA_OUT_OF_MEMORY, NULL, no_thread);
	if (pull->at < pull->rows.size) {
		for (size_t i = 0; i < count; i++)
			values[i] = pull_take_value(pull);
		return KMETA_OK;
	}
	if (!pull->has_failed)
		return KMETA_END;
	*why = pull->why;
	return KMETA_FAILED;
}
