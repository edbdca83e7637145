#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# hold.bats: the settings that kmeta-recover gives to topics, and what a rebuilt cluster gets.
# tests/servers holds the same against real servers.

# shellcheck disable=SC2154,SC2016 # variables of support.bash and bats; steps have variables too
load ../support
load ../recover

HELD=9223372036854775806

setup() {
	PATH=$KMETA_BIN:$PATH
	cd "$BATS_TEST_TMPDIR" || return
}

take() {
	cp -r "$TESTDATA/cases/$1"/* .
}

says() {
	[[ $output == *"$1"* ]]
}

# has TOPIC SETTING VALUE
has() {
	[ "$(kmeta-image -o json new | jq -r --arg t "$1" --arg s "$2" '.configs.topic[$t][$s]')" = "$3" ]
}

# settings NODE ROLES LINE...
settings() {
	printf '%s\n' "node.id=$1" "process.roles=$2" controller.listener.names=C "${@:3}" >"$1.properties"
}

@test "an old backup is held, says its age, and reminds of the release" {
	take backup-deletes-records
	writes 0 --voters=1,2,3 backup node-?
	says 'old: the configs date from 2026-'
	says 'configs, ACLs, users and quotas will revert to their values at that time'
	[[ ${lines[-1]} == '    BOOTSTRAP="${BROKER:?}" sh '*/new/release.sh ]]
	has audit retention.ms $HELD
	has __consumer_offsets retention.ms null
	grep -q "audit/retention.ms =$HELD =86400000 " new/release.sh
	run kmeta-image --problems new
	says 'a recovery has suspended retention for 13 topics'
	run kmeta new
	says 'a recovery has suspended retention for 13 topics'
	[[ $output != *'unexpected files'* ]]
}

@test "the release needs consent, takes single topics, and leaves what has changed or is gone" {
	take backup-deletes-records
	writes 0 --voters=1,2,3 backup node-?
	kmeta-image -o json new >image.json
	python3 "$scripts/alter_trials.py" of image.json
	export PATH=$PWD:$PATH BOOTSTRAP=b:1
	gone=$(jq -r '[.topics | keys[] | select(test("^(__|audit)") | not)][0]' image.json)
	jq --arg t "$gone" 'del(.ids[$t]) | .topics.audit["retention.bytes"] = "5" |
		.files = ({"log.cleaner.min.compaction.lag.ms": "0", "log.retention.bytes": "-1"} | {"1": ., "2": ., "3": .})' cluster.json >changed
	mv changed cluster.json
	run -1 sh new/release.sh
	grep -E '^  audit .* 1d +5B +keeps your retention.bytes' <<<"$output"
	[ ! -e calls ]
	ALLOW=configs/topic/audit run -1 sh new/release.sh
	says 'releasing topic audit'
	[ "$(wc -l <calls)" = 1 ]
	[ "$(jq -c .topics.audit cluster.json)" = '{"retention.bytes":"5","retention.ms":"86400000","unclean.leader.election.enable":"false"}' ]
	MAY_DELETE=yes run -1 sh new/release.sh
	grep -E "^  $gone .* the cluster has no such topic" <<<"$output"
	[ "$(wc -l <calls)" = 12 ]
}

@test "a plain copy of a node's log is held, and no step changes it" {
	take no-hold-for-a-plain-copy
	for voters in 1,2,3 1; do
		writes 0 --voters=$voters -o sh backup node-?
		has audit retention.ms $HELD
		[[ $output == *"$PWD/node-1"* && $output != *"$PWD/backup"* ]]
	done
	cp -r node-1/audit-0 backup
	writes 0 --voters=1,2,3 -o sh node-? backup
	[[ $output == *"$PWD/node-1"* && $output != *"$PWD/backup"* ]]
}

@test "only the logs of all cleanly stopped brokers prove that no hold is needed" {
	take no-hold-for-a-plain-copy
	touch node-{1,2,3}/.kafka_cleanshutdown
	cp -r backup/__cluster_metadata-0 node-1
	writes 0 --voters=1,2,3 node-?
	has audit retention.ms $HELD
	cp -r backup/__cluster_metadata-0 node-2
	cp -r backup/__cluster_metadata-0 node-3
	writes 0 --voters=1,2,3 node-?
	has audit retention.ms 30000
	writes 0 --voters=1,2,3 node-? backup
	says "copy: 'backup' has the same directory ID as another input for node 1"
	has audit retention.ms $HELD
	rm -r node-?/audit-0
	run kmeta-recover --out=copies --voters=1,2,3 node-?
	[ -e copies/release.sh ]
}

