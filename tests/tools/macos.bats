#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# macos.bats: what make decides if uname says Darwin. make portable compiles and links that build.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../cmd/support

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES WITHOUT
	mkdir bin opt
	printf '#!/bin/sh\n[ "$1" = -s ] && echo Darwin || echo arm64\n' >bin/uname
	printf '#!/bin/sh\necho %s\n' "$PWD" >bin/brew
	chmod +x bin/*
	line=$(grep '^brew install ' "$project/docs/installing.md")
}

on_mac() {
	PATH=$PWD/bin:$PATH "$@"
}

@test "without the libraries, make and the demo's setup print the brew line of the page" {
	for target in all install; do
		run -2 on_mac make -s -C "$project" OUT="$PWD/out" $target
		[[ ${lines[0]} == *"run: $line" ]]
	done
	run -2 on_mac "$project/tools/setup" build
	[[ ${lines[0]} == *"run: $line" ]]
}

@test "that line is enough, and the system's own ncurses is not" {
	(cd opt && xargs mkdir <<<"${line#brew install}")
	run -0 on_mac "$project/tools/setup" build
	[ -z "$output" ]
	rmdir opt/ncurses
	run -2 on_mac "$project/tools/setup" build
	[[ $output == 'kmeta needs ncurses from Homebrew'* ]]
}

@test "only the commands and their documents are installed, readable by all whatever the umask" {
	(cd opt && xargs mkdir <<<"${line#brew install}")
	ln -s "$KMETA_BIN" built
	umask 077
	on_mac make -s -C "$project" --old-file=all OUT="$PWD/built" TOOLS=dump PREFIX="$PWD/prefix" install
	[ "$(echo prefix/*)" = 'prefix/bin prefix/share' ]
	[ -z "$(find prefix ! -perm -444)" ]
	prefix/bin/kmeta dump --version
}

@test "the workflow's check of an installation passes: browse in tmux, an archive and snappy" {
	PATH=$KMETA_BIN:$PATH "$project/tests/installed/run" 3>&-
}
