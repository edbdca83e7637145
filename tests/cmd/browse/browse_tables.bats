#!/usr/bin/env bats
# SPDX-License-Identifier: Apache-2.0
# browse_tables.bats: kmeta-browse's tables of the state, their terms, and the jumps between entities.

# shellcheck disable=SC2154,SC2034,SC2030,SC2031 # variables come from and go to support.bash and bats
load ../support
load ../browse

# rows: prints the number of rows of the table on the screen
rows() {
	sed -n '/^── /,/^ offset /p' <<<"$output" | sed '1,3d;$d' | grep -c .
}

@test "the tables of a log" {
	long_test
	for table in topics partitions brokers controllers voters configs acls quotas features scram tokens producer-ids; do
		screen "table-$table" ":@901<Enter>:$table<Enter>" 80x24
	done
	screen table-wide ':@901<Enter>:partitions<Enter>' 250x40
}

@test "a table after :OFFSET is the one at the end of that batch" {
	for table in topics partitions brokers; do
		press ":@985<Enter>:$table<Enter>"
		grep -v '^ offset ' <<<"$output" >wanted
		press ":900<Enter>:$table<Enter>"
		shows "^── $table ─ @985, "
		shows '^ offset 900 '
		grep -v '^ offset ' <<<"$output" | diff wanted -
	done
}

@test "a table has every entity that kmeta-image has" {
	long_test
	for offset in 20 640 900 1173; do
		"$KMETA_BIN/kmeta-image" -o json "$node@$((offset + 1))" >image
		for kind in topics brokers acls; do
			count=$(jq ".$kind | length" image)
			press ":$offset<Enter>:$kind<Enter>z" 200x80
			if [ "$count" = 0 ]; then
				shows "^no rows yet at offset $offset; type :100% to go to the end$"
			else
				[ "$(rows)" = "$count" ]
			fi
		done
	done
}

@test "tokens are shown even if a lowered metadata.version has no records for them" {
	node=$TESTDATA/generated/history-4.4.0-14uv/__cluster_metadata-0
	press ':340<Enter>:tokens<Enter>'
	shows '^tokens 2 '
}

@test "the headline has the counts of kmeta-image" {
	press ':900<Enter>:partitions<Enter>' 120x24
	for what in leaderless under-replicated; do
		count=$("$KMETA_BIN/kmeta-image" "--$what" "$node@985" | grep -c '^topics/')
		shows "^topics .*  $what $count  "
	done
	count=$("$KMETA_BIN/kmeta-image" -o json "$node@985" | jq '[.topics[].partitions | length] | add')
	shows "^topics 43  partitions $count  "
}

@test "words for kinds are the same as elsewhere; unknown words are reported" {
	press 'G:partition<Enter>'
	shows '^── partitions ─'
	press 'G:TOPIC<Enter>'
	shows '^── topics ─'
	press 'G:tables<Enter>'
	answers "unknown command 'tables'; try :OFFSET, :@TIME, :N%, :topics, :w FILE, :q"
}

# chosen TERMS: prints how many partitions match at offset 900
chosen() {
	press ":900<Enter>:partitions $1<Enter>" 200x24
	sed -nE 's/^([0-9]+) of 142 rows .*/\1/p' <<<"$output"
}