@test "--no-hold and --exact write the old settings, and say what that risks" {
	take backup-deletes-records
	writes 1 --no-hold --voters=1,2,3 backup node-?
	says 'at risk: without the retention hold, Kafka may delete records from topics audit'
	has audit retention.ms 86400000
	[ ! -e new/release.sh ]
	writes 1 --exact --voters=1,2,3 backup node-?
	says 'Retention and compaction will use the old configs'
	has audit retention.ms 86400000
	run kmeta-image --problems new
	[[ $output != *topics-held* ]]
	run -0 kmeta-recover --out=one.checkpoint --voters=1,2,3 backup node-?
	says 'run the recovery again with --no-hold'
}

@test "a tiered topic is found in a directory, its tar, and what kmeta-collect packs" {
	take tiered-topic-rebuilt
	tar cf whole.tar node-1
	kmeta-collect --out=collected.tar node-1
	for disk in node-1 whole.tar collected.tar; do
		writes 1 $disk
		says 'tiered: remote.storage.enable=true will be set for topics early'
		has early remote.storage.enable true
	done
	has __remote_log_metadata min.insync.replicas 1
	has __remote_log_metadata min.compaction.lag.ms null
	rm node-1/early-0/leader-epoch-checkpoint
	printf '0\n1\nearly 0 0\n' >node-1/log-start-offset-checkpoint
	writes 1 node-1
	has early remote.storage.enable true
}

@test "where the disks do not decide on tiered storage, the person does" {
	take tiered-topic-rebuilt
	settings 1 broker,controller
	writes 1 --config=1.properties node-1
	says "a broker's configuration is missing remote.log.storage.system.enable=true"
	has early remote.storage.enable null
	rm -r node-1/__remote_log_metadata-*
	writes 1 node-1
	says 'at risk: cannot determine whether tiered storage holds older records for topics early'
	says 'before starting Kafka. If you set remote.storage.enable after startup, Kafka will delete the remote segments'
	has early remote.storage.enable null
	writes 1 --tiered=early node-1
	has early remote.storage.enable true
	writes 1 --not-tiered=early node-1
	[[ $output != *tiered\ storage* ]]
	writes 2 --tiered=early --not-tiered=early node-1
	writes 2 --tiered=earlx node-1
	said "cannot find metadata or partitions for topic 'earlx'"
}

@test "one trimmed replica is no sign of tiered storage, and is not the preferred one" {
	take rebuild-forgets-compaction
	rm node-1/connect-offsets-0/00000000000000000000.log
	writes 1 --voters=1,2,3 node-?
	[[ $output != *tiered* ]]
	kmeta-image -o json new | jq -e '.topics["connect-offsets"].partitions["0"].replicas[0] != 1'
}

