# SPDX-License-Identifier: Apache-2.0
# judge.awk: holds each change of a script against the running cluster. alter.sh runs it.
# ---- the same in every plan ----
# The verdict on a change is "" if the cluster is as wanted, "go" if a call may make it, or why it is left.

BEGIN {
	mark = ENVIRON["mark"]
	for (n = split(ENVIRON["ALLOW"], word, "[ \t\n,]+"); n > 0; n--)
		allowed[word[n]] = 1
	read_outcomes(ENVIRON["work"] "/outcomes")
	read_cluster(ENVIRON["work"] "/cluster")
	read_wanted(ENVIRON["work"] "/wanted")
	if (question == "cluster")
		print (topics_found ? "same" : topics_sought ? "other" : "unknown")
}

function read_outcomes(file,    line, word) {
	while ((getline line <file) > 0) {
		split(line, word, " ")
		outcome[word[1]] = word[2]
		call_of[word[1]] = word[3]
	}
}

# ---- what Kafka's tools print ----

# A name or a value may have several lines.
function read_cluster(file,    line, entry, word) {
	while ((getline line <file) > 0)
		if (index(line, mark " ") == 1) {
			take_entry(entry)
			entry = ""
			if (split(line, word, " ") > 2)
				unread[word[2]] = 1
			source = word[2]
		} else if (line ~ /^(\t?Topic: |[A-Za-z ]+ configs for |  [^ =]+=|Current ACLs for |[ \t]+\(principal=)/) {
			take_entry(entry)
			entry = line
		} else {
			entry = entry "\n" line
		}
	take_entry(entry)
}

function between(text, before, after) {
	if (!match(text, before))
		return ""
	text = substr(text, RSTART + RLENGTH)
	return match(text, after) ? substr(text, 1, RSTART - 1) : text
}

function take_entry(entry) {
	if (source == "partitions")
		take_topic(entry)
	else if (source == "acls")
		take_acl(entry)
	else if (entry ~ /^Quota configs for /)
		take_quotas(entry)
	else if (entry ~ /^Default configs for /)
		resource = ""
	else if (entry ~ /^(Dynamic|All) configs for /)
		take_resource(between(entry, "configs for [^ ]+ ", " are:[ \t]*(\n|$)"))
	else if (entry ~ /^  [^ =]+=/)
		take_setting(entry, between(entry, "  ", "="))
}

function take_topic(entry,    name) {
	name = between(entry, "Topic: ", "[ \t]")
	if (entry ~ /^Topic: /) {
		id_of[name] = between(entry, "TopicId: ", "[ \t\n]")
		partitions[name] = between(entry, "PartitionCount: ", "[^0-9]") + 0
	} else if (entry ~ /Elr: [0-9]/) {
		has_elr(name)
	}
}

function take_resource(name) {
	resource = name
	answered[source, name] = 1
	if (source == "inherited")
		running[++running_count] = name
}

function take_setting(entry, name) {
	if (source == "inherited")
		synonyms[resource, name] = between(entry, " synonyms=[{]", "[}][ \t]*(\n|$)")
	else if (entry ~ /^[^=]*=null sensitive=true/)
		value_of[source, resource, name] = "hidden"
	else
		value_of[source, resource, name] = "=" between(entry, "=", " sensitive=(true|false)")
}

function take_quotas(entry,    entity, pair, n) {
	match(entry, /^.* are /)
	entity = substr(entry, 19, RLENGTH - 23)
	for (n = split(substr(entry, RLENGTH + 1), pair, "[, \n]+"); n > 0; n--)
		value_of[source, entity, between(pair[n], "^", "=")] = "=" between(pair[n], "=", "$")
}

# The key of an ACL has its type, name, pattern, principal, host, operation and permission.
function take_acl(entry) {
	if (entry ~ /^Current/)
		pattern = between(entry, "resourceType=", ",") SUBSEP between(entry, ", name=", ", patternType=[A-Z]+[)]`") \
			SUBSEP between(entry, ", patternType=", "[)]`")
	else if (entry ~ /principal=/)
		present[pattern, between(entry, "principal=", ", host="), between(entry, ", host=", ", operation="),
			between(entry, ", operation=", ","), between(entry, ", permissionType=", "[)]")] = 1
}

# ---- values: "=" and a text, "unset", or "hidden" ----

function is_number(text) {
	return text ~ /^[-+]?([0-9]+[.]?[0-9]*|[.][0-9]+)([eE][-+]?[0-9]+)?$/
}

# Kafka prints what it has parsed.
function parsed(value) {
	if (!sub(/^=[ \t\n]*/, "", value))
		return "?" value
	sub(/[ \t\n]+$/, "", value)
	gsub(/[ \t\n]*,[ \t\n]*/, ",", value)
	if (value == "delete,compact")
		return "compact,delete"
	# A double cannot tell the largest integers apart.
	if (value ~ /^[+]?[0-9]+$/ && value + 0 > 1e15)
		return substr(value, match(value, /[1-9]/))
	return is_number(value) ? sprintf("%.17g", value + 0) : tolower(value) ~ /^(true|false)$/ ? tolower(value) : value
}

function are_equal(x, y) {
	return x != "hidden" && parsed(x) "" == parsed(y) ""
}

function keeps_as_much(order, before, after) {
	if (before !~ /^=/ || after !~ /^=/ || order !~ /^(same|false|larger|smaller)$/)
		return 0
	if (are_equal(before, after))
		return 1
	before = parsed(before)
	after = parsed(after)
	if (order == "false")
		return after == "false" || before == "true"
	if (order == "same" || !is_number(before) || !is_number(after))
		return 0
	if (order == "smaller")
		return after + 0 <= before + 0
	return after + 0 < 0 || (before + 0 >= 0 && after + 0 >= before + 0)
}

# "sources" are those below the resource whose value is unset.
function value_of_broker(broker, name, sources, factor,    value) {
	if (synonyms[broker, name] !~ "(" sources ")_CONFIG:" name "=")
		return ""
	value = between(synonyms[broker, name], "(" sources ")_CONFIG:" name "=", ", [A-Z_]+_CONFIG:")
	return value == "null" ? "" : "=" (!factor ? value : value + 0 < 0 ? -1 : sprintf("%.0f", value * factor))
}

function inherited_from(broker, name, sources,    value, unit) {
	value = value_of_broker(broker, name, sources)
	unit = name
	if (value == "" && sub(/ms$/, "minutes", unit))
		value = value_of_broker(broker, unit, sources, 60000)
	if (value == "" && sub(/minutes$/, "hours", unit))
		value = value_of_broker(broker, unit, sources, 3600000)
	return value == "" ? "unknown" : value
}

# Returns the different values that the brokers give to the resource, with SUBSEP between them.
function inherited(name,    sources, n, value, seen, all) {
	sources = "STATIC_BROKER|DEFAULT" (source == "topics" ? "|DYNAMIC_BROKER" : "") (resource != "" ? "|DYNAMIC_DEFAULT_BROKER" : "")
	if (source == "brokers" && resource != "")
		return inherited_from(resource, name, sources)
	if (!((sources, name) in inheritance)) {
		if (!running_count || running_count < ENVIRON["brokers"] + 0)
			seen[all = "unknown"] = 1
		for (n = 1; n <= running_count; n++)
			if (!((value = inherited_from(running[n], name, sources)) in seen)) {
				seen[value] = 1
				all = all (all == "" ? "" : SUBSEP) value
			}
		inheritance[sources, name] = all
	}
	return inheritance[sources, name]
}

function inherits_as_much(order, from, to, values,    value, n) {
	for (n = split(values, value, SUBSEP); n > 0; n--)
		if (!keeps_as_much(order, from == "unset" ? value[n] : from, to == "unset" ? value[n] : to))
			return 0
	return values != ""
}

function shown(value, values) {
	if (value ~ /:\/\/.*@/)
		return "a hidden value"
	if (sub(/^=/, "", value) || value != "unset" || values == "")
		return value
	gsub(SUBSEP, " or ", values)
	gsub(/=/, "", values)
	return "unset (so " values ")"
}

# ---- changes ----

function read_wanted(file,    line, text, lines, n, w) {
	while ((getline line <file) > 0)
		if (line == mark ".") {
			getline line <file
			take_words(w)
			n = 0
		} else if (line == mark) {
			w[n++ + 0] = text
			lines = 0
		} else {
			text = (lines++ ? text "\n" : "") line
		}
}

function take_words(w) {
	if (w[0] == "has_topic")
		has_topic(w[1], w[2], w[3] == "both")
	else if (w[0] == "has_elr")
		has_elr(w[1])
	else if (w[0] == "has_guess")
		guessed[w[1]] = 1
	else if (w[0] == "has_acl")
		settle_wanted_acl(acl_key(w, 1), acl_key(w, 1) in present)
	else if (w[0] == "stage")
		stage++
	else if (w[0] == "settings_of")
		settings_of(w[1], w[2])
	else if (w[0] == "run")
		end_call()
	else
		take_change(w, ++changes)
}

function take_change(w, n) {
	path[n] = w[1]
	if (w[0] == "topic")
		verdict[n] = judge_topic(n, w[2], w[3] + 0, w[4] + 0)
	else if (w[0] == "setting")
		verdict[n] = judge_setting(n, w[2], w[3], w[4], w[5], w[6])
	else
		verdict[n] = judge_acl(n, w[2] == "add", acl_key(w, 3))
	if (verdict[n] == "go" && ENVIRON["declined"] == "yes" && (widens[n] || may_open[n]))
		verdict[n] = widens[n] ? "you declined this change" : "this could open the resource to everyone, and you declined wider access"
	if (verdict[n] != "" && outcome[n] == "refused")
		verdict[n] = "Kafka rejected call " call_of[n]
	if (n in group && verdict[n] != "" && verdict[n] != "go")
		breaker[group[n]] = path[n]
}

function end_call(    n) {
	for (n = settled + 1; n <= changes; n++) {
		if (verdict[n] == "go" && n in group && group[n] in breaker)
			verdict[n] = "must be changed together with " breaker[group[n]]
		if (n in acl_of)
			settle_acl(acl_of[n], adds[n], verdict[n] == "" || verdict[n] == "go")
		else if (n in topic_of && verdict[n] != "" && verdict[n] != "go")
			is_same[topic_of[n]] = 0
		else if (n in family && verdict[n] != "" && verdict[n] != "go" && !(family[n] in lacking))
			lacking[family[n]] = n
		stage_of[n] = stage
		report(n)
	}
	settled = changes
	split("", breaker)
}

# alter.sh tests for these files, so that it does not depend on the wording of a verdict.
function set_flag(name,    file) {
	file = ENVIRON["work"] "/" name
	print name >file
}

function report(n) {
	if (question == stage)
		print n, (verdict[n] == "go" ? "go" : "stay")
	if (question == "widening" && widens[n] && verdict[n] == "go")
		print_change(n, "")
	if (question == "all" && verdict[n] != "")
		print_change(n, ": " why_left(n))
}

function why_left(n) {
	if (verdict[n] != "go")
		return verdict[n]
	if (outcome[n] != "made")
		return "would be changed"
	set_flag("pending")
	return "Kafka accepted the request, but does not show the change"
}

function print_change(n, line) {
	line = "  " path[n] "  " about[n] line
	gsub(/[\001-\037\177]/, "?", line)
	print line
}

# A policy that the operator has corrected on the cluster is no longer a guess.
function is_guess(topic) {
	return topic in guessed && (!(("topics", topic, "cleanup.policy") in value_of) ||
		value_of["topics", topic, "cleanup.policy"] == "=compact")
}

# ALLOW has the path of the change, or one above it.
function consent(n, risk,    above, part) {
	split(path[n], part, "/")
	if (risk == "" || (ENVIRON["MAY_DELETE"] == "yes" && !is_guess(part[3])))
		return "go"
	above = path[n]
	do
		if (above in allowed)
			return "go"
	while (sub(/\/[^\/]*$/, "", above))
	set_flag("unapproved")
	unapproved[n] = 1
	return risk "; needs approval"
}

# ---- topics ----

function has_topic(name, id, is_in_both) {
	topics_sought++
	if (name in id_of && id_of[name] "" == id "") {
		topics_found++
		is_same[name] = is_in_both
	}
}

function has_elr(name) {
	elr["topics", name] = any_elr = 1
}

function why_other(name) {
	return name in id_of ? "the cluster has a different topic with this name" : "the cluster has no such topic"
}

# "from" and "to" are numbers of partitions; 0: there is no topic.
function judge_topic(n, name, from, to,    now) {
	now = name in id_of ? partitions[name] : 0
	about[n] = "partitions " from " -> " to
	widens[n] = from > 0
	if (from)
		return !is_same[name] ? why_other(name) : now == to ? "" : now == from ? "go" : "has since been changed to " now
	topic_of[n] = name
	is_same[name] = !now || now == to
	return !now ? "go" : now == to ? "" : why_other(name) ", with " now
}

# ---- settings and quotas ----

function settings_of(type, name) {
	source = type
	resource = name
}

# "order" says which values keep as much; "of_broker" is the setting whose value an unset one has.
function judge_setting(n, from, to, risk, order, of_broker,    name, now, values, first) {
	name = path[n]
	sub(/.*\//, "", name)
	now = (source, resource, name) in value_of ? value_of[source, resource, name] : "unset"
	if (risk != "" && of_broker != "" && (from == "unset" || to == "unset"))
		values = inherited(of_broker)
	target[n] = to
	about[n] = shown(from, values) " -> " shown(to, values)
	if (order == "together")
		group[n] = "login"
	if (order == "created")
		topic_of[n] = resource
	else if (of_broker != "" && (source == "brokers" || now == "unset"))
		family[n] = of_broker
	if (source in unread || (source == "brokers" && resource != "" && !((source, resource) in answered)))
		return "cannot read the current value"
	if (source == "topics" && !is_same[resource])
		return why_other(resource)
	if (are_equal(now, to) || (now == "hidden" && to != "unset" && outcome[n] == "made"))
		return ""
	if (order == "created")
		return resource in id_of ? why_other(resource) ", with " shown(now) : "go"
	if (now == "hidden" ? from == "unset" : from != "hidden" ? !are_equal(now, from) : now == "unset") {
		was_changed[n] = 1
		if (ENVIRON["held"] != "" && name == "retention.bytes" && substr(now, 2) ~ ENVIRON["held"])
			set_flag("other-hold")
		return now == "hidden" ? "has since been set to a hidden value" : "has since been changed to " shown(now)
	}
	if (inherits_as_much(order, from, to, values))
		risk = ""
	if (name == "min.insync.replicas" && (source == "topics" ? (source, resource) in elr : any_elr))
		risk = "Kafka will clear the ELR, so a partition may remain leaderless"
	first = of_broker in lacking ? lacking[of_broker] : 0
	if (risk != "" && first && stage_of[first] < stage)
		return "a topic could inherit an unintended value without the change to " path[first]
	return consent(n, risk)
}

# ---- ACLs ----

function acl_key(w, at) {
	return w[at] SUBSEP w[at + 1] SUBSEP w[at + 2] SUBSEP w[at + 3] SUBSEP w[at + 4] SUBSEP w[at + 5] SUBSEP w[at + 6]
}

# Splits a key into "acl". The name * is the empty prefix.
function split_acl(key, acl) {
	split(key, acl, SUBSEP)
	acl["name"] = acl[3] == "LITERAL" && acl[2] == "*" ? "" : acl[2] ""
	acl["is_prefix"] = acl[3] != "LITERAL" || acl[2] == "*"
	acl["text"] = tolower(acl[7] " " acl[6]) " for " acl[4] " on " tolower(acl[3] " " acl[1]) " " acl[2]
}

function add_to_set(set, acl, text,    i) {
	exactly[set, acl[1], acl["name"], acl["is_prefix"]] = text
	for (i = 0; i <= length(acl["name"]); i++)
		below[set, acl[1], substr(acl["name"], 1, i)] = text
}

# Returns the text of a member that covers a name which the ACL covers too.
function overlap(set, acl,    i) {
	if (acl["is_prefix"] && (set, acl[1], acl["name"]) in below)
		return below[set, acl[1], acl["name"]]
	if ((set, acl[1], acl["name"], 0) in exactly)
		return exactly[set, acl[1], acl["name"], 0]
	for (i = 0; i <= length(acl["name"]); i++)
		if ((set, acl[1], substr(acl["name"], 1, i), 1) in exactly)
			return exactly[set, acl[1], substr(acl["name"], 1, i), 1]
	return ""
}

function add_for_principal(set, acl) {
	add_to_set(set, acl, acl["text"])
	add_to_set(set SUBSEP acl[4], acl, acl["text"])
}

function overlap_for_principal(set, acl,    text) {
	if (acl[4] == "User:*")
		return overlap(set, acl)
	text = overlap(set SUBSEP acl[4], acl)
	return text != "" ? text : overlap(set SUBSEP "User:*", acl)
}

function settle_wanted_acl(key, is_there,    acl) {
	split_acl(key, acl)
	is_explained[key] = 1
	if (is_there)
		is_closed[acl[1], acl[2], acl[3]] = 1
	else
		add_to_set("missing", acl, acl["text"])
	if (!is_there && acl[7] == "DENY")
		add_for_principal("missing denial", acl)
}

function settle_acl(key, is_added, is_made) {
	if (is_added)
		settle_wanted_acl(key, is_made)
	else if (is_made)
		is_explained[key] = 1
}

# Kafka makes its own topics whenever it needs them.
function find_later_topics(    name, acl) {
	for (name in id_of)
		if (!is_same[name] && name !~ /^__(consumer_offsets|transaction_state|share_group_state|remote_log_metadata)$/) {
			split_acl("TOPIC" SUBSEP name SUBSEP "LITERAL", acl)
			add_to_set("later", acl, name)
		}
}

function find_extra_allowances(    key, acl) {
	for (key in present)
		if (!(key in is_explained) && key ~ /ALLOW$/) {
			split_acl(key, acl)
			add_for_principal("extra", acl)
		}
}

# A change may give only rights of the second state. So its denials must be there, no denial goes beside an allowance
# that it lacks, and no resource that it has ACLs for is left without: allow.everyone.if.no.acl.found would open that.
function judge_acl(n, is_added, key,    acl, denies, other) {
	split_acl(key, acl)
	acl_of[n] = key
	adds[n] = is_added
	group[n] = acl[1] SUBSEP acl[2]
	about[n] = (is_added ? "add " : "remove ") acl["text"]
	denies = acl[7] == "DENY"
	widens[n] = denies != is_added
	may_open[n] = !is_added && !((acl[1], acl[2], acl[3]) in is_closed)
	if (!has_later_topics++)
		find_later_topics()
	if (denies && !is_added && !has_extra_allowances++)
		find_extra_allowances()
	if ("acls" in unread)
		return "cannot read the current value"
	if ((key in present) == is_added)
		return ""
	if (denies != is_added && (other = overlap_for_principal("missing denial", acl)) != "")
		return "could grant too much access without the ACL " other
	if (denies && !is_added && (other = overlap_for_principal("extra", acl)) != "")
		return "could grant too much access together with the ACL " other
	if (!is_added && !((acl[1], acl[2], acl[3]) in is_closed) && (other = overlap("missing", acl)) != "")
		return "could open a resource to everyone without the ACL " other
	other = overlap("later", acl)
	return consent(n, other == "" ? "" : "also applies to topic " other ", which is kept")
}
