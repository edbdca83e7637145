/* SPDX-License-Identifier: Apache-2.0 */
/* test_json_writer.c: commas, brackets and escapes. */
#include <criterion/criterion.h>

#include "core/print/json_writer.h"

Test(json_writer, text_never_passes_for_structure)
{
	struct kmeta_buffer out = { 0 };

	IN_JSON_LINE (&out) {
		member_text(&out, "a\"", "{");
		IN_ARRAY (&out, "b") {
			member_text(&out, NULL, "\n");
			member_ids(&out, NULL, NULL, 0);
			member_words(&out, NULL, "[ :");
		}
	}
	IN_JSON_LINE (&out) {
		member_known(&out, "unknown", -1);
		member_json(&out, NULL, bytes_of(""));
		member_number_or_null(&out, "c", -1);
	}
	cr_expect_str_eq(buffer_string(&out),
	                 "{\"a\\\"\":\"{\",\"b\":[\"\\n\",[],[\"[\",\":\"]]}\n{\"c\":null}\n");
	kmeta_buffer_release(&out);
}
