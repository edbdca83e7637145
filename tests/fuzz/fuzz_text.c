/* SPDX-License-Identifier: Apache-2.0 */
/* fuzz_text.c: converts its input as a text. Every batch that comes out must be one that a reader can walk. */
#include <limits.h>
#include <sys/stat.h>

#include "core/log/source.h"
#include "core/log/spool.h"
#include "core/record/plain_json.h"
#include "core/text/convert.h"
#include "core/text/guess.h"
#include "input.h"

static void read_converted(const char *directory, const struct text_facts *facts)
{
	char path[2 * PATH_MAX];
	struct kmeta_source *source = NULL;
	struct kmeta_finding why;
	struct kmeta_batch batch;
	enum kmeta_status status;

	snprintf(path, sizeof(path), "%s/%s", directory, facts->last_file);
	if (source_open(&source, path, NULL, &why) != KMETA_OK)
		return;
	while ((status = kmeta_source_next(source, &batch, &why)) == KMETA_OK) {
		struct kmeta_cursor cursor = { 0 };
		struct kmeta_record record;

		while ((status = kmeta_batch_next(&batch, &cursor, &record, &why)) == KMETA_OK)
			continue;
		CHECK(status == KMETA_END);
	}
	CHECK(status == KMETA_END || why.code != KMETA_CRC_MISMATCH ||
	      facts->unchecked < facts->batches);
	kmeta_source_close(source);
}

/* The fast parser may decline, but never answer otherwise. */
static void compare_parsers(const uint8_t *data, size_t size)
{
	json_t *fast = plain_json_parse((struct kmeta_bytes){ data, size });
	json_t *slow =
		fast ? json_loadb((const char *)data, size, JSON_REJECT_DUPLICATES, NULL) : NULL;

	CHECK(!fast || json_equal(fast, slow));
	json_decref(fast);
	json_decref(slow);
}

static void encode_as_record(const uint8_t *data, size_t size)
{
	struct kmeta_buffer key = { 0 }, value = { 0 };
	struct kmeta_finding why;

	if (kmeta_record_from_json(&key, &value, (const char *)data, size, &why) != KMETA_OK)
		CHECK(!key.size && !value.size);
	kmeta_buffer_release(&key);
	kmeta_buffer_release(&value);
}

static bool skip_bad_line(void *context, const struct kmeta_finding *finding)
{
	(void)context;
	CHECK(!strncmp(finding->message, "line ", 5));
	return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char path[32], parent[PATH_MAX], directory[PATH_MAX + 8];
	struct text_conversion conversion = { .path = path,
		                              .directory = directory,
		                              .most_files = 100,
		                              .most_bytes = 16 << 20,
		                              .adds_placeholders = size & 1,
		                              .report = size & 6 ? skip_bad_line : NULL };
	struct kmeta_finding why;
	int fd;

	if (!size || guess_by_bytes((struct kmeta_bytes){ data, size }) == GUESS_NEITHER)
		return 0;
	compare_parsers(data, size);
	encode_as_record(data, size);
	fd = file_of(data, size, path);
	CHECK(spool_template(parent) && mkdtemp(parent));
	snprintf(directory, sizeof(directory), "%s/text", parent);
	CHECK(mkdir(directory, S_IRWXU) == 0);
	if (text_convert(&conversion, &why) == KMETA_OK) {
		CHECK(conversion.facts.files &&
		      conversion.facts.unchecked <= conversion.facts.batches);
		read_converted(directory, &conversion.facts);
	}
	spool_remove(parent);
	close(fd);
	return 0;
}
