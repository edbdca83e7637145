/* SPDX-License-Identifier: Apache-2.0 */
/* by_batch.c: prints what the example elections does, but from a source, and without names. */
#include <kmeta.h>
#include <stdio.h>

static void print_batch_leaders(const struct kmeta_batch *batch, struct kmeta_dialect *dialect,
                                struct kmeta_fields *fields)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	struct kmeta_finding why;

	while (kmeta_batch_next(batch, &cursor, &record, &why) == KMETA_OK &&
	       kmeta_decode(dialect, &record, fields, &why) == KMETA_OK) {
		const struct kmeta_field *leader = kmeta_fields_find(fields, "leader");
		int64_t partition;

		if (leader && kmeta_fields_partition(fields, &partition))
			printf("%lld /%lld leader=%lld\n", (long long)record.offset,
			       (long long)partition, (long long)leader->value.integer);
	}
}

int main(int argc, char **argv)
{
	struct kmeta_fields fields = { 0 };
	struct kmeta_source *source;
	struct kmeta_dialect dialect;
	struct kmeta_batch batch;
	struct kmeta_finding why;
	enum kmeta_status status;

	if (argc != 2 || !kmeta_dialect_init(&dialect, NULL) ||
	    kmeta_source_open(&source, argv[1], NULL, &why) != KMETA_OK)
		return 2;
	while ((status = kmeta_source_next(source, &batch, &why)) == KMETA_OK)
		print_batch_leaders(&batch, &dialect, &fields);
	kmeta_fields_release(&fields);
	kmeta_source_close(source);
	return status == KMETA_END ? 0 : 2;
}
