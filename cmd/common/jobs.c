/* SPDX-License-Identifier: Apache-2.0 */
/* jobs.c: chooses the number of threads. */
#include "command.h"

unsigned common_jobs(unsigned asked)
{
	size_t count;

	if (asked)
		return asked;
	count = port_processors();
	return count > JOBS_LIMIT ? JOBS_LIMIT : (unsigned)count;
}
