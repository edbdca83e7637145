/* SPDX-License-Identifier: Apache-2.0 */
/*
 * rewinds.c: loads past states with and without the shortcut of a rewind, and compares them.
 *
 * usage: rewinds DIRECTORY SEGMENT POINT... <MORE
 *
 * A POINT is an offset, or "t" and a time. The bytes of MORE are appended to the segment, some during
 * each load. Prints for each point whether the shortcut has applied a record. Exits with 1 at a difference.
 */
#include <stdio.h>
#include <stdlib.h>
#include <utime.h>

#include "cluster/problems/since_load.h"
#include "cluster/state/partial.h"
#include "cluster/state/shortcut.h"
#include "cluster/state/walk.h"

/* The wrappers have no context. */
static struct {
	const char *segment;
	bool is_plain, has_applied;
} trial;

static void grow_segment(void)
{
	char piece[150];
	const size_t size = fread(piece, 1, sizeof(piece), stdin);
	FILE *segment = fopen(trial.segment, "ab");

	if (!segment || fwrite(piece, 1, size, segment) != size || fclose(segment) != 0)
		exit(2);
	/* A reader would wait for the rest of a batch that was just begun. */
	utime(trial.segment, &(struct utimbuf){ 0 });
}

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
__typeof__(shortcut_begin) __real_shortcut_begin, __wrap_shortcut_begin;
__typeof__(shortcut_finish) __real_shortcut_finish, __wrap_shortcut_finish;

void __wrap_shortcut_begin(struct shortcut *s, struct kmeta_image *snapshot,
                           const struct kmeta_batch *first)
{
	if (!trial.is_plain)
		__real_shortcut_begin(s, snapshot, first);
}

void __wrap_shortcut_finish(const struct shortcut *s, struct kmeta_image *written)
{
	for (uint64_t i = 0; i < s->applied.count; i++)
		trial.has_applied |= offset_set_has(&s->applied, (int64_t)(s->applied.first + i));
	grow_segment();
	__real_shortcut_finish(s, written);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static bool print_finding(void *out, const struct kmeta_finding *finding)
{
	kmeta_buffer_format(out, "%lld: %s\n", (long long)finding->offset, finding->message);
	return true;
}

static void print_state(struct kmeta_buffer *out, const struct kmeta_image *image)
{
	struct kmeta_finding why;
	enum kmeta_status status;

	kmeta_buffer_format(out, "@%lld %lld %d %x\n", (long long)image->moment.end_offset,
	                    (long long)image->moment.timestamp, image->moment.epoch,
	                    partial_kinds(image));
	FOR_EACH_ENTITY (entity, image, KMETA_ENTITY_KINDS, &status, &why) {
		kmeta_change_json(out, &(struct kmeta_change){ .after = &entity }, NULL, 0);
		kmeta_buffer_add(out, "\n", 1);
	}
	if (status != KMETA_OK)
		exit(2);
}

/* Returns the findings and the state as text, which the caller frees. */
static char *load_as_text(const char *directory, const char *word, bool is_plain)
{
	const bool is_time = *word == 't';
	const struct kmeta_point point = { .kind = is_time ? KMETA_POINT_TIME : KMETA_POINT_OFFSET,
		                           .value = strtoll(word + is_time, NULL, 10) };
	struct kmeta_buffer out = { 0 };
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .flags = KMETA_LOAD_REWIND,
		                                    .nearest = true,
		                                    .report = print_finding,
		                                    .context = &out };
	struct kmeta_image *image = NULL;
	struct kmeta_finding why;

	trial.is_plain = is_plain;
	trial.has_applied = false;
	if (state_load(&image, directory, point, &options, &why) == KMETA_OK)
		print_state(&out, image);
	else
		print_finding(&out, &why);
	kmeta_image_free(image);
	kmeta_buffer_add(&out, "", 1);
	if (out.failed)
		exit(2);
	return out.at;
}

int main(int argc, char **argv)
{
	bool differs = false;

	if (argc < 4)
		return 2;
	trial.segment = argv[2];
	for (int i = 3; i < argc && !differs; i++) {
		char *plain = load_as_text(argv[1], argv[i], true);
		char *fast = load_as_text(argv[1], argv[i], false);

		puts(trial.has_applied ? "shortcut" : "plain");
		differs = strcmp(plain, fast) != 0;
		if (differs)
			fprintf(stderr, "at %s, plain:\n%s\nwith the shortcut:\n%s", argv[i], plain,
			        fast);
		free(plain);
		free(fast);
	}
	return differs;
}
