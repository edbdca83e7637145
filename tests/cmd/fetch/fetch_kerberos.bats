#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# fetch_kerberos.bats: kmeta-fetch logs in with GSSAPI, with tickets of a real key distribution center.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support
load ../fetch

PATH+=:/usr/sbin:/sbin
realm=KMETA.TEST

# Prints why these tests cannot run here; nothing if they can.
without_kerberos() {
	local program
	grep -q gss_init_sec_context "$KMETA_BIN/kmeta-fetch" || echo "kmeta-fetch is built without GSSAPI"
	for program in krb5kdc kdb5_util kadmin.local kinit; do
		command -v $program >/dev/null || echo "$program is not installed: tools/setup kerberos"
	done
	python3 -c 'import gssapi' 2>/dev/null || echo "Python's gssapi is not installed: tools/setup kerberos"
}

# All tests use one realm with a client "alice" and the service of localhost.
setup_file() {
	cd "$BATS_FILE_TMPDIR" || return
	[ -z "$(without_kerberos)" ] || return 0
	local port
	port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
	export KRB5_CONFIG=$PWD/krb5.conf KRB5_KDC_PROFILE=$PWD/kdc.conf KRB5CCNAME=FILE:$PWD/tickets
	export KRB5_KTNAME=$PWD/service.keytab
	cat >krb5.conf <<-END
		[libdefaults]
		default_realm = $realm
		dns_lookup_kdc = false
		dns_canonicalize_hostname = false
		rdns = false
		[realms]
		$realm = {
			kdc = 127.0.0.1:$port
		}
		[domain_realm]
		localhost = $realm
	END
	cat >kdc.conf <<-END
		[kdcdefaults]
		kdc_listen = 127.0.0.1:$port
		kdc_tcp_listen = 127.0.0.1:$port
		[realms]
		$realm = {
			database_name = $PWD/principal
			key_stash_file = $PWD/stash
		}
	END
	kdb5_util create -s -P master -r $realm >kdc.out 2>&1
	kadmin.local -r $realm >>kdc.out 2>&1 <<-END
		addprinc -pw alices-word alice
		addprinc -randkey kafka/localhost
		addprinc -randkey other/localhost
		ktadd -k service.keytab kafka/localhost other/localhost
		ktadd -norandkey -k alice.keytab alice
	END
	krb5kdc -n -r $realm >>kdc.out 2>&1 3>&- &
	echo $! >kdc.pid
	eventually kinit -k -t alice.keytab alice >>kdc.out 2>&1
	kdestroy
}

teardown_file() {
	[ ! -e "$BATS_FILE_TMPDIR/kdc.pid" ] || kill "$(cat "$BATS_FILE_TMPDIR/kdc.pid")"
}

need_kerberos() {
	local lacks
	lacks=$(without_kerberos)
	[ -z "$lacks" ] || skip "${lacks//$'\n'/, }"
	cp "$BATS_FILE_TMPDIR/alice.keytab" .
}

# krb5 OPTION...: writes client.properties with these options of the login module
krb5() {
	properties security.protocol=SASL_PLAINTEXT sasl.mechanism=GSSAPI sasl.kerberos.service.name=kafka \
		"sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required $*;"
}

@test "with a key table, which creates no ticket cache" {
	need_kerberos
	serve --login "GSSAPI:alice@$realm:"
	krb5 useKeyTab=true storeKey=true "keyTab=\"$PWD/alice.keytab\" principal=\"alice@$realm\""
	logs_in
	[ -z "$stderr" ] || [[ $stderr != *"is ignored"* ]]
	[ ! -e "${KRB5CCNAME#FILE:}" ]
	krb5 useKeyTab=true "keyTab=\"$PWD/alice.keytab\""
	logs_in
}

@test "with the tickets of kinit, in the default cache and in another one" {
	need_kerberos
	serve --login "GSSAPI:alice@$realm:"
	kinit -c FILE:own -k -t alice.keytab alice
	krb5 useTicketCache=true "ticketCache=\"$PWD/own\""
	logs_in
	KRB5CCNAME=FILE:$PWD/own
	properties security.protocol=SASL_PLAINTEXT
	logs_in
}

@test "flags and paths as Java takes them" {
	need_kerberos
	serve --login "GSSAPI:alice@$realm:"
	cp alice.keytab a:b
	for keytab in "FILE:$PWD/alice.keytab" "file://$PWD/alice.keytab" WRFILE:alice.keytab a:b; do
		krb5 useKeyTab=True "keyTab=\"$keytab\""
		logs_in
	done
	kinit -c FILE:own -k -t alice.keytab alice
	for cache in FILE:own "file://$PWD/own"; do
		krb5 useTicketCache=TRUE "ticketCache=\"$cache\""
		logs_in
	done
}

