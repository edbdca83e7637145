/* SPDX-License-Identifier: Apache-2.0 */
/* test_convert.c: a text writes no more temporary files than its limits allow. */
#include <criterion/criterion.h>

#include "core/base/buffer.h"
#include "core/text/convert.h"
#include "files.h"

#define NO_OP_AT(offset)                                                            \
	"| offset: " offset " CreateTime: 1 keySize: -1 valueSize: 4 sequence: -1 " \
	"headerKeys: [] payload: {\"type\":\"NO_OP_RECORD\",\"version\":0,\"data\":{}}\n"

TestSuite(convert, .init = scratch_begin, .fini = scratch_end);

/* The text makes two segments of 72 bytes each. */
static enum kmeta_status convert_two_segments(int64_t most_files, int64_t most_bytes,
                                              struct kmeta_finding *why)
{
	struct text_conversion conversion = { .path = "dump.txt",
		                              .directory = "out",
		                              .most_files = most_files,
		                              .most_bytes = most_bytes };

	write_at(
		conversion.path, O_TRUNC,
		bytes_of("Dumping " FIRST "\n" NO_OP_AT("0") "Dumping " SECOND "\n" NO_OP_AT("9")));
	cr_assert_eq(mkdir(conversion.directory, S_IRWXU), 0);
	return text_convert(&conversion, why);
}

Test(convert, a_text_may_reach_its_limits)
{
	struct kmeta_finding why;

	cr_assert_eq(convert_two_segments(2, 144, &why), KMETA_OK, "%s", why.message);
	cr_assert_eq(access("out/" SECOND, F_OK), 0);
}

Test(convert, one_file_too_many_is_refused)
{
	struct kmeta_finding why;

	cr_assert_eq(convert_two_segments(1, 144, &why), KMETA_FAILED);
	cr_assert(strstr(why.message, "text dumps are limited to 1 files"), "%s", why.message);
	cr_assert_neq(access("out/" SECOND, F_OK), 0);
}

Test(convert, the_bytes_of_all_files_count_together)
{
	struct kmeta_finding why;

	cr_assert_eq(convert_two_segments(2, 143, &why), KMETA_FAILED);
	cr_assert(strstr(why.message, "MiB of metadata"), "%s", why.message);
	cr_assert_neq(access("out/" SECOND, F_OK), 0);
}
