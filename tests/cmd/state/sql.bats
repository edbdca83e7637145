#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# sql.bats: kmeta-sql and the extension of SQLite, compared with the other commands.

# shellcheck disable=SC2154,SC2034,SC2016 # variables come from and go to support.bash and bats
load ../support

setup() {
	[ -x "$KMETA_BIN/kmeta-sql" ] || skip "built without kmeta-sql"
	cd "$BATS_TEST_TMPDIR" || return
}

node=$TESTDATA/real/kraft-4.3-full/node-1

# sql ARGUMENT...: sets $status, $output and $stderr
sql() {
	run --separate-stderr "$KMETA_BIN/kmeta-sql" "$@"
}

# fails TEXT ARGUMENT...: status 2, at most a header as output, and a message with the text
fails() {
	sql "${@:2}"
	[ "$status" -eq 2 ]
	[ -z "$output" ]
	said "kmeta-sql: "
	said "$1"
}

# compare WHAT ADDRESS...: has the same results as the other commands
compare() {
	run python3 "$scripts/sql_compare.py" "$@"
	echo "$output"
	[ "$status" -eq 0 ]
}

directories() {
	find "$(nearby "$TESTDATA/real")" -type d -name '*metadata-0' | sort
}

# lite ARGUMENT...: runs a shell of SQLite with the extension; the system's shell cannot load one with
# sanitizers
lite() {
	run --separate-stderr sqlite3 -cmd ".load '$KMETA_BIN/kmeta'" "$@"
}

needs_loading() {
	[ -e "$KMETA_BIN/kmeta.so" ]
	command -v sqlite3 >/dev/null || skip "there is no sqlite3"
	! nm -D --undefined-only "$KMETA_BIN/kmeta.so" | grep -q __asan_init ||
		skip "a program without the sanitizers cannot load what has them"
}

# ---- the same answers ----

@test "records are those of kmeta-dump, with all damage" {
	# shellcheck disable=SC2046 # names without blanks
	compare records $(directories) $(find testdata/{real,faults} -name '*.log' -o -name '*.checkpoint' | sort)
}

@test "conditions on records mean the same as the options of kmeta-dump" {
	long_test
	# shellcheck disable=SC2046
	compare conditions $(directories)
}

@test "a join that looks up single records finds the same as a scan" {
	long_test
	# shellcheck disable=SC2046
	compare lookups $(directories | share)
	# Alternating lookups in two logs find the records of each, and a point ends both.
	sql -o csv "$log" "select count(*), sum(a.offset) from kmeta_records('$log') a cross join
		(select '$log@300' as path union all select '$segment') l cross join kmeta_records(l.path) b on b.offset = a.offset"
	[ "${lines[1]}" = "610,$((300 * 299 / 2 + 310 * 309 / 2))" ]
}

@test "random queries have the same rows as on plain copies of the tables" {
	python3 "$scripts/sql_random.py" "$log" "$log@200" "${SQL_QUERIES:-$(rounds 400)}" 1
}

@test "random queries on another SQLite" {
	local other=${OTHER_SQLITE:-$project/build/sqlite/only} own
	[ -e "$other/libsqlite3.so.0" ] || skip "needs a second SQLite: tools/setup sqlite"
	own=$("$KMETA_BIN/kmeta-sql" "$log" 'SELECT sqlite_version()')
	export LD_LIBRARY_PATH=$other
	[ "$("$KMETA_BIN/kmeta-sql" "$log" 'SELECT sqlite_version()')" != "$own" ]
	python3 "$scripts/sql_random.py" "$log" "$log@200" "${SQL_QUERIES:-$(rounds 400)}" 1
}

