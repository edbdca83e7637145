# SPDX-License-Identifier: Apache-2.0
# review.awk: lists what the release of a retention hold has left to do, one line for each topic. It follows judge.awk.
# ---- the same in every plan ----

BEGIN {
	if (question == "review")
		review()
}

function review(    n, part, topics, topic) {
	source = "topics"
	for (n = 1; n <= changes; n++) {
		if (verdict[n] == "")
			continue
		split(path[n], part, "/")
		if (!(part[3] in notes))
			notes[topic[++topics] = part[3]] = ""
		review_change(n, part[3], part[4])
	}
	if (topics)
		add_row("topic", "cleanup.policy", "retention time", "retention size", "notes")
	for (n = 1; n <= topics; n++)
		review_topic(resource = topic[n])
	print_rows()
}

function add_note(topic, text) {
	if (!noted[topic, text]++)
		notes[topic] = notes[topic] (notes[topic] == "" ? "" : "; ") text
}

function review_change(n, topic, name) {
	if (n in was_changed) {
		add_note(topic, "keeps your " name)
		return
	}
	released[topic, name] = target[n]
	if (outcome[n] != "" || (verdict[n] != "go" && !(n in unapproved)))
		add_note(topic, why_left(n))
}

# Returns the values that the current topic has after the release, with SUBSEP between them.
function after_release(name, of_broker,    value) {
	value = (resource, name) in released ? released[resource, name] : \
		(source, resource, name) in value_of ? value_of[source, resource, name] : "unset"
	return value == "unset" ? inherited(of_broker) : value
}

# "units" has names and factors, the largest first. Only an exact multiple is abbreviated.
function in_units(number, units,    unit, count, n) {
	if (number ~ ENVIRON["held"])
		return "held"
	if (number + 0 < 0 || number + 0 > 9e18)
		return "unlimited"
	count = split(units, unit, " ")
	for (n = 1; n < count - 1 && (number + 0 == 0 || number % unit[n + 1]); n += 2)
		continue
	return sprintf("%.0f%s", number / unit[n + 1], unit[n])
}

function cell(name, of_broker, units,    value, count, n, text) {
	count = split(after_release(name, of_broker), value, SUBSEP)
	for (n = 1; n <= count; n++) {
		sub(/^=/, "", value[n])
		text = text (n > 1 ? " or " : "") (units != "" && is_number(value[n]) ? in_units(value[n], units) : value[n])
	}
	return text == "" ? "none" : text
}

function review_topic(topic,    times, policy, lag, unclean, deletes) {
	if (!is_same[topic] || source in unread) {
		add_row(topic, "?", "?", "?", notes[topic])
		return
	}
	times = "d 86400000 h 3600000 min 60000 s 1000 ms 1"
	policy = cell("cleanup.policy", "log.cleanup.policy")
	lag = cell("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms", times)
	if (is_guess(topic)) {
		add_note(topic, "policy is a guess")
		set_flag("guessed")
	}
	if (policy ~ /compact/)
		add_note(topic, "compaction lag " lag)
	unclean = "unclean.leader.election.enable"
	unclean = (topic, unclean) in released ? tolower(cell(unclean, unclean)) : "false"
	if (unclean != "false")
		add_note(topic, (unclean == "true" ? "enables" : "may enable") " unclean elections")
	deletes = policy ~ /delete|unknown/
	add_row(topic, policy, deletes ? cell("retention.ms", "log.retention.ms", times) : "-",
		deletes ? cell("retention.bytes", "log.retention.bytes", "TiB 1099511627776 GiB 1073741824 MiB 1048576 KiB 1024 B 1") : "-",
		notes[topic])
}

function add_cell(column, text) {
	gsub(/[\001-\037\177]/, "?", text)
	table[rows, column] = text
	if (length(text) > width[column])
		width[column] = length(text)
}

function add_row(topic, policy, time, size, remarks) {
	rows++
	add_cell(1, topic)
	add_cell(2, policy)
	add_cell(3, time)
	add_cell(4, size)
	add_cell(5, remarks)
}

function print_rows(    row, column, line) {
	for (row = 1; row <= rows; row++) {
		line = ""
		for (column = 1; column <= 5; column++)
			line = line sprintf("  %-" width[column] "s", table[row, column])
		sub(/ +$/, "", line)
		print line
	}
}
