/* SPDX-License-Identifier: Apache-2.0 */
/*
 * isr.c: prints the offset and type of each record, and the ISR of those that set one. It
 * reports damage, and goes on after it.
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

int main(int argc, char **argv)
{
	struct kmeta_records *records;
	const struct kmeta_item *item;
	struct kmeta_finding why;
	enum kmeta_status status;
	int result = 0;

	if (argc != 2) {
		fprintf(stderr, "usage: isr DIRECTORY|SEGMENT|SNAPSHOT\n");
		return 2;
	}
	if (kmeta_records_open(&records, argv[1], NULL, &why) != KMETA_OK) {
		fprintf(stderr, "%s: %s\n", argv[1], why.message);
		return 2;
	}
	while ((status = kmeta_records_next(records, &item, &why)) != KMETA_END) {
		if (status == KMETA_OK) {
			print_isr(item->line.record, item->line.fields);
			continue;
		}
		fprintf(stderr, "%s: %s\n", why.file ? why.file : argv[1], why.message);
		result = 2;
		if (status == KMETA_FAILED)
			break;
	}
	kmeta_records_close(records);
	return result;
}