@test "terms choose rows" {
	"$KMETA_BIN/kmeta-image" -o json "$node@985" |
		jq -r '.topics | to_entries[] | .key as $t | .value.partitions[] |
			[$t, .partitionId, .leader, (.isr | length), (.replicas | length), (.replicas | index(12) != null)] | @tsv' >all
	[ "$(wc -l <all)" -eq 142 ]
	[ "$(chosen leader=none)" = "$(awk '$3 == -1' all | wc -l)" ]
	[ "$(chosen leader!=none)" = "$(awk '$3 != -1' all | wc -l)" ]
	[ "$(chosen leader=12)" = "$(awk '$3 == 12' all | wc -l)" ]
	[ "$(chosen leader=11,none)" = "$(awk '$3 == 11 || $3 == -1' all | wc -l)" ]
	[ "$(chosen 'rf<lt>2')" = "$(awk '$5 < 2' all | wc -l)" ]
	[ "$(chosen 'rf>=2')" = "$(awk '$5 >= 2' all | wc -l)" ]
	[ "$(chosen 'isr<lt>replicas')" = "$(awk '$4 < $5' all | wc -l)" ]
	[ "$(chosen 'isr=replicas')" -lt 142 ]
	[ "$(chosen under-replicated=yes)" = "$(awk '$4 < $5' all | wc -l)" ]
	[ "$(chosen under_replicated=no)" = "$(awk '$4 >= $5' all | wc -l)" ]
	[ "$(chosen 'missing>0')" = "$(awk '$4 < $5' all | wc -l)" ]
	[ "$(chosen replicas=12)" = "$(awk '$6 == "true"' all | wc -l)" ]
	[ "$(chosen replicas!=12)" = "$(awk '$6 == "false"' all | wc -l)" ]
	[ "$(chosen 'topic=bulk-*')" = "$(grep -c ^bulk- all)" ]
	[ "$(chosen topic=bulk-1)" = "$(grep -cw ^bulk-1 all)" ]
	[ "$(chosen topic~ULK)" = "$(grep -c ulk all)" ]
	[ "$(chosen topic!~bulk)" = "$(grep -vc ulk all)" ]
	[ "$(chosen bulk)" = "$(grep -c ulk all)" ]
	[ "$(chosen 'topic~bulk partition=0 isr<lt>replicas')" = "$(awk '/^bulk/ && $2 == 0 && $4 < $5' all | wc -l)" ]
	press ':900<Enter>:partitions topic=no-such<Enter>'
	shows '^0 of 142 rows '
	shows '^no rows match the filter$'
	# Empty input shows all rows again.
	press ':900<Enter>:partitions leader=none<Enter>&<Enter>'
	shows '^topics 43 '
	shows '^── partitions ─'
}

@test "the name of a column with problems chooses the rows that have the problem" {
	long_test
	for term in leaderless:leaderless=yes under-replicated:missing'>'0 'offline topic~orders:offline!=none topic~orders'; do
		press ":@1001<Enter>:partitions ${term%%:*}<Enter><C-l>" 120x200
		sed '/^── /d;/[0-9] rows/d' <<<"$output" >short
		[ "$(rows)" -gt 0 ]
		press ":@1001<Enter>:partitions ${term#*:}<Enter>" 120x200
		diff short <(sed '/^── /d;/[0-9] rows/d' <<<"$output")
	done
	press ':1017<Enter>:brokers fenced<Enter>'
	shows '^1 of 2 rows '
	press ':@1001<Enter>:topics leaderless<Enter>'
	shows '^6 of 43 rows '
}

@test "w does not claim to wrap a table" {
	press 'GTw'
	answers 'long lines are wrapped in the log; Right scrolls the table'
}

@test "an impossible term is reported, and changes nothing" {
	press ':900<Enter>:topics<Enter>&leader=3<Enter>' 140x24
	shows "^unknown column 'leader'; expected topic, partitions, rf, "
	shows '^── topics ─'
	press ':900<Enter>:topics<Enter>&rf<lt>many<Enter>'
	answers "invalid operand 'many' for rf: expected a number or a column"
	press ':900<Enter>:partitions leader=<Enter>'
	answers 'leader needs a value'
	press ':900<Enter>:topics<Enter>&rf==2<Enter>'
	answers "invalid term 'rf==2': use a single ="
	press ':900<Enter>:topics nothing=1<Enter>' 140x24
	shows '^── topics ─'
	shows "^unknown column 'nothing'; expected topic, partitions, rf, "
	press ':900<Enter>:topics<Enter>+nothing<Enter>' 140x24
	shows "^unknown column 'nothing'; expected topic, partitions, rf, "
}

# column NUMBER: prints this column of the rows on the screen
column() {
	sed -n '/^── /,/^ offset /p' <<<"$output" | sed '1,3d;$d' | awk -v n="$1" 'NF { print $n }'
}