@test "a cache and a key table: the first that has a ticket, and no cache is written" {
	need_kerberos
	serve --login "GSSAPI:alice@$realm:"
	both="useTicketCache=true useKeyTab=true principal=\"alice@$realm\""
	krb5 "$both" keyTab=alice.keytab
	logs_in
	[ ! -e "${KRB5CCNAME#FILE:}" ]
	kinit -c FILE:own -k -t alice.keytab alice
	kinit -c FILE:others -k -t "$KRB5_KTNAME" other/localhost
	sha256sum own others >before
	for places in 'ticketCache=own keyTab=absent' 'ticketCache=others keyTab=alice.keytab' 'ticketCache=absent keyTab=alice.keytab'; do
		krb5 "$both $places"
		logs_in
	done
	sha256sum -c before
	[ ! -e absent ]
}

@test "a follower waits for a Kerberos server that is away" {
	need_kerberos
	echo 600 >hw
	serve --login "GSSAPI:alice@$realm:" --high-watermark hw --state state
	cp "$KRB5_CONFIG" krb5.conf
	kinit -c FILE:own -k -t alice.keytab alice
	krb5 useTicketCache=true ticketCache=own
	KRB5_CONFIG=krb5.conf follow "$at" --command-config client.properties
	eventually copy_ends_at 600
	sed -i 's/kdc = .*/kdc = 127.0.0.1:1/' krb5.conf
	touch -d tomorrow krb5.conf
	echo down >state
	eventually grep -q "looking for the leader" notes
	rm state
	eventually grep -q "Cannot contact any KDC" notes
	cp "$KRB5_CONFIG" krb5.conf
	echo 1174 >hw.new && mv hw.new hw
	eventually copy_ends_at 1174
}

@test "the service has another name" {
	need_kerberos
	serve --login "GSSAPI:alice@$realm:"
	krb5 useKeyTab=true "keyTab=\"$PWD/alice.keytab\""
	sed -i s/name=kafka/name=other/ client.properties
	logs_in
	sed -i s/name=other/name=nobody/ client.properties
	rm -r copy
	fetch "$at" --out copy --command-config client.properties
	refused "Kerberos: cannot authenticate to nobody@localhost" "not found in Kerberos database"
}

@test "no tickets, unknown principal, no key table: reported, without a retry" {
	need_kerberos
	serve --login "GSSAPI:alice@$realm:"
	krb5 useTicketCache=true
	fetch "$at" --out copy --command-config client.properties
	refused "Kerberos: no" "kinit" "No Kerberos credentials available"
	krb5 useKeyTab=true "keyTab=\"$PWD/alice.keytab\" principal=\"bob@$realm\""
	fetch "$at" --out copy --command-config client.properties
	refused "Kerberos: no" "bob@$realm"
	krb5 useKeyTab=true keyTab=/nowhere
	fetch "$at" --out copy --command-config client.properties
	refused "cannot read the keytab /nowhere: No such file"
	[ "$(grep -c connection "$errors")" -eq 3 ]
}

@test "a refused login: the message names the principal" {
	need_kerberos
	serve --login "GSSAPI:carol@$realm:" --faults control
	krb5 useKeyTab=true "keyTab=\"$PWD/alice.keytab\""
	fetch "$at" --out copy --command-config client.properties
	refused "authentication failed (GSSAPI, User:alice@$realm)"
	[ "$(grep -c connection "$errors")" -eq 1 ]
}

@test "a server that cannot prove its identity" {
	need_kerberos
	krb5 useKeyTab=true "keyTab=\"$PWD/alice.keytab\""
	for fault in gss-token gss-layer gss-short gss-plain; do
		serve --login "GSSAPI:alice@$realm:" --faults $fault
		fetch "$at" --out copy --command-config client.properties
		refused "Kerberos: " "kafka@localhost"
	done
}

@test "a missing permission: the server knows the principal by its short name" {
	need_kerberos
	serve --login "GSSAPI:alice@$realm:" --faults unauthorized
	krb5 useKeyTab=true "keyTab=\"$PWD/alice.keytab\""
	fetch "$at" --out copy --command-config client.properties
	refused "User:alice does not have CLUSTER_ACTION" "--allow-principal User:alice"
}
