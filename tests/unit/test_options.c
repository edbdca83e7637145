/* SPDX-License-Identifier: Apache-2.0 */
/* test_options.c: programs built with an older or newer release pass options with another size. */
#include <kmeta.h>

#include "core/base/options.h"

#include <criterion/criterion.h>
#include <string.h>

struct today {
	size_t size;
	int first, second;
};

struct tomorrow {
	struct today today;
	int third;
};

static enum kmeta_status take(struct today *own, const void *given)
{
	struct kmeta_finding why = { 0 };
	enum kmeta_status status;

	memset(own, 0xff, sizeof(*own));
	status = OPTIONS_TAKE(*own, given, &why);
	cr_expect(status == KMETA_OK || why.code == KMETA_BAD_ARGUMENT);
	return status;
}

Test(options, same_release, .timeout = 5)
{
	const struct today given = { .size = sizeof(given), .first = 1, .second = 2 };
	struct today own;

	cr_assert(take(&own, &given) == KMETA_OK && own.first == 1 && own.second == 2);
	cr_assert(take(&own, NULL) == KMETA_OK && own.first == 0 && own.second == 0);
}

/* Members that the older program does not have are zero. */
Test(options, older_program, .timeout = 5)
{
	const struct today given = { .size = offsetof(struct today, second),
		                     .first = 1,
		                     .second = 2 };
	struct today own;

	cr_assert(take(&own, &given) == KMETA_OK && own.first == 1 && own.second == 0);
}

/* New members do not matter if they are zero. Otherwise the call fails. */
Test(options, newer_program, .timeout = 5)
{
	struct tomorrow given = { .today = { .size = sizeof(given), .first = 1 } };
	struct today own;

	cr_assert(take(&own, &given) == KMETA_OK && own.first == 1);
	given.third = 3;
	cr_assert(take(&own, &given) == KMETA_FAILED);
}

/* A program that forgets the size loses no option. */
Test(options, without_a_size, .timeout = 5)
{
	struct today given = { .first = 1, .second = 2 }, own;

	cr_assert(take(&own, &given) == KMETA_OK && own.first == 1 && own.second == 2);
	given.size = 1;
	cr_assert(take(&own, &given) == KMETA_FAILED);
}
