#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# import_settings.bats: runs tools/import-settings in a small tree, with a fake java that prints the settings
# of a release.

setup() {
	root=$(cd "$BATS_TEST_DIRNAME/../.." && pwd)
	cd "$BATS_TEST_TMPDIR" || return
	mkdir -p bin tools libkmeta/core/record
	cp "$root/tools/import-settings" tools
	echo old >tools/dynamic-settings.txt
	echo 'releases 4.2.1 4.3.1 4.4.0' >tools/schemas.txt
	{
		echo 'const struct setting settings[] = {'
		printf '\t{ "%s", RESOURCE_%s, "%s", "%s" },\n' a TOPIC 4.2 4.3 b TOPIC 4.2 4.3 c BROKER 4.2 4.2 d BROKER 4.3 4.3
		echo '};'
	} >libkmeta/core/record/settings.c
	printf '#!/bin/sh\ncat settings\n' >bin/java
	chmod +x bin/java
	PATH=$PWD/bin:$PATH
}

# import RELEASE KIND NAME...: imports a release with these settings
import() {
	mkdir -p "$1"
	touch "$1/kafka-clients-$1.jar"
	printf '%s\t%s\n' "${@:2}" >settings
	run tools/import-settings "$1"
}

rows() {
	grep '^.{ "' -E libkmeta/core/record/settings.c | tr -d '\t{},"' | tr -s ' '
}

@test "a release is added to the known ones" {
	import 4.4.0 topic b topic e dynamic d
	[ "$status" -eq 0 ]
	[ "$(xargs <tools/dynamic-settings.txt)" = "d old" ]
	[ "$(rows)" = " a RESOURCE_TOPIC 4.2 4.3 
 b RESOURCE_TOPIC 4.2 NEWEST 
 c RESOURCE_BROKER 4.2 4.2 
 d RESOURCE_BROKER 4.3 NEWEST 
 e RESOURCE_TOPIC 4.4 NEWEST " ]
	cp libkmeta/core/record/settings.c before
	import 4.4.0 topic b topic e dynamic d
	cmp before libkmeta/core/record/settings.c
}

@test "the next release changes only the rows of what it has changed" {
	import 4.4.0 topic a topic b dynamic d
	rows >before
	sed -i 's/$/ 4.5.0/' tools/schemas.txt
	import 4.5.0 topic b dynamic d
	[ "$(rows | grep -vxFf before)" = " a RESOURCE_TOPIC 4.2 4.4 " ]
	grep -qx '#define NEWEST "4.5"' libkmeta/core/record/settings.c
}

@test "an import that would lose settings is refused" {
	cp libkmeta/core/record/settings.c before
	import 4.5.0 topic a broker d
	[ "$status" -eq 1 ]
	[[ $output == *"4.5 is new: run tools/import-schema with its jars first" ]]
	import 4.4.0 dynamic d
	[ "$status" -eq 1 ]
	[[ $output == *"4.4: no settings of kind topic: "* ]]
	import 4.4.0 topic a broker d
	[ "$status" -eq 1 ]
	[[ $output == *"4.4: no dynamic settings: "* ]]
	import 4.4.0 topic a dynamic c
	[ "$status" -eq 1 ]
	[[ $output == *"broker c: not in 4.3, but before and after" ]]
	cmp before libkmeta/core/record/settings.c
}

@test "each release keeps its own default, and synonyms their units" {
	import 4.3.1 topic a dynamic d default $'a\tRESOURCE_TOPIC\t"x, y"' synonym $'a\t0\t"d"\t60000'
	import 4.4.0 topic a dynamic d default $'a\tRESOURCE_TOPIC\tNULL' synonym $'a\t0\t"d"\t60000'
	[ "$(rows | head -1 | xargs)" = "a RESOURCE_TOPIC 4.2 NEWEST 4.4 NULL" ]
	[ "$(rows | tail -2 | xargs)" = "a RESOURCE_TOPIC x y 4.3 4.3 a 0 d 60000 4.3 NEWEST" ]
}

@test "a rule for values is written once, and the last one with its setting, and is read back" {
	rule() { printf '%s\tSETTING_INT\t0\t%s\tINFINITY\tNULL' "$1" "$2"; }
	import 4.3.1 topic a dynamic d broker e value "$(rule d 1)" value "$(rule e 1)"
	import 4.4.0 topic a dynamic d broker e value "$(rule d 1)" value "$(rule e -1)"
	[ "$(rows | tail -3 | xargs)" = "d RESOURCE_BROKER 4.3 NEWEST .rule = &int_from_1_dynamic e RESOURCE_BROKER 4.3 NEWEST \
.rule = &int_from_minus_1_rule e &int_from_1_rule 4.3 4.3" ]
	[ "$(grep -c '^static const struct setting_rule' libkmeta/core/record/settings.c)" -eq 3 ]
}
