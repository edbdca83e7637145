#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# install.bats: the files of make install are enough to build programs with the library.

@test "the installed headers include no others" {
	root=$(cd "$BATS_TEST_DIRNAME/../.." && pwd)
	cd "$BATS_TEST_TMPDIR"
	unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES
	for each in $(make -s -C "$root" show-INSTALLED); do
		[[ $each != */include/* ]] || install -D "$root/${each%%:*}" "include/${each##*/include/}"
	done
	echo '#include <kmeta.h>' | cc -std=c17 -Iinclude -fsyntax-only -x c -
}

@test "uninstall leaves no file and no empty directory, and keeps those of others" {
	root=$(cd "$BATS_TEST_DIRNAME/../.." && pwd)
	cd "$BATS_TEST_TMPDIR"
	unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES
	for each in $(make -s -C "$root" show-INSTALLED PREFIX=/prefix) :/prefix/bin/other; do
		install -D /dev/null ".${each#*:}"
	done
	make -s -C "$root" uninstall PREFIX=/prefix DESTDIR="$PWD"
	[ "$(find prefix | paste -s -d ' ')" = "prefix prefix/bin prefix/bin/other" ]
}

@test "Debian's zsh loads the completions from where the deb has them" {
	root=$(cd "$BATS_TEST_DIRNAME/../.." && pwd)
	cd "$BATS_TEST_TMPDIR"
	unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES FPATH
	read -ra places < <(sed -n 's/^PLACES = //p' "$root/debian/rules")
	for each in $(make -s -C "$root" show-INSTALLED "${places[@]}"); do
		[[ $each != completions/zsh/* ]] || install -D -m 644 "$root/${each%%:*}" ".${each#*:}"
	done
	[ -s "$(grep zsh "$root/debian/kmeta.install")/_kmeta-dump" ]
	[[ -e /etc/debian_version && -x /usr/bin/zsh ]] || skip "Debian's zsh is not installed"
	# shellcheck disable=SC2016 # the variables of zsh
	loaded=$(/usr/bin/zsh -fc 'fpath=($PWD$^fpath ${fpath:#*/(site-functions|vendor-*)})
		autoload -Uz compinit; compinit -D -u; print $_comps[kmeta-dump]')
	[ "$loaded" = _kmeta-dump ]
}