@test "sorting by numbers, lists and text, in both directions; equal rows keep their order" {
	long_test
	press ':900<Enter>:partitions<Enter><Right><lt>z' 200x160
	column 2 | sort -n -c
	[ "$(column 2 | sort -u | wc -l)" -gt 3 ]
	# Rows with the same number are sorted by name.
	[ "$(column 1 | head -n 5)" = "$(column 1 | head -n 5 | sort)" ]
	press ':900<Enter>:partitions<Enter><Right>>z' 200x160
	column 2 | sort -rn -c
	press ':900<Enter>:partitions<Enter><Right><lt>rz' 200x160
	column 2 | sort -rn -c
	# Sorted by leader, and then by partition.
	press ':900<Enter>:partitions<Enter><Right><lt><Right><lt>z' 200x160
	column 3 | sed 's/none/-1/' | paste - <(column 2) | sort -c -k1,1n -k2,2n
	# Lists are sorted by their length.
	press ':900<Enter>:partitions<Enter>3<Right>>z' 200x160
	column 4 | awk -F, '{ print $0 == "-" ? 0 : NF }' | sort -rn -c
	press ':900<Enter>:configs<Enter>2<Right><lt>z' 200x160
	column 3 | LC_ALL=C sort -c
	press ':900<Enter>:configs<Enter>2<Right>>z' 200x160
	column 3 | LC_ALL=C sort -r -c
	# Without a chosen column, r reverses the order by name.
	press ':900<Enter>:topics<Enter>rz' 200x160
	column 1 | LC_ALL=C sort -r -c
}

@test "columns: hidden, and shown again as before" {
	press ':900<Enter>:topics<Enter><Right>HH' 140x24
	shows '^topic  +leaderless '
	press ':900<Enter>:topics<Enter><Right>HH+rf<Enter>' 140x24
	shows '^topic  +leaderless  rf  under'
	press ':900<Enter>:topics<Enter><Right>HH+<Enter>' 140x24
	shows '^topic  +partitions  rf  leaderless '
	press ':900<Enter>:topics<Enter>20H' 140x24
	press ":900<Enter>:topics<Enter>$(printf 'H%.0s' {1..20})" 140x24
	answers 'cannot hide the only column'
	press ':900<Enter>:partitions<Enter>+rf<Enter>' 140x24
	shows '^topic +rf  partition  leader '
	# The column with the name stays when the others scroll.
	press ':900<Enter>:partitions<Enter>20<Right>'
	shows '^topic +partition +.*topic-id$'
	press ':900<Enter>:partitions<Enter>20<Right>20<Left>'
	shows '^topic +partition +leader '
}

@test "search goes through the rows, past the end, and backwards" {
	press ':900<Enter>:partitions<Enter>/^orders<Enter>o'
	shows 'history of topics/orders/0 ─'
	press ':900<Enter>:partitions<Enter>/^orders<Enter>nno'
	shows 'history of topics/orders/2 ─'
	press ':900<Enter>:partitions<Enter>/^orders<Enter>nnNo'
	shows 'history of topics/orders/1 ─'
	press ':900<Enter>:partitions<Enter>/__trans<Enter>n'
	answers 'search wrapped'
	press ':900<Enter>:partitions<Enter>G/after-change-0<Enter>o'
	shows 'history of topics/after-change-0/0 ─'
	press ':900<Enter>:partitions<Enter>/no-such<Enter>'
	answers 'not found: no-such'
	# The search covers only visible columns and filtered rows.
	press ':900<Enter>:partitions topic=orders<Enter>/bulk<Enter>'
	answers 'not found: bulk'
}

@test "a table follows the cursor of the log, and stays on its entity" {
	press ':880<Enter>:partitions<Enter>/^orders<Enter>nn2K'
	shows '^ offset 833  '
	press ':880<Enter>:partitions<Enter>/^orders<Enter>nn2Ko'
	shows 'history of topics/orders/2 ─'
	press ':880<Enter>:partitions leader=none<Enter>'
	before=$(sed -nE 's/^([0-9]+) of.*/\1/p' <<<"$output")
	press ':880<Enter>:partitions leader=none<Enter>10J'
	after=$(sed -nE 's/^([0-9]+) of.*/\1/p' <<<"$output")
	[ "$after" -gt "$before" ]
	press ':partitions leader=none<Enter>'
	shows '^no rows yet at offset 0; type :100% to go to the end$'
	press ':partitions leader=none<Enter>:100%<Enter>'
	shows '^143 of 143 rows '
	press 'G:scram user=x<Enter>'
	shows '^no rows match the filter$'
	press ':partitions<Enter>G900J'
	shows 'partitions 143 '
}

