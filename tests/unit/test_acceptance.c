/* SPDX-License-Identifier: Apache-2.0 */
/* test_acceptance.c: the code that accepts a start expires, even if the disks stay as they are. */
#include <criterion/criterion.h>

#include "diagnose/quorum/acceptance.h"

Test(acceptance, lasts_until_the_end_of_the_next_day)
{
	const int64_t day = 24 * 3600 * 1000LL, midnight = 20000 * day;
	const struct quorum q = { 0 };
	const struct acceptance printed = acceptance_of(&q, 0, midnight + day - 1);

	cr_assert(acceptance_is_among(&q, 0, printed.code, midnight));
	cr_assert(acceptance_is_among(&q, 0, printed.code, midnight + 2 * day - 1));
	cr_assert_not(acceptance_is_among(&q, 0, printed.code, midnight + 2 * day));
}
