/* SPDX-License-Identifier: Apache-2.0 */
/* test_cures.c: every finding has a cure, or a reason why it needs none. */
#include <criterion/criterion.h>

#include "repair/plan/cure_faults.h"

Test(cures, each_code_has_a_cure_or_a_reason)
{
	for (enum kmeta_code code = KMETA_SOUND + 1; code < KMETA_CODE_COUNT; code++) {
		const struct cure_row row = cure_row_of(code);

		cr_expect((row.cure != CURE_NONE) != (row.reason != NULL),
		          "%s needs a row in plan/cure_table.c", kmeta_code_name(code));
	}
}

Test(cures, no_error_is_called_harmless)
{
	const char *harmless = cure_row_of(KMETA_LEFTOVER).reason;

	for (enum kmeta_code code = KMETA_SOUND + 1; code < KMETA_CODE_COUNT; code++) {
		const char *reason = cure_row_of(code).reason;

		if (reason && kmeta_code_severity(code) == KMETA_ERROR)
			cr_expect_str_neq(reason, harmless, "%s", kmeta_code_name(code));
	}
}
