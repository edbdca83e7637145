# SPDX-License-Identifier: Apache-2.0
# recover.bash: functions for the tests of recoveries. Loaded, not run.
# shellcheck shell=bash disable=SC2154 # variables come from bats

# writes STATUS ARGUMENT...: to "new"
writes() {
	local wanted=$1
	shift
	rm -rf new
	run --separate-stderr kmeta-recover --out=new "$@"
	echo "$output$stderr"
	[ "$status" -eq "$wanted" ]
}
