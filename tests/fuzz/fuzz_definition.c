/* SPDX-License-Identifier: Apache-2.0 */
/* fuzz_definition.c: reads a message definition, and prints what follows its NUL as a record of it. */
#include <string.h>

#include "core/record/decode.h"
#include "core/record/definition.h"
#include "input.h"

static void print_as(const struct kmeta_schema *schema, struct kmeta_bytes value)
{
	const struct kmeta_batch batch = { .valid = true, .file = "" };
	const struct kmeta_record record = { .type = schema->type,
		                             .version = schema->version,
		                             .value = value };
	struct kmeta_fields fields = { 0 };
	const struct kmeta_line line = { .batch = &batch, .record = &record, .fields = &fields };
	struct kmeta_text *text = kmeta_text_new();
	struct kmeta_buffer out = { 0 };
	struct kmeta_finding why;

	if (decode_as(schema, &record, &fields, &why) == KMETA_OK) {
		kmeta_json(&out, &line, 0);
		kmeta_text(&out, text, &line,
		           KMETA_SHOW_SECRETS | KMETA_SHOW_COLOR | KMETA_SHOW_UTC);
		CHECK(!out.failed);
	}
	kmeta_buffer_release(&out);
	kmeta_text_free(text);
	kmeta_fields_release(&fields);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = strndup(size ? (const char *)data : "", size);
	struct pool pool = { 0 };
	struct definition d;
	struct kmeta_finding why;
	size_t used;

	CHECK(text);
	used = strlen(text) + (strlen(text) < size);
	if (definition_read(&d, text, true, &pool, &why) == KMETA_OK)
		for (size_t v = 0; v < DEFINITION_VERSIONS; v++)
			if (d.versions[v])
				print_as(d.versions[v],
				         (struct kmeta_bytes){ data + used, size - used });
	pool_release(&pool);
	free(text);
	return 0;
}
