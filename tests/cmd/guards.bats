#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# guards.bats: rules that keep records, each on the smallest disks that need it. A test's name is its function in guard_rules.py.
load support

holds() {
	PATH=$KMETA_BIN:$PATH python3 -B "$BATS_TEST_DIRNAME/guard_rules.py" "$BATS_TEST_DESCRIPTION"
}

@test "only a majority of whole logs proves a state" {
	holds
}

@test "a newer epoch beats an unseen isr" {
	holds
}

@test "the elr is in sync" {
	holds
}

@test "an unreadable replica is unseen" {
	holds
}

@test "with the elr a fenced broker stays out" {
	holds
}

@test "without segments the last epoch leads" {
	holds
}

@test "log of leaves a newer branch out" {
	holds
}

@test "no number of coordinators is guessed over holes" {
	holds
}

@test "one of two directories does not show a broker" {
	holds
}

@test "a broker with an empty volume does not lead" {
	holds
}

@test "only a checkpoint proves a lone record" {
	holds
}

@test "a damaged voter may have had more" {
	holds
}

@test "one voter of three is not final" {
	holds
}

@test "the next producer id is not yet given out" {
	holds
}

@test "a producer in a snapshot counts" {
	holds
}

@test "a checkpoint that the log cannot replace stays" {
	holds
}

@test "no salvage without the start" {
	holds
}

@test "no leader is awaited among damaged logs" {
	holds
}

@test "a voter forgets its vote only under a leader" {
	holds
}

@test "a topic that a shortened log lacks may be deleted" {
	holds
}

@test "a damaged log with the only later records stays" {
	holds
}

@test "a new volume lacks what another broker has acknowledged" {
	holds
}

@test "the isr and both elrs may lead" {
	holds
}

@test "no order is given beside an objection" {
	holds
}

@test "a folder of another topic has nothing" {
	holds
}

@test "records that retention has deleted are not missed" {
	holds
}

@test "a directory that is not given is not checked" {
	holds
}

@test "a loss in the past names the node with the records" {
	holds
}

@test "a recovery does not pass over an unseen replica in sync" {
	holds
}

@test "a broker that the partition has left may have the only records" {
	holds
}

@test "an older log that lacks a partition must not win" {
	holds
}

@test "a deleted topic never takes the name of a later one" {
	holds
}

@test "a clone gets no other nodes id" {
	holds
}

@test "a corrupt replica of a stopped broker yields to a sound one" {
	holds
}

@test "a running broker is a witness only against a stopped one" {
	holds
}

@test "of two log directories the shorter folder may stay" {
	holds
}

@test "without a state no order is given beside partitions" {
	holds
}

@test "a broker that may lead and is not given is named" {
	holds
}

@test "a voter that has forgotten its lead starts last" {
	holds
}

@test "a forced loss has status 1" {
	holds
}

@test "going back holds a topic that a single broker kept longer" {
	holds
}

@test "the offsets of consumers get no unclean leader" {
	holds
}

@test "a stray does not take the name of a topic on an unseen disk" {
	holds
}

@test "a doubt about remote segments has status 1" {
	holds
}

@test "the records of a backup are committed" {
	holds
}

@test "a record that only a broker has may be committed" {
	holds
}

@test "settings that drop a voter are a risk" {
	holds
}

@test "an empty folder lacks what was acknowledged" {
	holds
}

@test "one log directory of a broker shows that its folder is gone" {
	holds
}

@test "nothing is clean while a broker that may lead is not given" {
	holds
}

@test "keeping some brokers warns of the records of the others" {
	holds
}

@test "a folder that cannot be measured is neither sound nor short" {
	holds
}

@test "a segment that the cleaner swaps in has its records" {
	holds
}

@test "a running leader that lacks records holds back the node that has them" {
	holds
}

@test "a disk of another cluster keeps its id if it has records" {
	holds
}

@test "a cure of another node changes no running one" {
	holds
}

@test "a future folder counts only if its origin is gone" {
	holds
}

@test "a topic that is named comes back although it was deleted" {
	holds
}

@test "partitions is not clean beside a damaged log" {
	holds
}

@test "verify gives no steps for an earlier point" {
	holds
}

@test "a name with a dash is no option" {
	holds
}

@test "a topic that comes back is held beside a current state" {
	holds
}

@test "a disk of another cluster is no part of a recovery" {
	holds
}

@test "a broker that was formatted again keeps its partitions and loses its new log" {
	holds
}

@test "the settings tell of a log directory that is not given" {
	holds
}

@test "an empty namesake does not take the name of a topic" {
	holds
}

@test "a former replica with more acknowledged records leads" {
	holds
}

@test "a refusal names each partition at risk once" {
	holds
}

@test "a voter on another branch proves no state" {
	holds
}

@test "a folder that is no known topics own is not moved aside" {
	holds
}

@test "a running node with a fault gets no command" {
	holds
}

@test "no recovery is advised beside any running node" {
	holds
}

@test "a running voter that is behind raises no doubt" {
	holds
}

@test "a partition twice gets no command" {
	holds
}

@test "an empty replica does not speak for an unseen one" {
	holds
}

@test "a voter at its address of ipv6 has not moved" {
	holds
}

@test "remote segments that the state does not know prove it old" {
	holds
}

@test "any deleted segment is missed unless kafka may have deleted it" {
	holds
}

@test "only records that another replica serves are missed" {
	holds
}

@test "no recovery is offered if no replica has all records" {
	holds
}

@test "an unknown watermark is not zero" {
	holds
}

@test "a start is enough only if a broker that may lead is not given" {
	holds
}

@test "only a node without a clean stop may be a copy" {
	holds
}

@test "archives of running nodes may be of different moments" {
	holds
}

@test "a watermark may be that of an earlier topic" {
	holds
}

@test "an empty voter can join a majority that runs with a leader" {
	holds
}

@test "a recovery ends with its own voters" {
	holds
}

@test "a broker that has lost records does not lead while another is not given" {
	holds
}

@test "a broker that is not given is never called well" {
	holds
}

@test "much reading is announced" {
	holds
}

@test "a watermark speaks for the records of other replicas" {
	holds
}

@test "a replica is empty while its own directory is gone" {
	holds
}
