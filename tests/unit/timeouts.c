/* SPDX-License-Identifier: Apache-2.0 */
/* timeouts.c: scales the timeouts of all unit tests to the build. Each test program links it. */
#include <criterion/criterion.h>
#include <criterion/hooks.h>
#include <criterion/internal/ordered-set.h>

/* A timeout is meant for a plain build, and the sanitizers make a test about ten times slower. */
#ifdef __SANITIZE_ADDRESS__
static constexpr double SLOWDOWN = 10;
#else
static constexpr double SLOWDOWN = 1;
#endif

ReportHook(PRE_SUITE)(struct criterion_suite_set *set)
{
	if (set->suite.data)
		set->suite.data->timeout *= SLOWDOWN;
	FOREACH_SET (struct criterion_test *test, set->tests)
		test->data->timeout *= SLOWDOWN;
}
