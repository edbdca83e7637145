/* SPDX-License-Identifier: Apache-2.0 */
/*
 * by_definition.c: "by_definition LOG... <FILE.json" decodes the records of one type by the definition
 * alone, and fails if their JSON is not that of the built-in layout. It prints their number.
 */
#include <stdio.h>

#include <kmeta.h>

#include "core/base/buffer.h"
#include "core/log/source.h"
#include "core/record/decode.h"
#include "core/record/definition.h"

struct trial {
	struct definition definition;
	struct kmeta_fields fields;
	struct kmeta_buffer built_in, defined;
	long count, wrong;
};

static void try_record(struct trial *t, struct kmeta_dialect *dialect, const struct kmeta_record *r)
{
	struct kmeta_finding why;

	/* Early releases had other layouts under the same version. */
	if (kmeta_decode(dialect, r, &t->fields, &why) != KMETA_OK ||
	    t->fields.schema != kmeta_schema_find(false, t->definition.type, r->version) ||
	    !t->definition.versions[r->version])
		return;
	t->built_in.size = t->defined.size = 0;
	kmeta_fields_json(&t->built_in, &t->fields, KMETA_SHOW_SECRETS);
	if (decode_as(t->definition.versions[r->version], r, &t->fields, &why) == KMETA_OK)
		kmeta_fields_json(&t->defined, &t->fields, KMETA_SHOW_SECRETS);
	t->count++;
	t->wrong += kmeta_bytes_compare(kmeta_buffer_bytes(&t->built_in),
	                                kmeta_buffer_bytes(&t->defined)) != 0;
}

static void try_log(struct trial *t, const char *path)
{
	struct kmeta_source *source;
	struct kmeta_dialect dialect;
	struct kmeta_batch batch;
	struct kmeta_record record;
	struct kmeta_finding why;

	if (!kmeta_dialect_init(&dialect, NULL) ||
	    source_open(&source, path, NULL, &why) != KMETA_OK)
		return;
	while (kmeta_source_next(source, &batch, &why) == KMETA_OK)
		for (struct kmeta_cursor cursor = { 0 };
		     kmeta_batch_next(&batch, &cursor, &record, &why) == KMETA_OK;)
			try_record(t, &dialect, &record);
	kmeta_source_close(source);
}

int main(int argc, char **argv)
{
	char text[1 << 16] = "";
	struct trial t = { 0 };
	struct pool pool = { 0 };
	struct kmeta_finding why;

	if (!fread(text, 1, sizeof(text) - 1, stdin) ||
	    definition_read(&t.definition, text, true, &pool, &why) != KMETA_OK)
		return 2;
	for (int i = 1; i < argc; i++)
		try_log(&t, argv[i]);
	printf("%ld %s, %ld wrong\n", t.count, t.definition.name, t.wrong);
	return t.wrong || !t.count;
}
