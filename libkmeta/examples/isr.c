/* SPDX-License-Identifier: Apache-2.0 */
/*
 * isr.c: prints the offset and type of each record, and the ISR of those that set one.
 *
 *	cc -o isr isr.c $(pkg-config --cflags --libs libkmeta)
 *	./isr /var/lib/kafka/data
 */
#include <kmeta.h>
#include <stdio.h>

static void print_isr(const struct kmeta_record *record, const struct kmeta_fields *fields)
{
	/* A record without this field gives NULL, which counts as an empty array. */
	const struct kmeta_field *isr = kmeta_fields_find(fields, "isr");
	struct kmeta_field broker;

	printf("%lld %s", (long long)record->offset, fields->schema->name);
	for (size_t i = 0; kmeta_array_get(isr, i, &broker); i++)
		printf("%s%lld", i ? "," : " isr=", (long long)broker.value.integer);
	printf("\n");
}

/* Returns KMETA_END unless it stops at a fault. */
static enum kmeta_status print_isrs(struct kmeta_source *source, struct kmeta_dialect *dialect,
                                    struct kmeta_finding *why)
{
	struct kmeta_fields fields = { 0 };
	struct kmeta_batch batch;
	enum kmeta_status status;

	while ((status = kmeta_source_next(source, &batch, why)) == KMETA_OK) {
		struct kmeta_cursor cursor = { 0 };
		struct kmeta_record record;

		while ((status = kmeta_batch_next(&batch, &cursor, &record, why)) == KMETA_OK &&
		       (status = kmeta_decode(dialect, &record, &fields, why)) == KMETA_OK)
			print_isr(&record, &fields);
		if (status != KMETA_END)
			break;
	}
	kmeta_fields_release(&fields);
	return status;
}

int main(int argc, char **argv)
{
	struct kmeta_source *source = NULL;
	struct kmeta_dialect dialect;
	struct kmeta_finding why;
	enum kmeta_status status;

	if (argc != 2 || !kmeta_dialect_init(&dialect, NULL)) {
		fprintf(stderr, "usage: isr DIRECTORY|SEGMENT|SNAPSHOT\n");
		return 2;
	}
	status = kmeta_source_open(&source, argv[1], NULL, &why);
	if (status == KMETA_OK)
		status = print_isrs(source, &dialect, &why);
	if (status != KMETA_END)
		fprintf(stderr, "%s: %s\n", why.file ? why.file : argv[1], why.message);
	kmeta_source_close(source);
	return status == KMETA_END ? 0 : 2;
}
