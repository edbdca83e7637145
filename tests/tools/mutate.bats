#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# tools/mutate chooses its changes.
# shellcheck disable=SC2154 # variables come from support.bash and bats
load ../cmd/support

commit() {
	git add .
	git -c user.name=test -c user.email=test@example.org commit -qm "$1"
}

@test "--since takes the new lines of the library and of the commands, and no others" {
	command -v git >/dev/null || skip "needs git"
	git init -q
	mkdir -p tools cmd libkmeta/core
	cp "$project/tools/mutate" tools
	printf 'int old(int a)\n{\n\treturn a == 1;\n}\n' | tee cmd/tool.c >libkmeta/core/room.c
	commit old
	printf 'int new(int a)\n{\n\treturn a < 2;\n}\n' | tee -a cmd/tool.c >>libkmeta/core/room.c
	commit new
	tools/mutate --list --since=HEAD^ | sort | diff - <(printf '%s:7: < -> <=: return a < 2;\n' cmd/tool.c libkmeta/core/room.c)
	run tools/mutate --list --since=nothing
	[[ $status -eq 1 && $output == *'cannot compare with nothing'* ]]
}