@test "jumps: to the leader, to partitions, to the last change, to the history, and back" {
	local way='900' keys=':900<Enter>:partitions<Enter>/^orders<Enter>'
	press "$keys" 100x24
	shows '^── partitions ─'
	leader=$(grep '^orders  *0 ' <<<"$output" | awk '{ print $3 }')
	[ "$leader" -ge 11 ]
	press "${keys}b" 100x24
	shows '^── partitions > brokers ─'
	press "${keys}bl" 100x24
	answers "$(printf 'brokers/%s: change %s; Backspace goes back' "$leader" "$(changes "brokers/$leader")")"
	press "${keys}bp" 100x24
	shows "^── partitions > brokers > partitions replicas=$leader ─"
	press "${keys}bp<Backspace>" 100x24
	shows '^── partitions > brokers ─'
	press "${keys}bp<Backspace><Backspace>o" 100x24
	shows '^── partitions > history of topics/orders/0 ─'
	press "${keys}l" 100x24
	shows "^ offset $("$KMETA_BIN/kmeta-history" -o json "$node@985" orders/0 | jq .offset | tail -n 1)  "
	shows '^── partitions > record ─'
	press "${keys}l<Backspace>" 100x24
	shows '^ offset 900  '
	shows '^── partitions ─'
	press "${keys}l<Backspace><Backspace>" 100x24
	shows '^ offset 900  '
	shows '^Enter record  s state'
	press "${keys}l<Backspace><Backspace><Backspace>" 100x24
	shows '^ offset 0  '
	press "${keys}l<Backspace><Backspace><Backspace><Backspace>" 100x24
	answers 'no previous position'
	# This also works from the tree of the state.
	press ':900<Enter>s/^topics<Enter><Enter>/^orders<Enter><Enter>jb' 100x24
	shows '^── state > state ─|^── state ─'
	shows "^  - $leader  "
	press ':900<Enter>s/^topics<Enter><Enter>/^orders<Enter>p' 100x24
	shows '^── state > partitions topic=orders ─'
	press ':900<Enter>:configs<Enter>b'
	answers "select a partition to go to its leader"
	press ':900<Enter>:configs<Enter>p'
	answers 'select a broker or topic to list its partitions'
	press ':900<Enter>:partitions leader=none<Enter>b'
	answers "$(column 1 | head -n 1 | sed 's/^/topics\//')/$(column 2 | head -n 1) has no leader"
}

# changes PATH: prints "N of M" of the last change up to offset 900
changes() {
	"$KMETA_BIN/kmeta-history" -o json "$node" "$1" | jq .offset | sort -nu >offsets
	echo "$(awk '$1 <= 900' offsets | wc -l) of $(wc -l <offsets)"
}

@test "the history of an entity is that of kmeta-history, and links to its records" {
	screen history ':@901<Enter>:partitions<Enter>/^orders<Enter>o' 120x30
	"$KMETA_BIN/kmeta-history" -o json "$node" orders/0 | jq .offset >offsets
	answers "$(wc -l <offsets) changes"
	sed -n '/^── /,/^ offset /p' <<<"$output" | sed '1d;$d' | awk 'NF { print $1 }' | diff offsets -
	press ':900<Enter>:partitions<Enter>/^orders<Enter>og<Enter>'
	shows "^ offset $(head -n 1 offsets)  "
	shows '^── partitions > history of topics/orders/0 > record ─'
	press ':900<Enter>:partitions<Enter>/^orders<Enter>og<Enter><Backspace><Backspace>'
	shows '^── partitions ─'
	shows '^ offset 900  '
	# This log does not have its first records.
	press 's/^topics<Enter>o' 100x24 "$TESTDATA/real/kraft-4.3-full/node-1/__cluster_metadata-0/00000000000000000580-0000000002.checkpoint"
	answers 'select a topic, partition, broker or other entity first'
	press ':topics<Enter>o<Enter>' 100x24 "$TESTDATA/real/kraft-4.3-full/node-1/__cluster_metadata-0/00000000000000000580-0000000002.checkpoint"
	shows '[(]initial state[)]'
	answers 'the record for this change is not in the log'
}

