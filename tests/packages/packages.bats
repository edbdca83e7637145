#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# packages.bats: each package is installed in an empty root of its kind, and does the main job there.

bats_require_minimum_version 1.5.0

setup() {
	[ "$(id -u)" = 0 ] || skip 'chroot needs root'
	tree=$(cd "$BATS_TEST_DIRNAME/../.." && pwd)
	unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES PYTHONPATH
	packed=$(make -s -C "$tree" show-PACKED)
	wheel=$(echo "$tree/build/${packed%-linux-*}"-py3-*"$(uname -m)".whl)
	cd "$BATS_TEST_TMPDIR" || return
	mkdir root
	cp -r "$TESTDATA/situations/broker-down/node-1" root/
}

inside() {
	env -i TZ=UTC PATH=/usr/local/bin:/usr/bin:/bin "$(command -v chroot)" root "$@"
}

# beside PLACE PROGRAM ARGUMENT...: runs a program of that place on this system
beside() {
	(cd root && "$1/$2" "${@:3}")
}

# does_main_job RUNNER...: output and status are those of the usual build
does_main_job() {
	local line expected expected_status
	for line in 'kmeta node-1' 'kmeta info node-1' 'kmeta-verify node-1' 'kmeta dump -o json node-1' \
		'kmeta-diff node-1@265 node-1' 'kmeta-sql node-1 .tables' 'kmeta-image nowhere'; do
		read -ra words <<<"$line"
		run beside "$KMETA_BIN" "${words[@]}"
		expected=$output expected_status=$status
		run "$@" "${words[@]}"
		diff <(echo "$expected") <(echo "$output")
		[ "$status" = "$expected_status" ]
		[ -n "$output" ]
	done
}

add_busybox() {
	install -D "$(command -v busybox)" root/bin/busybox
	for name in sh tar; do ln -s busybox "root/bin/$name"; done
}

add_python() {
	local library python
	python=$(realpath "$(command -v python3)")
	library=$("$python" -c 'import sysconfig; print(sysconfig.get_path("stdlib"))')
	ldd "$python" "$library"/lib-dynload/*.so | grep -o '/[^ ]* (' | tr -d ' (' | xargs realpath -s | sort -u |
		xargs cp -L --parents -t root
	# Without /proc, the loader cannot find libraries relative to the program, as conda's Python has them.
	mkdir root/etc && echo "${library%/*}" >root/etc/ld.so.conf && ldconfig -r root
	tar -c --exclude=site-packages --exclude=test -C / "${python#/}" "${library#/}" | tar -x -C root
	mkdir -p root/usr/bin
	[ "$python" = /usr/bin/python3 ] || ln -s "$python" root/usr/bin/python3
	# pip loads these when it starts.
	cp --parents /etc/ssl/certs/ca-certificates.crt root
	mkdir root/tmp root/dev
	: >root/dev/null
}

@test "BusyBox unpacks the tarball, and its sums hold" {
	add_busybox
	cp "$tree/build/$packed.tar.xz" root/
	mkdir -p root/usr/local
	inside tar -xJf "$packed.tar.xz" -C /usr/local --strip-components=1
	(cd root/usr/local && sha256sum --quiet -c SHA256SUMS)
	[ "$(find root/usr/local/bin -type f)" = root/usr/local/bin/kmeta ]
	does_main_job inside
}

@test "both tarballs have the same files" {
	cmp <(xz -dc "$tree/build/$packed.tar.xz") <(zstd -dc "$tree/build/$packed.tar.zst")
}

@test "the program needs neither its links nor its name" {
	cp "$tree/build/$packed/bin/kmeta" root/kmeta-1.0
	run -0 inside /kmeta-1.0 verify node-1
	run -2 inside /kmeta-1.0 vreify node-1
	[[ $output == *"unknown command 'vreify'"*verify* ]]

	mkfifo port
	PYTHONPATH=$tree/tests python3 -B "$tree/tests/kit/scripts/fake_controller.py" root/node-1/__cluster_metadata-0 >port 2>/dev/null 3>&- &
	read -r number <port
	mkdir root/tmp
	run inside /kmeta-1.0 "127.0.0.1:$number"
	kill $!
	[[ $output == *'broker 11 is down'* ]]
}

@test "the RPM needs no other package, and leaves no file behind" {
	rpm() { command rpm --root="$PWD/root" --dbpath=/rpmdb "$@"; }
	rpm -i "$tree/build/${packed%-linux-*}-1.$(uname -m).rpm"
	does_main_job inside
	[ -s root/usr/share/man/man1/kmeta.1 ]
	[ -s root/usr/share/bash-completion/completions/kmeta-dump ]
	rpm -e kmeta
	[ -z "$(find root/usr ! -type d)" ]
}

@test "the wheel brings the commands, and Python finds them outside of PATH" {
	add_busybox
	add_python
	cp "$wheel" root/
	inside python3 -m venv /venv
	inside /venv/bin/pip install -q --no-index "${wheel##*/}"
	from_venv() { inside "/venv/bin/$1" "${@:2}"; }
	does_main_job from_venv
	count='import kmeta; print(len(list(kmeta.records("node-1", type="TOPIC"))))'
	[ "$(inside /venv/bin/python -c "$count")" = 3 ]
	inside /venv/bin/pip install -q --no-index --target=/elsewhere "${wheel##*/}"
	[ "$(inside python3 -c "import sys; sys.path.append('/elsewhere'); $count")" = 3 ]
}

