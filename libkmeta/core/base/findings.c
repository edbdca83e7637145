/* SPDX-License-Identifier: Apache-2.0 */
/* findings.c: a list that keeps the findings of a check until they can be reported in order. */
#include "core/base/findings.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/search.h"

void findings_keep(struct findings *f, const struct kmeta_finding *finding)
{
	f->severities[kmeta_code_severity(finding->code)]++;
	f->unread += finding_is_fatal(finding->code);
	if (f->count < f->limit && !ARRAY_APPEND(f->at, f->count, f->capacity, *finding))
		f->failed = true;
}

struct findings_name {
	struct findings_name *next;
	char text[];
};

/*
 * Returns a copy of a name. Compares only with the last one: findings of one file mostly come
 * together. NULL: out of memory.
 */
static const char *copied_name(struct findings *f, const char *name)
{
	const size_t size = strlen(name) + 1;
	struct findings_name *copy;

	if (f->names && !strcmp(f->names->text, name))
		return f->names->text;
	copy = malloc(sizeof(*copy) + size);
	if (!copy)
		return NULL;
	copy->next = f->names;
	memcpy(copy->text, name, size);
	f->names = copy;
	return copy->text;
}

void findings_keep_copy(struct findings *f, const struct kmeta_finding *finding)
{
	struct kmeta_finding copy = *finding;

	if (copy.file && f->count < f->limit) {
		copy.file = copied_name(f, copy.file);
		if (!copy.file) {
			f->failed = true;
			return;
		}
	}
	findings_keep(f, &copy);
}

void findings_add(struct findings *f, enum kmeta_code code, const char *file, int64_t position,
                  int64_t offset, const char *format, ...)
{
	struct kmeta_finding finding;
	va_list arguments;

	va_start(arguments, format);
	finding_fill(&finding, code, format, arguments);
	va_end(arguments);
	finding_locate(&finding, file, position, offset);
	findings_keep(f, &finding);
}

void findings_move(struct findings *to, struct findings *from)
{
	for (size_t i = 0; i < from->count; i++)
		findings_keep(to, &from->at[i]);
	/* Findings beyond the limit were counted but not kept: add them to the counts. */
	for (size_t i = 0; i < from->count; i++) {
		from->severities[kmeta_code_severity(from->at[i].code)]--;
		from->unread -= finding_is_fatal(from->at[i].code);
	}
	for (size_t i = 0; i < 3; i++)
		to->severities[i] += from->severities[i];
	to->unread += from->unread;
	to->failed |= from->failed;
	while (from->names) {
		struct findings_name *name = from->names;

		from->names = name->next;
		name->next = to->names;
		to->names = name;
	}
	findings_release(from);
}

/* The findings of an index follow those of its segment. */
static int by_file(const struct kmeta_finding *x, const struct kmeta_finding *y)
{
	const bool a = x->code == KMETA_BAD_INDEX, b = y->code == KMETA_BAD_INDEX;

	return a != b ? a - b : a && x->file && y->file ? strcmp(x->file, y->file) : 0;
}

static int by_position(const void *a, const void *b)
{
	const struct kmeta_finding *x = a, *y = b;
	const int files = by_file(x, y);
	const int unchecked = (x->code == KMETA_NOT_CHECKED) - (y->code == KMETA_NOT_CHECKED);

	if (files)
		return files;
	if (x->position != y->position)
		return x->position < y->position ? -1 : 1;
	/* Report first what is wrong, and then what could not be checked because of it. */
	if (unchecked)
		return unchecked;
	return order_by(x->code, y->code,
	                order_by(x->offset, y->offset, strcmp(x->message, y->message)));
}

void findings_select(struct findings *f,
                     bool (*keep)(void *context, const struct kmeta_finding *finding),
                     void *context)
{
	const size_t count = f->count;

	f->count = 0;
	f->unread = 0;
	memset(f->severities, 0, sizeof(f->severities));
	for (size_t i = 0; i < count; i++) {
		const struct kmeta_finding finding = f->at[i];

		if (keep(context, &finding))
			findings_keep(f, &finding);
	}
}

void findings_sort(struct findings *f)
{
	array_sort(f->at, f->count, sizeof(*f->at), by_position);
}

void findings_release(struct findings *f)
{
	while (f->names) {
		struct findings_name *next = f->names->next;

		free(f->names);
		f->names = next;
	}
	free(f->at);
	*f = (struct findings){ 0 };
}

const struct kmeta_finding *first_with_code(const struct findings *findings, enum kmeta_code code)
{
	FOR_EACH_IN (const struct kmeta_finding, f, findings)
		if (f->code == code)
			return f;
	return nullptr;
}

const struct kmeta_finding *first_error(const struct findings *findings)
{
	FOR_EACH_IN (const struct kmeta_finding, f, findings)
		if (kmeta_code_severity(f->code) == KMETA_ERROR)
			return f;
	return nullptr;
}

bool findings_keep_first_error(void *context, const struct kmeta_finding *finding)
{
	struct kmeta_finding *first = context;

	if (first->code == KMETA_SOUND && kmeta_code_severity(finding->code) == KMETA_ERROR) {
		*first = *finding;
		first->file = NULL;
	}
	return true;
}