@test "on a narrow screen, the beginning of the path of views is cut" {
	press ':900<Enter>:partitions<Enter>/^orders<Enter>bpobpbp' 60x20
	shows '^──.*partitions replicas='
	[ "$(grep -c '^──' <<<"$output")" -eq 1 ]
	[ "$(grep '^──' <<<"$output" | wc -m)" -le 61 ]
}

@test "secrets are hidden in tables, and shown on request" {
	press ':900<Enter>:tokens<Enter>' 200x24
	shows '\[hidden\]'
	press ':900<Enter>:scram<Enter>+stored-key<Enter>' 200x24
	shows '\[hidden\]'
	press ':900<Enter>:scram<Enter>+stored-key<Enter>X' 200x24
	shows_no '\[hidden\]'
}

@test "hostile names are harmless in tables, terms, jumps and the path of views" {
	python3 "$scripts/hostile_log.py" hostile.log '\x1b[2J\x1b[31m' '\u202eevil' 'a b,c*' '日本語のトピック' '\x9b31m' 'tab\there' 'a/3'
	mv hostile.log 00000000000000000000.log
	for keys in 'G:topics<Enter>' 'G:topics<Enter>rp' 'G:topics<Enter>jjjp' 'G:topics<Enter>jo' 'G:topics<Enter>jj<Enter>' 'G:topics<Enter>o<Enter>'; do
		press "$keys" 100x24 00000000000000000000.log
		[ "$(LC_ALL=C grep -c $'[\x01-\x08\x0b-\x1f]' <<<"$output")" -eq 0 ]
		shows_no $'\u202e'
	done
	# The terms of a jump match exactly the name.
	for row in 0 1 2 3 4 5 6; do
		press "G:topics<Enter>${row/#0/}jkj${row/#[1-9]*/}p" 100x24 00000000000000000000.log
		shows 'topics > partitions topic='
		shows_no 'unknown column '
	done
}

@test "unknown states, and files that are not logs" {
	cp "$log/00000000000000000310.log" .
	press ':topics<Enter>' 100x24 00000000000000000310.log
	shows '^topics \?  partitions \? '
	press ':topics<Enter>' 100x24 "$faults/bitflip-crc/00000000000000000000.log"
	shows '^── topics ─'
	: >00000000000000000000.log
	press ':topics<Enter>' 100x27 00000000000000000000.log
	shows '^── topics ─'
	[ "$(grep -c '^  no records$' <<<"$output")" -eq 2 ]
	press ':topics<Enter><Enter>jkblpo<lt>>rH' 100x24 00000000000000000000.log
}

