/* SPDX-License-Identifier: Apache-2.0 */
/*
 * fuzz_verify.c: verifies its input as a segment with every check, unchanged and with correct
 * checksums. The position of each finding must be inside the file, and no finding may be lost.
 */
#include <string.h>

#include <kmeta.h>

#include "input.h"

struct seen {
	int64_t end;
	int64_t count[KMETA_ERROR + 1];
};

static bool see(void *context, const struct kmeta_finding *finding)
{
	struct seen *seen = context;

	CHECK(finding->position <= seen->end);
	CHECK(memchr(finding->message, '\0', sizeof(finding->message)));
	seen->count[kmeta_code_severity(finding->code)]++;
	return true;
}

static void verify_file(const uint8_t *data, size_t size)
{
	static const struct kmeta_verify_options options = { .size = sizeof(options),
		                                             .findings_limit = 1000000 };
	struct kmeta_verify_totals totals;
	struct kmeta_finding why;
	char path[32];
	const char *const addresses[] = { path };
	const int fd = file_of(data, size, path);
	struct seen seen = { .end = end_of_file(path) };

	CHECK(kmeta_verify(addresses, 1, &options, see, &seen, &totals, &why) == KMETA_OK ||
	      why.code == KMETA_NOT_A_LOG);
	CHECK(totals.errors == seen.count[KMETA_ERROR]);
	CHECK(totals.warnings == seen.count[KMETA_WARNING]);
	CHECK(totals.notes == seen.count[KMETA_NOTE]);
	CHECK(totals.lost_bytes <= seen.end);
	close(fd);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	as_it_is_and_sealed(data, size, verify_file);
	return 0;
}
