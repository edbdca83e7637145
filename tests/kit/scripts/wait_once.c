/* SPDX-License-Identifier: Apache-2.0 */
/* wait_once.c: follows "node" to its end, turns on read_error.c, and expects the first wait to fail. */
#include <stdio.h>

#include <kmeta.h>

int main(void)
{
	const struct kmeta_source_options options = { .size = sizeof(options), .follow = true };
	struct kmeta_source *source;
	struct kmeta_finding why;
	struct kmeta_batch batch;
	FILE *failing;

	if (kmeta_source_open(&source, "node", &options, &why) != KMETA_OK)
		return 2;
	while (kmeta_source_next(source, &batch, &why) == KMETA_OK)
		continue;
	failing = fopen("failing", "w");
	if (!failing || fclose(failing) != 0 || kmeta_source_wait(source, 0, &why) != KMETA_FAILED)
		return 1;
	puts(why.message);
	kmeta_source_close(source);
	return 0;
}
