/* SPDX-License-Identifier: Apache-2.0 */
/* rows.h: runs a Criterion test once for each row of a table. */
#ifndef KMETA_TEST_ROWS_H
#define KMETA_TEST_ROWS_H

#include <criterion/criterion.h>
#include <criterion/hooks.h>
#include <criterion/parameterized.h>

#include "make.h"

/* With several jobs, Criterion 2.4 itself has leaks, which would hide ours. */
ReportHook(PRE_ALL)(struct criterion_test_set *tests)
{
	(void)tests;
	criterion_options.jobs = 1;
}

/*
 * Criterion starts libgit2 for each test, which parses all of the system's certificates. Only the
 * assertions of <criterion/new/assert.h> need libgit2, so do not use those with this header.
 */
__attribute__((visibility("default"))) int git_libgit2_init(void);
__attribute__((visibility("default"))) int git_libgit2_shutdown(void);

int git_libgit2_init(void)
{
	return 1;
}

int git_libgit2_shutdown(void)
{
	return 0;
}

/*
 * Runs ParameterizedTest(const size_t *row, suite, name) for each row of "table". Each run is a
 * process of its own, which cannot use pointers of the parent: so it gets the number of the row.
 */
#define ROWS(suite, name, table)                                            \
	ParameterizedTestParameters(suite, name)                            \
	{                                                                   \
		static size_t numbers_[COUNT(table)];                       \
                                                                            \
		for (size_t i_ = 0; i_ < COUNT(table); i_++)                \
			numbers_[i_] = i_;                                  \
		return cr_make_param_array(size_t, numbers_, COUNT(table)); \
	}

#endif
