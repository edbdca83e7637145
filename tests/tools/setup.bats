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
}

set_up() {
	PATH=$PWD/bin:$PATH "$project/tools/setup" "$@"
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
	mkdir build
	sed 's/ sql / /' "$KMETA_BIN/flags" >build/flags
	fake bats 'printf "1..1\nok 1\n"'
	PATH=$PWD/bin:$PATH run -0 env -u SKIPPED_IN "$project/tests/run" "$PWD/build" state/sql.bats absent_phrases
	[[ $output == *'skip  tests/cmd/state/sql.bats: '*' (needs '*' skipped, as named above'*'1 passed, 0 failed' ]]
}

@test "a linter of another release is named" {
	rm bin/dpkg-query bin/apt-get
	ln -s "$(command -v grep)" "$(command -v head)" bin
	for program in cc make python3 gzip xz gcc clang ruff mypy mandoc zsh; do
		fake $program :
	done
	fake clang-format 'echo Debian clang-format version 14.0.6'
	fake clang-tidy 'echo Debian LLVM version 14.0.6'
	fake shellcheck 'echo ShellCheck; echo version: 0.9.0'
	run -0 env PATH="$PWD/bin" "$project/tools/setup" lint
	[ -z "$output" ]
	fake shellcheck 'echo ShellCheck; echo version: 0.10.0'
	run -0 env PATH="$PWD/bin" "$project/tools/setup" lint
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
	# The lock is on the script, which a real run may hold meanwhile.
	mkdir tools
	cp "$project/tools/setup" tools
	project=$PWD set_up build &
	project=$PWD set_up build
	wait $!
	[ "$(xargs <calls)" = "update install" ]
}
