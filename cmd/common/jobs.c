/* SPDX-License-Identifier: Apache-2.0 */
/* jobs.c: chooses the number of threads. */
#include "command.h"
#include "memory_limit.h"

unsigned common_jobs(unsigned asked)
{
	const size_t count = asked ? asked : port_processors();

	return memory_limit_threads(!asked && count > JOBS_LIMIT ? JOBS_LIMIT : (unsigned)count);
}