@test "rows keep their rowid and their address in every plan" {
	sql -o csv "$log" "select count(*), sum(a.topic is null) from kmeta_partitions('$log@300') a
		full join kmeta_partitions('$log') b using(topic, partition)"
	[ "${lines[1]}" = 150,77 ]
	sql -o csv "$log" "select count(*) from kmeta_topics where address = '$log' and topic > '' or address = '$log@500' and topic > ''"
	[ "${lines[1]}" = 76 ]
	sql -o csv "$log" "select rowid, leader, address from kmeta_partitions('$log@500') order by leader"
	by_leader=$(sort <<<"$output")
	sql -o csv "$log" "select rowid, leader, address from kmeta_partitions('$log@500')"
	[ "$(sort <<<"$output")" = "$by_leader" ]
}

@test "a join compares the column, in either order" {
	for from in 'brokers b cross join records r on r.broker = b.broker' 'records r cross join brokers b using(broker)' \
		'brokers b join records r on r.broker in (b.broker, 4711)'; do
		sql -o csv "$log" "select count(*) from $from"
		[ "${lines[1]}" = 353 ]
	done
}

@test "entities are those of kmeta-image, with all fields" {
	long_test
	# shellcheck disable=SC2046
	compare entities $(directories) $(find testdata/generated -name '*.checkpoint' -path '*image-*' | head -n 5) \
		"$TESTDATA"/generated/history-*/__cluster_metadata-0
}

@test "history is that of kmeta-history, and differences are those of kmeta-diff" {
	long_test
	# shellcheck disable=SC2046
	compare history $(directories)
	# shellcheck disable=SC2046
	compare diff $(directories)
}

@test "findings are those of kmeta-verify" {
	# shellcheck disable=SC2046
	compare findings $(directories) $(find testdata/faults -name '*.log' | sort | head -n 40)
}

@test "elections are those of kmeta-history" {
	sql -o json "$node" 'select sum(election) e, sum(unclean) u from history'
	[ "$output" = "$("$KMETA_BIN/kmeta-history" -q -o json --elections "$node" |
		jq -sc '{e: length, u: map(select(.unclean)) | length}')" ]
}

@test "records by topic are those of kmeta-stat" {
	"$KMETA_BIN/kmeta-stat" -o json --top=1000 "$log" |
		jq -c '[.topics[] | {topic, records}] | sort_by(.topic)[]' >wanted
	sql -o json "$log" "select topic, count(*) records from records
		where data ->> '\$.topicId' is not null or type = 'CONFIG_RECORD' and topic is not null group by topic"
	diff <(echo "$output") wanted
}

# ---- addresses ----

@test "an address may have a point, and several addresses have a column" {
	sql -o csv "$log@500" 'select max(offset) from records'
	[ "${lines[1]}" = 499 ]
	sql -o csv "$log@2026-11-24T14:15:33Z" 'select time <= "2026-11-24T14:15:34" from state'
	[ "${lines[1]}" = 1 ]
	sql -o csv "$log@99999" 'select end_offset from state'
	[ "${lines[1]}" = 1174 ]
	said "is after the end of the log"
	fails "what" "$log@what" 'select 1'
	sql -o csv "$log" "$node" "$log@500" 'select log, count(*) n from records group by log order by n, log'
	[ "${lines[1]}" = "$log@500,500" ]
	[ "${lines[2]}" = "$node,1174" ]
	[ "${#lines[@]}" -eq 4 ]
	sql "$log" "$node" "$log" 'select * from changes'
	[ "$status" -eq 2 ]
	said "no such table: changes"
	sql "$log" 'select * from topic'
	said "no such table: topic; did you mean topics?"
	sql "$log" 'select leaderles from partitions'
	said "no such column: leaderles; did you mean leaderless or leader?"
	sql "$log" 'select t.topc from topics t'
	said "no such column: t.topc; did you mean topic, type or topics?"
	sql -o csv "$log" "$node" 'select count(*) from logs'
	[ "${lines[1]}" = 2 ]
}

