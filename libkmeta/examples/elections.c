/* SPDX-License-Identifier: Apache-2.0 */
/*
 * elections.c: prints each record that gives a partition a leader, with the name of the topic.
 *
 *	cc -o elections elections.c $(pkg-config --cflags --libs libkmeta)
 *	./elections /var/lib/kafka/data
 */
#include <kmeta.h>
#include <stdio.h>

int main(int argc, char **argv)
{
	struct kmeta_records *records = NULL;
	const struct kmeta_item *item;
	struct kmeta_finding why;
	enum kmeta_status status;

	status = kmeta_records_open(&records, argc > 1 ? argv[1] : "-", NULL, &why);
	while (status == KMETA_OK &&
	       (status = kmeta_records_next(records, &item, &why)) == KMETA_OK) {
		const struct kmeta_field *leader = kmeta_fields_find(item->line.fields, "leader");
		int64_t partition;

		if (leader && kmeta_fields_partition(item->line.fields, &partition))
			printf("%lld %s/%lld leader=%lld\n", (long long)item->line.record->offset,
			       item->topic, (long long)partition, (long long)leader->value.integer);
	}
	if (status != KMETA_END)
		fprintf(stderr, "%s\n", why.message);
	kmeta_records_close(records);
	return status == KMETA_END ? 0 : 2;
}
