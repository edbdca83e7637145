/* SPDX-License-Identifier: Apache-2.0 */
/*
 * compare.c: prints the differences between two snapshots. The exit status is that of diff(1).
 *
 *	cc -o compare compare.c $(pkg-config --cflags --libs libkmeta)
 *	./compare OLD.checkpoint NEW.checkpoint
 */
#include <kmeta.h>
#include <stdio.h>

static bool print_changed_entity(void *context, const struct kmeta_change *change)
{
	struct kmeta_buffer *line = context;

	line->size = 0;
	kmeta_change_text(line, NULL, change, NULL, 0);
	if (!line->failed)
		printf("%.*s\n", (int)line->size, line->at);
	return !line->failed;
}

static bool load_or_complain(struct kmeta_image **image, const char *path)
{
	const struct kmeta_point end = { .kind = KMETA_POINT_END };
	struct kmeta_finding why;

	if (kmeta_image_load(image, path, end, NULL, &why) == KMETA_OK)
		return true;
	fprintf(stderr, "%s: %s\n", path, why.message);
	return false;
}

int main(int argc, char **argv)
{
	struct kmeta_image *before = NULL, *after = NULL;
	struct kmeta_buffer line = { 0 };
	struct kmeta_finding why;
	int status = 2;

	if (argc != 3) {
		fprintf(stderr, "usage: compare SNAPSHOT SNAPSHOT\n");
	} else if (load_or_complain(&before, argv[1]) && load_or_complain(&after, argv[2])) {
		if (kmeta_diff(before, after, print_changed_entity, &line, &why) != KMETA_OK)
			fprintf(stderr, "%s\n", why.message);
		else if (line.failed)
			fprintf(stderr, "out of memory\n");
		else
			status = line.size > 0;
	}
	kmeta_buffer_release(&line);
	kmeta_image_free(after);
	kmeta_image_free(before);
	return status;
}
