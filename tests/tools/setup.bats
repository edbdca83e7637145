#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# setup.bats: tools/setup on a system with old packages, or without the right to install any.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../cmd/support

# fake PROGRAM SCRIPT
fake() {
	printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
	chmod +x "bin/$1"
}

# A Debian that lacks the package $LACKS, and installs nothing.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	mkdir bin
	fake dpkg-query '[ "$4" = "$LACKS" ] || echo installed'
	fake apt-get 'exit 100'
	fake sudo 'exit 1'
	fake jq 'echo jq-1.7'
	fake pkg-config 'exit 0'
	fake bats 'echo Bats 1.11.0'
	# A tree of its own: the lock is on the script, and nothing may be installed in the real build directory.
	mkdir -p tools build/python/bin
	cp "$project/tools/setup" "$project/tools/compiler" tools
	fake python3 'echo Python 3.15.1'
	fake python3.15 'exit 127'
	cp bin/python3 build/python/bin
	unset CC
	set_up check 2>/dev/null
}

# No compiler is new enough, until apt-get has installed one.
with_old_compilers() {
	for name in cc gcc gcc-16 clang brew; do
		fake $name 'exit 1'
	done
	fake clang-22 '[ -e installed ]'
	fake dpkg-query '[ "$4" = clang-22 ] && [ ! -e installed ] || echo installed'
	fake sudo 'exec "$@"'
}

set_up() {
	PATH=$PWD/bin:$PATH tools/setup "$@"
}

@test "without the right to install, only a required package stops the build and the tests" {
	for job in build check; do
		LACKS=libkrb5-dev run -0 set_up $job
		[[ $output == *'apt-get install libkrb5-dev'*'continuing without'* ]]
	done
	fake pkg-config '[ "$2" != nettle ]'
	LACKS=nettle-dev run -1 set_up check
	[[ $output == *'apt-get install nettle-dev'*'required, but missing: nettle.pc'* ]]
}

@test "Clang 22 is installed if no compiler is new enough, and the user has named none" {
	with_old_compilers
	fake apt-get '[ "$5" = update ] || touch installed'
	CC=cc run -0 set_up build
	[ ! -e installed ]
	run -0 set_up build
	[ "$output" = 'tools/setup: installing clang-22' ]
	run -0 set_up build
	[ -z "$output" ]
}

@test "an apt without Clang 22 is named" {
	with_old_compilers
	for job in build check; do
		run -1 set_up $job
		[[ ${lines[-1]} == *'needs GCC 16 or Clang 22, and apt could not install clang-22'* ]]
	done
}

@test "an older Python stops the tests before anything is installed, but not the demo" {
	fake python3 'echo Python 3.14.8'
	LACKS=bats run -1 set_up check
	[ "$output" = 'tools/setup: check needs Python 3.15 or later, but python3 is 3.14.8; install it, and put it first in PATH' ]
	run -0 set_up build
	fake python3.15 'echo Python 3.15.0'
	run -0 set_up check
}

@test "an older Node.js, Java or Maven is named" {
	fake node 'echo v18.20.4'
	run -1 set_up lint
	[[ $output == *'lint needs Node.js 26 or later, but node is 18.20.4'* ]]
	fake javac 'exit 127'
	run -1 set_up spark
	[[ $output == *'spark needs Java 25 or later, but javac is missing'* ]]
	fake javac 'echo javac 25'
	fake mvn 'echo Apache Maven 3.9.9'
	run -1 set_up servers
	[[ $output == *'servers needs Maven 3.10 or later, but mvn is 3.9.9'* ]]
}

@test "a bats that is too old is named, with the way to a newer one" {
	run -0 set_up check
	[ -z "$output" ]
	fake bats 'echo Bats 1.2.1'
	run -1 set_up check
	[[ $output == *'bats 1.2.1 is too old'*'1.7.0'*'bats-core'* ]]
	run -0 set_up build
}

@test "an SQLite that is too old is named, and the build goes on" {
	fake pkg-config '[ "$1" != --modversion ] || echo 3.37.2'
	run -0 set_up build
	[[ $output == *'SQLite 3.37.2 is too old'*'3.38'*'PKG_CONFIG_PATH'* ]]
}

@test "the tests of a feature that was not built count as skipped" {
	sed 's/ sql / /' "$KMETA_BIN/flags" >build/flags
	fake bats 'printf "1..1\nok 1\n"'
	PATH=$PWD/bin:$PATH run -0 env -u SKIPPED_IN "$project/tests/run" "$PWD/build" state/sql.bats absent_phrases
	[[ $output == *'skip  tests/cmd/state/sql.bats: '*' (needs '*' skipped, as named above'*'1 passed, 0 failed' ]]
}

@test "a ShellCheck of another release is named" {
	fake node 'echo v26.1.0'
	fake npm 'mkdir -p build/eslint'
	cp -r build/python build/linters
	fake shellcheck 'echo ShellCheck; echo version: 0.9.0'
	set_up lint
	run -0 set_up lint
	[ -z "$output" ]
	fake shellcheck 'echo ShellCheck; echo version: 0.10.0'
	run -0 set_up lint
	[[ $output == 'tools/setup: make lint expects shellcheck 0.9, as in Debian 12; 0.10.0 may '* ]]
}

@test "without micromamba, the check of other library releases says that it was skipped" {
	run -0 env PATH="$PWD/bin" "$project/tools/library-versions" versions cc
	[[ $output == 'skipped: '*micromamba ]]
}

@test "two runs take turns, and the second installs only what is still missing" {
	command -v flock >/dev/null || skip "needs flock"
	fake dpkg-query '[ "$4" = nettle-dev ] && [ ! -e installed ] || echo installed'
	fake sudo 'exec "$@"'
	fake apt-get 'echo "$5" >>calls; sleep 0.2; [ "$5" = update ] || touch installed'
	set_up build &
	set_up build
	wait $!
	[ "$(xargs <calls)" = "update install" ]
}
