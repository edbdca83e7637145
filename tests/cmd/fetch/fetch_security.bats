#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# fetch_security.bats: logins, certificates and permissions of kmeta-fetch.

# shellcheck disable=SC2154,SC2034 # variables come from and go to support.bash and bats
load ../support
load ../fetch

pki=$TESTDATA/pki

@test "PLAIN, SCRAM and OAUTHBEARER" {
	long_test
	need_tls
	serve --login 'PLAIN:alice:p"=, \word'
	properties security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN \
		'sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \' \
		'  username="alice" \' '  password="p\\"=, \\\\word";'
	logs_in
	for mechanism in SCRAM-SHA-256 SCRAM-SHA-512; do
		serve --login "$mechanism:a=b,c:secret-word"
		properties security.protocol=SASL_PLAINTEXT sasl.mechanism=$mechanism \
			"$(jaas scram.ScramLoginModule a=b,c secret-word)"
		logs_in
	done
	serve --login OAUTHBEARER::the-token
	echo the-token >token
	properties security.protocol=SASL_PLAINTEXT sasl.mechanism=OAUTHBEARER \
		"sasl.oauthbearer.token.endpoint.url=file://$PWD/token"
	logs_in
}

@test "a password from the environment, and properties from a pipe" {
	serve --login PLAIN:alice:from-outside
	export KMETA_TEST_PASSWORD=from-outside
	properties security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN \
		"$(jaas plain.PlainLoginModule alice '${env:KMETA_TEST_PASSWORD}')"
	logs_in
	rm -r copy
	fetch "$at" --out copy --command-config <(cat client.properties)
	[ "$status" -eq 0 ]
	unset KMETA_TEST_PASSWORD
	rm -r copy
	fetch "$at" --out copy --command-config client.properties
	refused 'sasl.jaas.config: environment variable KMETA_TEST_PASSWORD'
}

@test "a refused login: one message with the principal, without the password" {
	need_tls
	for mechanism in PLAIN SCRAM-SHA-512; do
		serve --login $mechanism:alice:right-word --faults control
		module=$([ $mechanism = PLAIN ] && echo plain.PlainLoginModule || echo scram.ScramLoginModule)
		properties security.protocol=SASL_PLAINTEXT sasl.mechanism=$mechanism "$(jaas $module alice wrong-word)"
		fetch "$at" --out copy --command-config client.properties
		refused "authentication failed ($mechanism, User:alice)"
		[[ $stderr != *word* ]]
		[ "$(grep -c connection "$errors")" -eq 1 ]
	done
	properties security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN "$(jaas plain.PlainLoginModule alice x)"
	fetch "$at" --out copy --command-config client.properties
	refused "does not accept sasl.mechanism=PLAIN (enabled mechanisms: SCRAM-SHA-512)"
	fetch "$at" --out copy --timeout 300ms
	refused "or SASL"
}

@test "a server that does not know the password, or asks for endless computation" {
	need_tls
	for fault in scram-server scram-nonce scram-count; do
		serve --login SCRAM-SHA-256:alice:secret-word --faults $fault
		properties security.protocol=SASL_PLAINTEXT sasl.mechanism=SCRAM-SHA-256 \
			"$(jaas scram.ScramLoginModule alice secret-word)"
		fetch "$at" --out copy --command-config client.properties
		refused "SCRAM authentication failed"
	done
}

@test "a missing permission: one message that names it and the principal" {
	serve --login PLAIN:alice:secret-word --faults unauthorized
	properties security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN "$(jaas plain.PlainLoginModule alice secret-word)"
	fetch "$at" --out copy --command-config client.properties
	refused "User:alice does not have CLUSTER_ACTION permission on the cluster"
	[ "$(grep -c connection "$errors")" -eq 1 ]
}

@test "TLS with and without a client's certificate, from PEM and PKCS12" {
	need_tls
	serve --tls "$pki/server.pem"
	properties security.protocol=SSL "ssl.truststore.location=$pki/ca.pem" ssl.truststore.type=PEM
	logs_in
	properties security.protocol=SSL "ssl.truststore.location=$pki/ca.p12" ssl.truststore.password=secret
	logs_in
	properties security.protocol=SSL "ssl.truststore.certificates=$(tr '\n' ' ' <"$pki/ca.pem")" ssl.truststore.type=PEM
	logs_in
	serve --tls "$pki/server.pem" --client-ca "$pki/ca.pem"
	local trust="ssl.truststore.location=$pki/ca.pem"
	properties security.protocol=SSL "$trust" "ssl.keystore.location=$pki/client.pem"
	logs_in
	properties security.protocol=SSL "$trust" "ssl.keystore.location=$pki/client.p12" ssl.keystore.password=secret
	logs_in
	properties security.protocol=SSL "$trust" "ssl.keystore.location=$pki/client-encrypted.pem" ssl.key.password=secret
	logs_in
	rm -r copy
	properties security.protocol=SSL "$trust"
	fetch "$at" --out copy --command-config client.properties
	[ "$status" -eq 2 ]
	said "certificate"
}