@test "pip takes the wheel for old and new glibc, and for musl" {
	python3 -m venv venv
	for platform in manylinux2014 manylinux_2_17 musllinux_1_1; do
		venv/bin/pip download -q --no-index --no-deps --platform="${platform}_$(uname -m)" --find-links="$tree/build" kmeta
	done
}

@test "pipx and uvx run the wheel" {
	python3 -m venv venv
	venv/bin/pip install -q pipx uv || skip 'PyPI does not answer'
	export PIPX_HOME=$PWD/pipx PIPX_BIN_DIR=$PWD/bin PIPX_MAN_DIR=$PWD/man UV_CACHE_DIR=$PWD/uv UV_TOOL_DIR=$PWD/uv-tools
	venv/bin/pipx install "$wheel"
	does_main_job beside "$PWD/bin"
	does_main_job beside "$PWD/venv/bin" uvx -q --offline --python="$PWD/venv/bin/python3" --from "$wheel"
}

@test "pip builds the commands from a git URL, or says what is missing" {
	[ -e "$tree/.git" ] || skip 'this is no clone'
	python3 -m venv venv
	venv/bin/pip install -q setuptools wheel || skip 'PyPI does not answer'
	run -1 env CC=no-such-cc PKG_CONFIG_LIBDIR=/nonexistent venv/bin/pip install --no-build-isolation "git+file://$tree"
	[[ $output == *'cannot build its commands: install clang-22 zlib1g-dev libisal-dev libjansson-dev nettle-dev ('* ]]
	[[ $output != *Traceback* ]]
	# pip builds the last commit, so it can reuse only objects of the same sources.
	unset REUSE
	! git -C "$tree" diff --quiet HEAD || { ln -s "$KMETA_BIN" built && export REUSE=$PWD/built; }
	CFLAGS=-O0 venv/bin/pip install -q --no-cache-dir --no-build-isolation "git+file://$tree"
	does_main_job beside "$PWD/venv/bin"
}

@test "the container has the one program, and runs it" {
	unshare --mount true || skip 'buildah needs a namespace for mounts'
	buildah() { command buildah --root="$PWD/images" --runroot="$PWD/running" --storage-driver=vfs "$@"; }
	buildah build -q --isolation=chroot --pull=never --build-arg="ARCH=$(uname -m)" -t kmeta "$tree"
	# By default, newer releases ask for higher limits than a container may have.
	container=$(buildah from --pull=never --ulimit=nofile=1024:1024 --ulimit=nproc=1024:1024 kmeta)
	[ "$(find "$(buildah mount "$container")/bin" -type f | wc -l)" = 1 ]
	contained() { buildah run --isolation=chroot -v "$PWD/root/node-1:/node-1" "$container" "$@" 2> >(grep -v '^\(Error: \|subprocess exited\)'); }
	does_main_job contained
	# A compressed copy needs a temporary file.
	gzip -c root/node-1/*/*0.log >root/node-1/packed.gz
	contained kmeta salvage -q --out=/salvaged node-1/packed.gz
}