@test "functions accept any address, and can be joined" {
	sql -o csv "$log" "with c(path) as (values ('$log'), ('$log@500'))
		select path, count(*) from c, kmeta_topics(c.path) group by 1 order by 2"
	[ "${lines[1]}" = "$log@500,32" ]
	[ "${lines[2]}" = "$log,44" ]
	sql -o csv "$log" "select count(*) from kmeta_history('$log', 'orders/3') where \"by\" is not null"
	[ "${lines[1]}" = "$("$KMETA_BIN/kmeta-history" -q -o json "$log" orders/3 | jq -c 'select(.by)' | wc -l)" ]
	fails "missing log path; use" "$log" 'select * from kmeta_records'
	fails "missing log path; use" "$log" "select * from kmeta_diff('$log')"
	fails "no-such-file" "$log" "select * from kmeta_topics('no-such-file')"
}

@test "standard input is a log or the query" {
	sql -o csv - 'select count(*) from records' <"$segment"
	[ "${lines[1]}" = 310 ]
	sql -o csv - "select count(*) from records where topic = 'orders'" <"$segment"
	[ "${lines[1]}" = "$("$KMETA_BIN/kmeta-dump" -q -o json --topic=orders "$segment" | wc -l)" ]
	sql -o csv - 'select count(*) from topics, records' <"$segment"
	[ "${lines[1]}" = $((24 * 310)) ]
	run --separate-stderr "$KMETA_BIN/kmeta-sql" -o csv "$log" <<<'select count(*) from topics; select 7 as seven; -- done'
	[ "$output" = $'count(*)\n44\nseven\n7' ]
	run --separate-stderr "$KMETA_BIN/kmeta-sql" "$log" </dev/null
	[ "$status" -eq 2 ]
	said "no query specified"
	sql -
	[ "$status" -eq 2 ]
	said "(kmeta-sql --help)"
}

@test "an address may have blanks" {
	cp "$segment" "a log.log"
	sql -o csv "a log.log" 'select count(*) from records'
	[ "${lines[1]}" = 310 ]
}

# ---- conditions for the scan ----

@test "rows are in the order of offsets, and reading stops after the last one needed" {
	cat "$segment" /dev/zero | head -c 200000 >long.log
	printf 'x' | dd of=long.log bs=1 seek=100000 conv=notrunc status=none
	sql -o csv long.log 'select offset from records order by offset limit 3'
	[ "$output" = $'offset\n0\n1\n2' ]
	sql -o csv "$log" 'select offset from records order by offset desc limit 2 offset 1'
	[ "$output" = $'offset\n1172\n1171' ]
	gzip -c "$segment" >packed.log.gz
	sql -o csv packed.log.gz 'select offset from records order by offset desc limit 1'
	[ "${lines[1]}" = 309 ]
}