@test "compacted topics are known by the cleaner's file or by their names, and the cleaner is held" {
	take rebuild-forgets-compaction
	for node in node-?; do
		mv "$node"/connect-offsets-0 "$node"/prices-0
		sed -i s/connect-offsets/prices/ "$node"/*-checkpoint
		kmeta-collect --out="$node.tar" "$node"
	done
	writes 1 --voters=1,2,3 node-?.tar
	has prices cleanup.policy compact
	has prices min.compaction.lag.ms 9223372036854775807
	has orders cleanup.policy delete
	for name in orders-0:_schemas-0 _schemas-0:app-store-changelog-0 app-store-changelog-0:docker-connect-status-0; do
		mv "node-1/${name%:*}" "node-1/${name#*:}"
		writes 1 node-1
		name=${name#*:}
		has "${name%-0}" cleanup.policy compact
	done
}

@test "a rebuilt cluster spreads its leaders, and names the features that it lacks" {
	take rebuild-one-broker-leads-all
	writes 1 --voters=1,2,3 node-?
	[ "$(kmeta-image -o json new | jq -c '[.topics[].partitions[].replicas[0]] | group_by(.) | map(length) | sort')" = '[2,3,3]' ]
	has __transaction_state min.insync.replicas 2
	says 'left out: the feature eligible.leader.replicas.version'
	rm node-?/bootstrap.checkpoint
	writes 1 --voters=1,2,3 node-?
	says 'no other features. Enable features such as group.version'
}

@test "--config names the voters, their addresses, and who has rights without ACLs" {
	take rebuild-one-broker-leads-all
	settings 1 broker 'controller.quorum.voters=7@a:1,8@[::1]:2' authorizer.class.name=A allow.everyone.if.no.acl.found=true \
		transaction.state.log.min.isr=3
	writes 1 --config=1.properties node-?
	says 'controller.quorum.voters=7@a:1,8@[::1]:2'
	says 'Everyone will have full access, because'
	[[ $output != *'only voter'* && $output != *--add-scram* ]]
	has __transaction_state min.insync.replicas 3
	for node in 1 2; do
		settings $node broker,controller controller.quorum.bootstrap.servers=h1:9,h2:9 listeners=C://:9 "advertised.listeners=C://h$node:9"
	done
	writes 1 --config=1.properties --config=2.properties node-?
	says 'controller.quorum.voters=1@h1:9,2@h2:9'
	says 'No ACLs are needed, because the brokers have no authorizer'
	writes 1 --config=2.properties node-?
	says 'will be the only voter'
	writes 1 --config=2.properties --voters=1,2 node-?
	says 'controller.quorum.voters=1@HOST:PORT,2@h2:9'
}

@test "a spare directory lends the brokers their user" {
	take rebuild-one-broker-leads-all
	mkdir spare
	mv node-1/bootstrap.checkpoint spare
	rm node-?/bootstrap.checkpoint
	settings 1 broker sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
	writes 1 --config=1.properties --voters=1 node-?
	says '--add-scram "SCRAM-SHA-512=[name=$NAME'
	writes 1 --users-of=spare --voters=1 node-?
	says '1 SCRAM credential'
	[[ $output != *--add-scram* ]]
	writes 1 --users-of="$TESTDATA"/real/kraft-4.4/node-1 --voters=1 node-?
	says '1 SCRAM credential'
	writes 2 --users-of=nowhere --voters=1 node-?
	said 'nowhere: cannot open'
	writes 2 --users-of="$TESTDATA"/cases/tiered-topic-rebuilt/node-1 --voters=1 node-?
	said 'no SCRAM users found'
}

@test "--ignore takes the path of each config, ACL, quota, user, token and controller" {
	local state=$TESTDATA/real/kraft-4.3-full/node-3 path
	kmeta-image "$state" configs acls quotas scram tokens controllers | sed 's/  .*//' >paths
	grep -q '^quotas/.*,' paths
	while read -r path; do
		writes 0 --voters=static --cluster-id=other --ignore="$path" "$state"
		[[ $output == *"left out: $path"$'\n'* ]]
		[ "$(kmeta-image new configs acls quotas scram tokens controllers | sed 's/  .*//')" = "$(grep -vxF "$path" paths)" ]
	done < <(awk -F/ '!seen[$1]++ || /^quotas.*,/' paths)
	writes 0 --voters=static --cluster-id=other --ignore="$(grep '^quotas' paths | paste -sd,),acl" --ignore=controllers/1 "$state"
	kmeta-image -o json new | jq -e '[.quotas, .acls, .controllers, .scram | length] == [0, 0, 2, 2]'
}

@test "--ignore refuses a path of another kind, and one that matches nothing" {
	local state=$TESTDATA/real/kraft-4.3-full/node-3
	writes 2 --ignore=topics/payments "$state"
	[[ $stderr == *"expects a path under configs"* ]]
	writes 2 --ignore=controllers/1,controllers/77 "$state"
	[[ $stderr == *"controllers/77 not found"* && ! -e new ]]
	writes 2 --keep-log --ignore=controllers/1 "$state"
}

@test "a topic of Kafka that loses its configs is held too" {
	writes 1 --ignore=config "$TESTDATA/real/kraft-4.3-full/node-3"
	kmeta-image new configs/topic/__transaction_state/retention.ms | grep "value=$HELD"
}
