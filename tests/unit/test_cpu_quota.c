/* SPDX-License-Identifier: Apache-2.0 */
/* test_cpu_quota.c: the CPU limits of cgroups, in a scratch directory. */
#include <criterion/criterion.h>
#include <sys/stat.h>

#include "core/base/buffer.h"
#include "core/base/cpu_quota.h"
#include "files.h"

TestSuite(cpu_quota, .init = scratch_begin, .fini = scratch_end);

Test(cpu_quota, version_2_takes_the_lowest_of_all_parents)
{
	cr_expect_eq(cpu_quota("cgroup", "."), SIZE_MAX);
	cr_assert(mkdir("pod", 0700) == 0 && mkdir("pod/kafka", 0700) == 0);
	write_file("cgroup", bytes_of("odd\n1:name=systemd:/\n0::/pod/kafka\n"));
	write_file("pod/kafka/cpu.max", bytes_of("max 100000\n"));
	write_file("cpu.max", bytes_of("100000 0\n"));
	cr_expect_eq(cpu_quota("cgroup", "."), SIZE_MAX);
	write_file("pod/cpu.max", bytes_of("250000 100000\n"));
	cr_expect_eq(cpu_quota("cgroup", "."), 3);
	write_file("pod/kafka/cpu.max", bytes_of("5000 100000\n"));
	cr_expect_eq(cpu_quota("cgroup", "."), 1);
}

Test(cpu_quota, version_1_of_a_container_is_at_the_top_of_the_mount)
{
	cr_assert(mkdir("cpu", 0700) == 0);
	write_file("cgroup", bytes_of("0::/\n5:cpuset:/\n4:cpuacct,cpu:/docker/1f\n"));
	write_file("cpu/cpu.cfs_period_us", bytes_of("50000\n"));
	write_file("cpu/cpu.cfs_quota_us", bytes_of("-1\n"));
	cr_expect_eq(cpu_quota("cgroup", "."), SIZE_MAX);
	write_file("cpu/cpu.cfs_quota_us", bytes_of("100000\n"));
	cr_expect_eq(cpu_quota("cgroup", "."), 2);
}