@test "offsets that go back are not reported as ordered" {
	cp "$faults/offset-backwards/"*.log .
	fails "ORDER BY +offset" --salvage ./*.log 'select sum(o) from (select offset o from records order by offset)'
	sql --salvage ./*.log 'select offset from records order by +offset'
	[ "$status" -ne 1 ]
	[ "${#lines[@]}" -gt 1 ]
}

@test "words of types, NULL, and numbers of other kinds" {
	sql -o csv "$log" "select count(*) from records where type = 'PARTITION_CHANGE_RECORD'"
	[ "${lines[1]}" = 810 ]
	fails "unknown record type 'PARTITON'" "$log" "select offset from records where type = 'PARTITON'"
	for condition in "offset = 5.0" "offset = '5'" "offset > 4.5 and offset < 5.5" "offset in (5, NULL, 'x')" \
		"offset >= 5 and 5 >= offset" "offset = 5 or broker = 4711"; do
		sql -o csv "$log" "select offset from records where $condition"
		[ "${lines[1]}" = 5 ] && [ "${#lines[@]}" -eq 2 ] || { echo "$condition" && false; }
	done
	for condition in "offset = 5.5" "offset = NULL" "broker = NULL" "type = NULL" "topic = NULL" "topic = ''" \
		"partition = 'x'" "broker = 1.5" "offset > NULL" "topic = 'order?'" "topic = 'a,b'" "offset < 0"; do
		sql "$log" "select offset from records where $condition"
		[ "$status" -eq 1 ] || { echo "$condition" && false; }
		said "no row matches"
	done
}

@test "topics have the names of their time" {
	sql -o csv "$log" "select topic from records where offset > 1000 and topic = 'orders' group by 1"
	[ "${lines[1]}" = orders ]
	id=$("$KMETA_BIN/kmeta-dump" -o json --type=TOPIC --topic=orders "$log" | jq -r .data.topicId)
	sql -o csv "$log" "select count(*) from records where topic = '$id'"
	[ "${lines[1]}" = 0 ]
}

@test "a removed topic has its name also in descending order" {
	sql -o csv "$log" "select offset from records where topic = 'tiny' order by offset desc"
	[ "${lines[*]:1}" = "$(offsets --topic=tiny "$log" | tac | xargs)" ]
	[ "${#lines[@]}" -eq 5 ]
}

# ---- damage and secrets ----

@test "damage ends a statement, with its cause and position" {
	damaged=$faults/bitflip-crc/00000000000000000000.log
	"$KMETA_BIN/kmeta-dump" "$damaged" 2>told >/dev/null || true
	fails "$(head -n 1 told | sed 's/^kmeta-dump: //')" "$damaged" 'select count(*) from records'
	sql -o csv --salvage "$damaged" 'select count(*) n, count(error) e, sum(not valid) d from records'
	[ "$status" -eq 2 ]
	said "CRC-32C"
	[[ ${lines[1]} == *,[1-9]*,[1-9]* ]]
	fails "are missing" "$faults/offset-gap/"*.log 'select count(*) from records'
}

@test "a doubtful state is an error" {
	directory=$TESTDATA/real/kraft-4.3-full/node-1
	mkdir late
	cp "$log/00000000000000001148.log" late
	fails "late" late 'select count(*) from topics'
}

@test "secrets are hidden, and no query can show them" {
	"$KMETA_BIN/kmeta-dump" -q -o json --show-secrets --type=scram,token "$node" |
		jq -r '.data | .salt?, .storedKey?, .serverKey?, .tokenId? | strings | select(length > 10)' >secrets
	"$KMETA_BIN/kmeta-image" -o records --show-secrets "$node" |
		jq -r '.data | select(.name == "ssl.keystore.password" or .name == "sasl.jaas.config").value' >>secrets
	[ "$(wc -l <secrets)" -gt 5 ]
	for query in 'select data from records' 'select * from scram' 'select * from tokens' 'select fields, path from history' \
		'select * from configs' "select hex(salt), unhidden from (select salt, json(data) unhidden from records, scram)"; do
		sql -o json "$node" "$query"
		run -1 grep -qFf secrets <<<"$output$stderr"
	done
	for query in 'select data from records' 'select * from scram' 'select * from tokens' 'select fields from history'; do
		sql -o json --show-secrets "$node" "$query"
		grep -qFf secrets <<<"$output"
	done
	sql -o csv "$node" "select salt, stored_key, server_key from scram limit 1"
	[ "$output" = $'salt,stored_key,server_key\n[hidden],[hidden],[hidden]' ]
}

@test "views and triggers of a database cannot read files" {
	command -v sqlite3 >/dev/null || skip "there is no sqlite3"
	# Newer shells protect the table themselves.
	sqlite3 -cmd '.dbconfig defensive off' trap.db "pragma writable_schema = on;
		insert into sqlite_master values ('view', 'v', 'v', 0, 'CREATE VIEW v AS SELECT * FROM kmeta_records(''$log'')')"
	sql "$log" "attach 'trap.db' as t; select count(*) from t.v"
	[ "$status" -eq 2 ]
	said "unsafe use"
}

# ---- output ----

@test "formats" {
	sql "$log" "select 1 as a, 'x' as long_name, NULL as n union all select 22, 'yy' || char(27) || 'z', 2.5"
	[ "$output" = $'a   long_name  n\n 1  x\n22  yy\\x1bz    2.5' ]
	sql -o json "$log" "select 1 a, 2.5 b, 'q\"' || char(10) || char(0) || 'z' c, NULL d, x'00ff' e, json('[1]') f"
	[ "$output" = '{"a":1,"b":2.5,"c":"q\"\n\u0000z","d":null,"e":"AP8=","f":[1]}' ]
	sql -o csv "$log" "select 'a,b' x, 'say \"no\"' y, NULL z, char(10) w"
	[ "$output" = $'x,y,z,w\n"a,b","say ""no""",,"\n"' ]
	sql -o json "$log" 'select leaderless, isr from partitions limit 1'
	[ "$output" = '{"leaderless":true,"isr":[]}' ]
	# Numbers have all digits, where SQLite's own text has only 15.
	sql -o json "$log" 'select 9007199254740992.0 a, 0.1 b, 0.1 + 0.2 c, -1e999 d'
	[ "$output" = '{"a":9007199254740992.0,"b":0.1,"c":0.30000000000000004,"d":"-Infinity"}' ]
	# Some characters take two columns of a terminal.
	sql "$log" "select '日本' a, 'x' b union all select 'abcde', 'y'"
	[ "$output" = $'a      b\n日本   x\nabcde  y' ]
	# A join may have a name twice, but an object may not.
	sql -o json "$log" 'select a.offset, b.offset, b.epoch from records a join records b on b.offset = a.offset + 1 limit 1'
	[ "$output" = '{"offset":0,"offset:1":1,"epoch":1}' ]
}

@test "a closed pipe ends the command quietly" {
	run --separate-stderr bash -c "'$KMETA_BIN/kmeta-sql' -o json '$log' 'select * from records a, records b' | head -n 1"
	[ "$status" -eq 0 ]
	silent
	[[ $output == '{"'*'"LEADER_CHANGE"'* ]]
}

@test "a missing address is reported, whatever the query is" {
	sql nowhere 'select 1'
	[ "$status" -eq 2 ]
	[ -z "$output" ]
	[ "$stderr" = 'kmeta-sql: nowhere: cannot open: No such file or directory' ]
	sql "$log" nowhere@5 'select 1'
	[ "$status" -eq 2 ]
	said 'No such file or directory'
	sql "$log" selct
	[ "$status" -eq 2 ]
	said "kmeta-sql: selct: cannot open"
}

@test "errors of a query are reported, with status 2" {
	fails "syntax error" "$log" 'selec 1'
	fails "no such column" "$log" 'select colour from topics'
	fails "no-such" no-such 'select * from topics'
	sql 'select 1'
	[ "$status" -eq 2 ]
	said "specify a directory"
}

# ---- the extension ----

@test "SQLite loads the extension" {
	needs_loading
	lite :memory: "select count(*), sum(leaderless) from kmeta_partitions('$log')" "select count(*) from kmeta_records('$log')"
	[ "$status" -eq 0 ]
	[ "$output" = $'143|143\n1174' ]
	lite :memory: "select count(*) from kmeta_records('$faults/bitflip-crc/00000000000000000000.log')"
	[ "$status" -ne 0 ]
	said "CRC-32C"
	lite :memory: "select distinct quote(salt) from kmeta_scram('$node')"
	[ "$output" = NULL ]
	lite view.db "create view v as select * from kmeta_topics('$log')" "select count(*) from v"
	[ "$status" -ne 0 ]
	said "unsafe use"
}

# python_with_extensions: sets $python
python_with_extensions() {
	for python in /usr/bin/python3 python3; do
		"$python" -c 'import sqlite3; sqlite3.Connection.enable_load_extension' 2>/dev/null && return
	done
	skip "this Python was built without load_extension"
}

@test "Python loads the extension, and loads states again when files have changed" {
	needs_loading
	python_with_extensions
	cp -r "$log" copy
	"$python" - "$KMETA_BIN/kmeta" copy <<-'END'
		import os, sqlite3, sys
		db = sqlite3.connect(':memory:')
		db.enable_load_extension(True)
		db.load_extension(sys.argv[1])
		one = lambda query, *values: db.execute(query, values).fetchone()[0]
		assert one('select end_offset from kmeta_state(?)', sys.argv[2]) == 1174
		# A parameter is a constant.
		named = 'select count(*) from kmeta_records(?) where '
		assert one(named + 'broker = ?', sys.argv[2], 11) == one(named + 'broker = 11', sys.argv[2]) == one(named + '+broker = 11', sys.argv[2])
		for name in os.listdir(sys.argv[2]):
		    if name[:20].isdigit() and int(name[:20]) >= 1148 or name == 'leader-epoch-checkpoint':
		        os.remove(f'{sys.argv[2]}/{name}')
		assert one('select end_offset from kmeta_state(?)', sys.argv[2]) == 1148
		# Rows that are not used.
		cursor = db.execute('select * from kmeta_history(?)', (sys.argv[2],))
		cursor.fetchone()
		cursor.close()
		try:
		    db.execute("select * from kmeta_topics('nothing')").fetchall()
		    raise SystemExit('it should fail')
		except sqlite3.OperationalError as error:
		    assert 'nothing' in str(error), error
		db.close()
	END
}

@test "now is the same moment in the whole statement" {
	needs_loading
	python_with_extensions
	"$python" - "$KMETA_BIN/kmeta" <<-'END'
		import sqlite3, sys, time
		from timed_log import write_log
		now = int(time.time() * 1000)
		# There is a record every 20 milliseconds, also in the near future.
		write_log('00000000000000000000.log', range(now - 4000, now + 12000, 20))
		db = sqlite3.connect(':memory:')
		db.enable_load_extension(True)
		db.load_extension(sys.argv[1])
		db.create_function('sleep', 1, lambda seconds: time.sleep(seconds) or seconds)
		both = """select (select end_offset from kmeta_state(?1)), sleep(0.3),
			(select end_offset from kmeta_state(?1)), (select count(*) from kmeta_records(?1))"""
		address = ('00000000000000000000.log@-1s',)
		first, _, second, records = db.execute(both, address).fetchone()
		assert 100 < first == second == records, (first, second, records)
		later = db.execute(both, address).fetchone()[0]
		assert later > first + 10, (first, later)
	END
}

@test "data of long logs is the same with and without a second thread" {
	long_test
	once=$TESTDATA/real/kraft-4.3-full/node-1/__cluster_metadata-0
	cat "$TESTDATA"/real/kraft-3.0/node-1/*/*.log "$once"/*.log "$TESTDATA"/generated/gen-{3.5.2,4.1.2,3.9.2}/*.log >mixed
	while [ "$(stat -c %s mixed)" -lt 1800000 ]; do
		cat mixed "$once"/*.log >longer && mv longer mixed
	done
	"$scripts/large_batch.py" "$once"/00000000000000000000.log mixed 600000
	cp mixed damaged
	for at in 900000 1300000 1300100; do
		printf '\377\0\377\0' | dd of=damaged bs=1 seek=$at conv=notrunc status=none
	done
	# A query for errors decodes every record in order.
	for file in mixed damaged; do
		for option in --salvage --quiet; do
			for limit in '' 'limit 7000'; do
				"$KMETA_BIN/kmeta-sql" $option -o json $file "select offset, data, position from records $limit" >ahead 2>ahead.said || true
				"$KMETA_BIN/kmeta-sql" $option -o json $file \
					"select offset, data, position from records where error is null or error is not null $limit" >alone 2>alone.said || true
				cmp ahead alone
				cmp ahead.said alone.said
			done
		done
		[ "$(wc -l <ahead)" -gt 100 ]
	done
}
