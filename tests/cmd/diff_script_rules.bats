#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# diff_script_rules.bats: rules by which the script of kmeta-diff -o sh protects a cluster. A test's name is its function in script_rules.py.
load support

holds() {
	PATH=$KMETA_BIN:$PATH python3 -B "$BATS_TEST_DIRNAME/script_rules.py" "$BATS_TEST_DESCRIPTION"
}

@test "an inherited value is harmless only in the direction of its setting" {
	holds
}

@test "a default does not inherit from a single broker" {
	holds
}

@test "only yes is consent" {
	holds
}

@test "a secret that somebody has set or removed stays" {
	holds
}

@test "a broker that does not answer is not as wanted" {
	holds
}

@test "a broker that is fenced or gone gets no call" {
	holds
}

@test "with eligible leaders only the cluster has a min isr" {
	holds
}

@test "eligible leaders of another topic hold back only a default" {
	holds
}

@test "a value arrives as it is" {
	holds
}

@test "a name cannot run or steer the terminal" {
	holds
}

@test "a quota or a group that somebody has changed stays" {
	holds
}

@test "a refused setting takes no harmless one with it" {
	holds
}

@test "a topic is created with its settings and only once" {
	holds
}

@test "a topic that was not created gets no settings" {
	holds
}

@test "a namesake gets no partitions" {
	holds
}

@test "the topics of kafka are neither created nor grown" {
	holds
}

@test "a secret is not given at the creation of a topic" {
	holds
}

@test "acls that cannot be read stay" {
	holds
}

@test "an acl of a namesake needs consent" {
	holds
}

@test "an acl of a topic that kafka has made needs no consent" {
	holds
}

@test "a denial goes only after the allowance that it limits" {
	holds
}

@test "each acl keeps its host" {
	holds
}

@test "every call has the login" {
	holds
}

@test "nothing changes if a tool is missing or awk fails" {
	holds
}

@test "a quota is set for its whole entity or not at all" {
	holds
}

@test "an acl of the cluster is set or listed" {
	holds
}

@test "the quotas of users are read beside those of their clients" {
	holds
}

@test "a dot in the name of a topic is no pattern" {
	holds
}

@test "a new topic does not get the settings of a namesake" {
	holds
}

@test "an acl whose name the tool would trim is left" {
	holds
}

@test "a missing tool of the system is named" {
	holds
}

@test "the tools do not take the ports of the broker" {
	holds
}

@test "a terminal is asked once before rights widen" {
	holds
}