@test "a directory with only checkpoints shows the newest one" {
	mkdir alone
	cp "$log"/*.checkpoint alone
	press s 100x24 alone
	shows '^  state @580'
	shows '^[+] topics [(]32[)]'
	press ':partitions<Enter>l' 100x24 alone
	shows ' no changes in the log up to this offset$'
}

@test "a file and standard input may be a checkpoint with its log after it" {
	long_test
	local directory=testdata/real/kraft-4.3-full/node-1/__cluster_metadata-0
	cat "$directory"/*0-0000000000.checkpoint "$directory"/*.log >both
	mkdir copies
	export TMPDIR=$PWD/copies
	for keys in 's' ':900<Enter>s' 'G:partitions<Enter>' ':900<Enter>:brokers<Enter>o' 'E>>'; do
		press "$keys" 100x30 "$directory"
		wanted=$output
		for file in - both; do
			press "$keys" 100x30 $file <both
			diff <(head -n -3 <<<"$output" | sed 1d) <(head -n -3 <<<"$wanted" | sed 1d)
			shows '^ clean '
		done
	done
	[ -z "$(ls copies)" ]
	# Only its name tells where a checkpoint ends, also if it is compressed.
	gzip -c "$directory"/*580-0000000002.checkpoint >00000000000000000580-0000000002.checkpoint.gz
	press s 100x24 00000000000000000580-0000000002.checkpoint.gz
	shows '^  state @580$'
	press s 100x24 - <"$(ls "$directory"/*580-0000000002.checkpoint)"
	shows '^  state at an unknown offset$'
}

@test "from a record to the entity that it names" {
	long_test
	# Offset 900 is of after-change-2/2, 323 a new partition of brokers 12 and 11.
	press ':900<Enter><Enter>e' 100x24
	shows '^── record @900 > state ─'
	shows '^        partitionId=2$'
	press ':900<Enter><Enter>3je' 100x24
	shows '^  - after-change-2  '
	shows_no '^        partitionId='
	press ':900<Enter><Enter>5je' 100x24
	shows '^      brokerId=12$'
	press ':323<Enter><Enter>4je' 100x24
	shows '^── record @323 > brokers broker=12,11 ─'
	[ "$(rows)" -eq 2 ]
	press ':323<Enter><Enter>4je<Backspace>' 100x24
	shows '^── record ─'
	press ':11<Enter><Enter>e' 100x24
	shows '^- brokers [(]1[)]'
	press ':6<Enter><Enter>e' 100x24
	shows '^── record @6 > state ─'
	# Offset 20 creates a topic, 312 removes one.
	press ':20<Enter><Enter>e' 100x24
	shows '^  - orders  topicId='
	press ':312<Enter><Enter>e' 100x24
	answers 'this record removed topics/tiny: press K for the previous state'
	press ':312<Enter><Enter>e<Backspace>' 100x24
	shows '^── record ─'
	press '<Enter>e'
	answers 'this record does not refer to an entity'
	# Records of all types, complete and truncated.
	for address in testdata/generated/gen-*/*.log testdata/faults/*-cut/*.log; do
		press "$(printf '<Enter>eqj%.0s' {1..60})" 80x24 "$address"
	done
}

@test "sorting moves to the first row, choosing rows keeps the entity" {
	press ':900<Enter>:partitions<Enter>/^orders<Enter><Right>>o' 100x24
	shows 'history of topics/orders/8 ─'
	press ':900<Enter>:partitions<Enter>/^orders<Enter>nn&topic~o<Enter>o' 100x24
	shows 'history of topics/orders/2 ─'
}

@test "[ and ] step through the changes of a row, and stay on it" {
	local keys=':900<Enter>:partitions<Enter>/^orders<Enter>' offset
	"$KMETA_BIN/kmeta-history" -o json "$node" orders/0 | jq .offset | sort -nu >offsets
	offset=$(awk '$1 < 900' offsets | tail -n 1)
	press "${keys}["
	shows "^ offset $offset  "
	answers "topics/orders/0: change $(awk '$1 < 900' offsets | wc -l) of $(wc -l <offsets)"
	shows '^── partitions ─'
	press "${keys}[o"
	shows 'history of topics/orders/0 ─'
	# Steps back to where the entity does not exist yet, and forward to where it does.
	press "${keys}$(printf '[%.0s' {1..20})"
	answers "topics/orders/0: no change before offset $(head -n 1 offsets)"
	press "${keys}$(printf '[%.0s' {1..20})]]]o"
	shows 'history of topics/orders/0 ─'
	# Another row has another entity.
	press "${keys}[j["
	shows '^topics/orders/1: change '
}

# ---- prompts ----

# completes KEYS TEXT: the prompt shows this text after the keys
completes() {
	press "$1" 100x24
	answers "$2"
}

@test "Tab completes commands, columns, terms, types, topics, paths and files" {
	long_test
	completes ':par<Tab>' ':partitions'
	completes ':qu<Tab>' ':qu  quotas  quit-at-once  quit'
	completes ':qu<Tab><Tab>' ':quotas  quotas  quit-at-once  quit'
	completes ':qu<Tab><Tab><Tab>' ':quit-at-once  quotas  quit-at-once  quit'
	completes ':qu<Tab><Tab><Tab><Tab><Tab>' ':quotas  quotas  quit-at-once  quit'
	completes ':nosuch<Tab>' ':nosuch'
	completes '/x<Tab>' '/x'
	completes ':topics under<Tab>' ':topics under-replicated'
	completes ':PARTITIONS last<Tab>=no<Tab>' ':PARTITIONS last-elr=no  none  no'
	completes '&ty<Tab>' '&type='
	completes '&type=TOPIC,PARTITION_C<Tab> to<Tab>' '&type=TOPIC,PARTITION_CHANGE topic='
	completes '&type!=leader_c<Tab>' '&type!=LEADER_CHANGE'
	completes '&not-type=leader_c<Tab>' '&not-type=LEADER_CHANGE'
	completes '&type=leader_c<Tab>' '&type=LEADER_CHANGE'
	completes 'G:topics<Enter>&le<Tab>' '&leaderless'
	completes 'G:topics<Enter>&topic=after-change-1,or<Tab>' '&topic=after-change-1,orders  orders  orders2'
	completes 'G:topics<Enter>&topic=after-change-1,or<Tab><Tab><Tab>' '&topic=after-change-1,orders2  orders  orders2'
	completes 'G:topics<Enter>+ov<Tab>' 'column +overrides'
	completes 'Gs:brokers/1<Tab>' ':brokers/1  brokers/11  brokers/12'
	completes 'Gs:topics/orders2/<Tab>' ':topics/orders2/  topics/orders2/0  topics/orders2/1'
	# The log has the names of all topics, also of removed ones, before a state is loaded.
	completes '&topic=or<Tab>' '&topic=orders  orders  orders2'
	completes '&topic=ti<Tab>' '&topic=tiny'
	completes ':topics/orders2<Tab>' ':topics/orders2'
	completes ':brokers/1<Tab>' ':brokers/1'
	: >'a file'
	mkdir 'a dir' && : >'a dir/[x]*y'
	completes ':w a<Tab>' ':w a   a dir/  a file'
	completes ':w a d<Tab>' ':w a dir/'
	mkdir home && : >home/notes
	HOME=$PWD/home completes ':w ~/n<Tab>' ':w ~/notes'
	HOME=$PWD/home press ':w ~/notes<Enter>'
	shows '^~/notes: File exists$'
	completes 'Wa dir/[<Tab>' 'save screen to file: a dir/[x]*y'
	# The text after the cursor remains.
	press ':par leader=none<Home><Right><Right><Right><Tab><Enter>'
	shows '^── partitions leader=none ─'
}

@test "Tab completes only the common part of all words, also of those not shown" {
	mapfile -t names < <(seq -f 't-%04.0f' 0 1050)
	python3 "$scripts/hostile_log.py" hostile.log "${names[@]}"
	press '&topic=<Tab>' 40x10 hostile.log
	answers '&topic=t-  t-0000  t-0001  t-0002  t-00…'
	press '&topic=t-10<Tab>' 40x10 hostile.log
	answers '&topic=t-10  t-1000  t-1001  t-1002  t-…'
}

@test "a path goes to its entity" {
	press 'G:brokers/12<Enter>'
	shows '^── state ─'
	shows '^      brokerId=12$'
	press 'G:topic/orders/3<Enter>'
	shows '^        partitionId=3$'
	press 'G:brokers/99<Enter>'
	answers 'brokers/99 does not exist at this offset'
	press ':brokers/12<Enter>' 120x24
	answers 'at offset 0, brokers/12 does not exist; type :100% to go to the end'
	press 'G:nothing/99<Enter>'
	answers "unknown command 'nothing/99'; try :OFFSET, :@TIME, :N%, :topics, :w FILE, :q"
}

@test "a match far inside a cell scrolls into view" {
	press 'G:controllers<Enter>/streams.vers<Enter>' 80x24 testdata/real/kraft-4.4/node-1
	shows '^ +1  ….*streams[.]version:'
	press 'G:controllers<Enter>/group.vers<Enter>' 80x24 testdata/real/kraft-4.4/node-1
	shows '^ +1  group[.]version:'
}
