#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# release.bats: make release gathers the packages of one commit, or leaves no directory.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../cmd/support

# A repository whose make writes empty packages, and fails for the target $BROKEN.
setup() {
	command -v git >/dev/null || skip "git is not installed"
	cd "$BATS_TEST_TMPDIR" || return
	cat >./make <<-'END'
		#!/bin/sh
		mkdir -p build/deb && cd build
		case $2 in
		"$BROKEN") exit 2 ;;
		dist) touch kmeta-9.tar.gz kmeta-8.tar.gz ;;
		deb) touch deb/kmeta_9.deb deb/log ;;
		wheel-any) touch kmeta-9-py3-none-any.whl kmeta.html ;;
		dist-static) touch "kmeta-9-linux-${3#ARCH=}.tar.xz" ;;
		rpm) touch "kmeta-9-1.${3#ARCH=}.rpm" ;;
		wheel) touch "kmeta-9-py3-none-manylinux2014_${3#ARCH=}.whl" ;;
		esac
	END
	chmod +x make
	echo build >.gitignore
	unset "${!GIT_@}"
	export MAKE=./make GIT_CONFIG_GLOBAL=/dev/null
	git init -q
	git add .
	git -c user.name=test -c user.email=test commit -qm test
}

@test "a release has the files of its version and architectures, and their checksums" {
	"$project/packaging/release" 9 x86_64 aarch64
	[ "$(grep -c aarch64 build/kmeta-9-release/SHA256SUMS)" = 3 ]
	"$project/packaging/release" 9 x86_64
	cd build/kmeta-9-release
	diff <(sha256sum -c SHA256SUMS | sort) <(printf '%s: OK\n' kmeta.html kmeta_9.deb \
		kmeta-9{.tar.gz,-linux-x86_64.tar.xz,-1.x86_64.rpm,-py3-none-{any,manylinux2014_x86_64}.whl} | sort)
}

@test "a new or a changed file is refused before anything is built" {
	for file in new.c make; do
		echo >>$file
		run -1 "$project/packaging/release" 9 x86_64
		[[ $output == *'uncommitted changes'*" $file" ]]
		rm $file
	done
	[ ! -e build ]
}

@test "a failed build leaves no release, not even an earlier one" {
	"$project/packaging/release" 9 x86_64
	BROKEN=rpm run -2 "$project/packaging/release" 9 x86_64
	[ ! -e build/kmeta-9-release ]
}
