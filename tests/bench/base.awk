# SPDX-License-Identifier: Apache-2.0
# base.awk: compares a row of the benchmark with the commit "base".
# Each line is a turn: the CPU time and memory of this build, and then those of the base.

# Other work on the machine only adds time, so the best turn counts.
NF == 4 {
	for (i = 1; i <= 4; i++)
		if (!(i in best) || $i + 0 < best[i])
			best[i] = $i + 0
}

END {
	if (!best[3] || !best[4]) {
		print "not measured in " base
		exit
	}
	time = best[1] / best[3]
	memory = best[2] / best[4]
	printf "%s%.2f times the time and %.2f times the memory of %s\n", (time >= 1.25 || memory >= 1.25 ? "WORSE: " : ""), time, memory, base
}