@test "unusable certificates and stores: reported, without a retry" {
	long_test
	need_tls
	serve --tls "$pki/server.pem"
	properties security.protocol=SSL "ssl.truststore.location=$pki/other.pem"
	fetch "$at" --out copy --command-config client.properties
	refused "cannot verify the server certificate for localhost"
	[ "$(grep -c connection "$errors")" -eq 1 ]
	properties security.protocol=SSL "ssl.truststore.location=$pki/ca.p12" ssl.truststore.password=wrong
	fetch "$at" --out copy --command-config client.properties
	refused "cannot decrypt with the configured password"
	properties security.protocol=SSL "ssl.truststore.location=$pki/nowhere.pem"
	fetch "$at" --out copy --command-config client.properties
	refused "No such file"
	printf '\376\355\376\355\0\0\0\2' >store.jks
	properties security.protocol=SSL ssl.truststore.location=store.jks ssl.truststore.password=secret
	fetch "$at" --out copy --command-config client.properties
	refused "store.jks: cannot read this JKS store"
	properties security.protocol=SSL "ssl.truststore.location=$pki/ca.pem" "ssl.keystore.location=$pki/client-encrypted.pem"
	fetch "$at" --out copy --command-config client.properties
	refused "ssl.key.password if it is encrypted"
	serve
	properties security.protocol=SSL "ssl.truststore.location=$pki/ca.pem"
	fetch "$at" --out copy --timeout 500ms --command-config client.properties
	refused "TLS handshake failed:"
	serve --tls "$pki/server.pem"
	fetch "$at" --out copy --timeout 500ms
	refused TLS
}

@test "the name of the server is checked, unless the check is switched off" {
	need_tls
	serve --tls "$pki/wrong.pem"
	properties security.protocol=SSL "ssl.truststore.location=$pki/ca.pem"
	fetch "$at" --out copy --command-config client.properties
	refused "certificate" "hostname mismatch"
	fetch "127.0.0.1:$port" --out copy --command-config client.properties
	refused "certificate" "IP address mismatch"
	properties security.protocol=SSL "ssl.truststore.location=$pki/ca.pem" ssl.endpoint.identification.algorithm=
	logs_in
}

@test "properties: unknown ones are ignored, with a note if they may matter" {
	serve
	properties '# a comment' '! another' bootstrap.servers=x:1 client.id=y ssl.cipher.suites=z 'ssl.protocol=TLSv1.2'
	logs_in
	said "client.properties: ssl.cipher.suites is ignored"
	[[ $stderr != *client.id* ]]
	rm -r copy
	properties security.protocol=KERBEROS
	fetch "$at" --out copy --command-config client.properties
	refused "client.properties: security.protocol: expected PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL, got 'KERBEROS'"
	properties security.protocol=SASL_SSL sasl.mechanism=DIGEST-MD5
	fetch "$at" --out copy --command-config client.properties
	refused "sasl.mechanism: expected PLAIN"
	properties security.protocol=SASL_SSL sasl.mechanism=PLAIN 'sasl.jaas.config=nonsense'
	fetch "$at" --out copy --command-config client.properties
	refused "sasl.jaas.config: expected the form 'MODULE required"
	fetch "$at" --out copy --command-config nowhere
	refused "nowhere: cannot read: No such file"
}

@test "JKS, and PKCS12 with the ciphers of older tools" {
	need_tls
	serve --tls "$pki/server.pem" --client-ca "$pki/ca.pem"
	for store in client-old.p12 client.jks; do
		properties 'security.protocol=SSL ' "ssl.truststore.location=$pki/ca.jks"$'\t' "ssl.keystore.location=$pki/$store" \
			'ssl.keystore.password=secret '
		logs_in
	done
	rm -r copy
	echo ssl.key.password=wrong >>client.properties
	fetch "$at" --out copy --command-config client.properties
	refused "client.jks: cannot read the private key with ssl.key.password"
	echo ssl.truststore.password=wrong >>client.properties
	fetch "$at" --out copy --command-config client.properties
	refused "ca.jks: the password is incorrect, or the store was modified"
}

@test "config providers" {
	serve --login 'PLAIN:alice:ä${b'
	printf alice >user
	echo 'word=ä' >words
	local kafka=org.apache.kafka.common.config.provider
	properties security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN config.providers=f,d \
		config.providers.f.class=$kafka.FileConfigProvider config.providers.d.class=$kafka.DirectoryConfigProvider \
		"$(jaas plain.PlainLoginModule '${d:.:user}' '${f:words:word}${b')"
	logs_in
	rm -r copy
	echo config.providers.f.class=com.example.Vault >>client.properties
	fetch "$at" --out copy --command-config client.properties
	refused "unsupported provider com.example.Vault"
}

@test "properties are read like java.util.Properties" {
	long_test
	command -v javac >/dev/null || skip "there is no JDK"
	java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "$scripts/CompareProperties.java" "$KMETA_BIN/tests/properties" 50000
}

@test "a copy without the id of its cluster says so, and takes it later" {
	serve --faults no-alter
	fetch -q "$at" --out copy
	[ "$status" -eq 0 ]
	said "--cluster-id=ID"
	fetch "$at" --out copy --cluster-id=zzzzzzzzzzzzzzzzzzzzzz
	[ "$status" -eq 2 ]
	fetch "$at" --out copy --cluster-id=a1B2c3D4e5F6g7H8i9J0kQ
	[[ $stderr != *--cluster-id* ]]
	[ "$(jq -r .clusterId copy/fetch.json)" = a1B2c3D4e5F6g7H8i9J0kQ ]
}
