/* SPDX-License-Identifier: Apache-2.0 */
/* messages.c: follows the messages of one server, and keeps those that decide. */
#include "diagnose/node/messages.h"

#include <ctype.h>
#include <stdio.h>

#include "cluster/state/server_files.h"
#include "cluster/state/side_text.h"
#include "core/base/chars.h"
#include "core/base/file_names.h"
#include "diagnose/node/hiding.h"

enum {
	MESSAGE_MOST = 64 << 10,
	LINE_SHOWN = 600,
	PATH_MOST = 4096,
	/* A start of Kafka with all its settings has about so many lines. */
	LINES_APART = 3000,
	/* A node that finds its leader in time seldom asks more often. */
	SEEKS_MANY = 3,
	/* One pause of a controller delays the event that runs, and one that waits for its commit. */
	PAUSES_MANY = 3,
	/* One that has no leader prints little else. */
	SEEKS_APART = 30
};

static bool has_any(struct kmeta_bytes text, const char *const *words)
{
	while (*words && !bytes_find(text, *words))
		words++;
	return *words != NULL;
}

/* A secret is recognized by what follows it too, so more is looked at than shown. */
static void keep_said_line(struct server_outputs *all, struct server_message *m,
                           struct kmeta_bytes line)
{
	size_t end = m->text.size + LINE_SHOWN;
	bool is_cut;

	line = chars_trim(line);
	is_cut = line.size > PATH_MOST;
	line.size = is_cut ? PATH_MOST : line.size;
	if (all->shows_secrets)
		buffer_add(&m->text, line.data, line.size);
	else
		hiding_put(&m->text, line);
	if (m->text.size > end) {
		while (end && (m->text.at[end] & 0xc0) == 0x80)
			end--;
		m->text.size = end;
		is_cut = true;
	}
	buffer_text(&m->text, is_cut ? "...\n" : "\n");
	all->failed |= m->text.failed;
}

/* ---- facts ---- */

static void note_directory(struct server_outputs *all, struct server_output *o,
                           enum directory_source source, struct kmeta_bytes paths)
{
	if (source < o->knows || !paths.size || paths.size > PATH_MOST ||
	    memchr(paths.data, '\0', paths.size))
		return;
	if (source > o->knows || source == DIRECTORY_OF_FILE)
		o->directories.size = 0;
	o->knows = source;
	buffer_text(&o->directories, o->directories.size ? "," : "");
	buffer_add(&o->directories, paths.data, paths.size);
	all->failed |= o->directories.failed;
}

/* A path may have blanks, so it begins at the last slash that follows no name. */
static struct kmeta_bytes path_before(struct kmeta_bytes line, const uint8_t *end)
{
	for (const uint8_t *at = end; at-- > line.data;)
		if (*at == '/' && (at == line.data || (at[-1] && strchr(" [=('\"`", at[-1]))))
			return (struct kmeta_bytes){ at, (size_t)(end - at) };
	return bytes_of("");
}

static void note_paths(struct server_outputs *all, struct server_output *o, struct kmeta_bytes line)
{
	static const char *const files[] = { ("/" METADATA_DIRECTORY), "/meta.properties",
		                             "/.lock" };
	const uint8_t *end = NULL;

	for (size_t i = 0; !end && i < sizeof(files) / sizeof(*files); i++)
		end = bytes_find(line, files[i]);
	if (!end && bytes_find(line, "Found directory /") && (end = bytes_find(line, ", '")))
		while (end > line.data && *end != '/')
			end--;
	if (!end && bytes_find(line, " not found in /"))
		end = line.data + line.size;
	if (end)
		note_directory(all, o, DIRECTORY_OF_FILE, path_before(line, end));
}

/* Returns what follows a mark, up to one of some characters. Empty: the line lacks the mark. */
static struct kmeta_bytes value_after(struct kmeta_bytes line, const char *mark, const char *ends)
{
	const uint8_t *at = bytes_find(line, mark);
	size_t size = 0;

	if (!at)
		return bytes_of("");
	line = bytes_from(line, at + strlen(mark));
	while (size < line.size && !strchr(ends, line.data[size]))
		size++;
	return (struct kmeta_bytes){ line.data, size };
}

static void note_node(struct server_output *o, struct kmeta_bytes word)
{
	int64_t id;

	if (config_long(word, 0, INT32_MAX, &id))
		o->node = (int32_t)id;
}

/* Syslog turns the tab before the name into blanks or #011. */
static struct kmeta_bytes listed_setting(struct kmeta_bytes line, const char *name)
{
	const uint8_t *at = bytes_find(line, name);

	if (!at || (at > line.data && (at[-1] == '.' || isalpha(at[-1]))))
		return bytes_of("");
	line = bytes_from(line, at + strlen(name));
	return line.size && *line.data == '[' ? value_after(line, "[", "]") : line;
}

/* Kafka lists its settings by name, so log.dirs comes before metadata.log.dir. */
static void note_listed_setting(struct server_outputs *all, struct server_output *o,
                                struct kmeta_bytes line)
{
	struct kmeta_bytes paths = listed_setting(line, "log.dirs = ");

	note_node(o, listed_setting(line, "node.id = "));
	if (paths.size && !bytes_are(paths, "null"))
		o->knows = DIRECTORY_NONE;
	else if (o->knows == DIRECTORY_SETTING)
		paths = listed_setting(line, "metadata.log.dir = ");
	if (!bytes_are(paths, "null") && o->directories.size <= PATH_MOST)
		note_directory(all, o, DIRECTORY_SETTING, paths);
}

static void note_server_release(struct server_output *o, struct kmeta_bytes word)
{
	size_t size = 0;

	while (size < word.size && (isdigit(word.data[size]) || word.data[size] == '.'))
		size++;
	if (size)
		snprintf(o->release, sizeof(o->release), "%.*s", (int)size,
		         (const char *)word.data);
}

/* ---- runs ---- */

static void forget_message(struct server_message *m)
{
	*m = (struct server_message){ .text = m->text };
	m->text.size = 0;
}

static void swap_messages(struct server_message *a, struct server_message *b)
{
	const struct server_message kept = *a;

	*a = *b;
	*b = kept;
}

static void keep_old_exit(struct server_output *o)
{
	const struct server_message *exit = o->now.stop.line ? &o->now.stop : &o->now.exit;
	struct kmeta_buffer text = o->old_exit.text;

	buffer_set(&text, kmeta_buffer_bytes(&exit->text));
	o->old_exit = *exit;
	o->old_exit.text = text;
	o->old_exits++;
}

static void begin_run(struct server_output *o)
{
	const struct server_run spare = o->before;

	/* The script has gone on after what looked like its end. */
	if (o->now.exit.is_bare &&
	    (o->now.exit.area == AREA_FORMAT || o->now.stop.area == AREA_FORMAT)) {
		forget_message(&o->now.exit);
		forget_message(&o->now.stop);
	}
	if (o->now.exit.line)
		keep_old_exit(o);
	if (o->now.has_started || o->now.stop.line || o->now.exit.line || o->now.wait.line ||
	    o->now.error.line) {
		if (o->now.harm.line)
			swap_messages(&o->old_harm, &o->now.harm);
		o->before = o->now;
		o->now = spare;
		forget_message(&o->now.stop);
		forget_message(&o->now.wait);
		forget_message(&o->now.harm);
		forget_message(&o->now.exit);
		forget_message(&o->now.error);
	}
	forget_message(&o->now.refusal);
	o->now.unknown.count = 0;
	for (size_t i = 0; i < ERROR_KINDS; i++)
		forget_message(&o->now.unknown.first[i]);
	o->now.has_begun = true;
	o->now.has_started = o->now.is_stopping = false;
	o->now.leader = LEADER_UNTOLD;
	o->now.seeks = o->now.pauses = 0;
	forget_message(&o->now.slow);
}

/* A leader ends the search for one. Only the start ends a refusal. */
static void find_leader(struct server_run *run, bool ends_refusal)
{
	run->leader = LEADER_FOUND;
	run->seeks = 0;
	if (run->wait.line &&
	    (ends_refusal || run->has_started || run->wait.failure->code == KMETA_CANNOT_CONNECT))
		forget_message(&run->wait);
}

/* The first state of a run comes from quorum-state, and proves nothing. */
static void note_transition(struct server_run *run, struct kmeta_bytes state)
{
	static const char *const lost[] = { "to Unattached", "to Prospective", "to Candidate",
		                            "to Voted", NULL };
	const bool is_awaited = run->leader == LEADER_AWAITED;

	if (bytes_find(state, "to Leader") ||
	    (bytes_find(state, "to Follower") && !is_awaited && !bytes_find(state, " from null")))
		find_leader(run, false);
	else if (!is_awaited && !run->is_stopping && has_any(state, lost))
		run->leader = LEADER_LOST;
}

static void note_leader(struct server_run *run, struct kmeta_bytes line)
{
	const uint8_t *transition = bytes_find(line, "transition to ");

	if (transition)
		note_transition(run, bytes_from(line, transition));
	else if (bytes_find(line, "Terminating process due to"))
		run->is_stopping = true;
	else if (run->leader == LEADER_FOUND && !run->wait.line)
		return;
	else if (bytes_find(line, "high water mark yet"))
		run->leader = LEADER_AWAITED;
	else if (bytes_find(line, "finished catching up"))
		find_leader(run, false);
	else if (bytes_find(line, "Successfully registered broker"))
		find_leader(run, true);
}

static bool lacks_leader(const struct server_run *run)
{
	return run->leader == LEADER_UNTOLD ? run->wait.line != 0 : run->leader != LEADER_FOUND;
}

static void note_end_of_refusal(struct server_message *refusal, struct kmeta_bytes line)
{
	for (struct kmeta_bytes list = bytes_of(refusal->failure->until); list.size;) {
		const struct kmeta_bytes words = config_part(&list, '|');

		if (line.size && memmem(line.data, line.size, words.data, words.size))
			forget_message(refusal);
	}
}

static void note_started(struct server_output *o)
{
	/* A log that was cut or filtered may lack the first lines of a start. */
	if (o->now.exit.line)
		begin_run(o);
	o->now.has_started = true;
	if (o->now.leader == LEADER_FOUND)
		find_leader(&o->now, true);
	forget_message(&o->now.error);
}

/* Most lines come here, so each search counts. */
static void note_progress(struct server_outputs *all, struct server_output *o,
                          struct kmeta_bytes line)
{
	static const char *const names[] = { "kafka",          "Kafka",           "KAFKA_",
		                             "KRaft",          "===> ",           "RaftManager",
		                             "MetadataLoader", "BrokerLifecycle", NULL };

	o->names_kafka = o->names_kafka || has_any(line, names);
	if (o->now.refusal.line)
		note_end_of_refusal(&o->now.refusal, line);
	if (!o->now.exit.line)
		note_leader(&o->now, line);
	if (bytes_find(line, " = ")) {
		note_listed_setting(all, o, line);
	} else if (bytes_find(line, "Registered ")) {
		if (bytes_find(line, "Registered signal handlers") ||
		    bytes_find(line, "Log4jController"))
			begin_run(o);
	} else if (bytes_find(line, "Kafka ")) {
		note_server_release(o, value_after(line, "Kafka version: ", " "));
		if (bytes_find(line, "Kafka Server started"))
			note_started(o);
	} else if (!o->now.has_started || o->now.exit.line) {
		/* This is how a broker with ZooKeeper says it. */
		if (bytes_find(line, "[KafkaServer id=") && bytes_find(line, "] started"))
			note_started(o);
		note_node(o, value_after(line, "Server id=", "]"));
		note_directory(all, o, DIRECTORY_OF_FILE,
		               value_after(line, "=" METADATA_DIRECTORY ", dir=", "]"));
	}
}

/* ---- messages ---- */

static bool may_be_failure(const struct server_outputs *all, const struct server_output *o,
                           const struct failure *failure)
{
	if (failure->kind == FAILURE_STOPS && o->level < LEVEL_ERROR)
		return false;
	return !failure->with || (all->is_pasted && !failure->is_common) ||
	       bytes_find(kmeta_buffer_bytes(&o->message), failure->with);
}

static const struct failure *find_failure(const struct server_outputs *all,
                                          const struct server_output *o, struct kmeta_bytes *line)
{
	const struct failure *failure;

	for (size_t n = 0; (failure = failure_at(n)); n++) {
		struct kmeta_bytes lines = kmeta_buffer_bytes(&o->message);

		if (!may_be_failure(all, o, failure) || !failure_is_in(failure, lines))
			continue;
		while (side_text_line(&lines, line))
			if (failure_is_in(failure, *line))
				return failure;
	}
	return NULL;
}

/* These last words have their reason in the line before. */
static const char *const after_reason[] = { "] FAILED !",
	                                    "Could not create the Java Virtual Machine", NULL };

static bool is_bare_end(struct kmeta_bytes line)
{
	static const char *const ends[] = { "insufficient memory for the Java",
		                            "Could not reserve enough space",
		                            "Could not find or load main class",
		                            "UnsupportedClassVersionError",
		                            "environment variable not set",
		                            "Error: environment variable",
		                            "kafka-storage: error:",
		                            "does not appear to be a valid UUID",
		                            "appears to be for a legacy cluster",
		                            NULL };

	return has_any(line, ends) || has_any(line, after_reason);
}

/* A frame of a stack may have the word too, in the name of a class after "at ". */
static bool is_exception(struct kmeta_bytes line)
{
	const uint8_t *at = bytes_find(line, "Exception");

	if (!at && !(at = bytes_find(line, "Error:")))
		return false;
	while (at > line.data && at[-1] != ' ')
		at--;
	return at - line.data < 3 || memcmp(at - 3, "at ", 3) != 0;
}

/* The last exception of a message is the cause of the others. */
struct causes {
	struct kmeta_bytes last, before; /* empty: none */
};

static struct causes causes_in(struct kmeta_bytes lines)
{
	struct causes causes = { 0 };

	for (struct kmeta_bytes line; side_text_line(&lines, &line);)
		if ((is_exception(line) && !bytes_find(line, "Suppressed: ")) ||
		    has_any(line, after_reason))
			causes = (struct causes){ line, causes.last };
	return causes;
}

/* One without a message says less than the one before. */
static void keep_causes(struct server_outputs *all, struct server_message *m, struct causes causes)
{
	if (causes.before.size && !bytes_find(causes.last, "Exception: ") &&
	    !bytes_find(causes.last, "Error: "))
		keep_said_line(all, m, causes.before);
	if (causes.last.size)
		keep_said_line(all, m, causes.last);
}

/* The stack of the cause tells most, but only the whole message whose file it was. */
static enum failure_area area_of_message(const struct server_output *o, struct kmeta_bytes cause)
{
	const struct kmeta_bytes text = kmeta_buffer_bytes(&o->message);
	const enum failure_area whole = area_of_stack(text);
	const enum failure_area inner = cause.size && !(o->is_bare && o->level == LEVEL_FATAL)
	                                        ? area_of_stack(bytes_from(text, cause.data))
	                                        : AREA_UNKNOWN;

	return inner == AREA_UNKNOWN || (inner >= AREA_DIRECTORY && whole >= AREA_DIRECTORY)
	               ? whole
	               : inner;
}

static void keep_unknown_message(struct server_outputs *all, struct server_output *o,
                                 struct server_message *m)
{
	struct kmeta_bytes lines = kmeta_buffer_bytes(&o->message), first = { 0 };
	const bool has_first = side_text_line(&lines, &first);
	const struct causes causes = causes_in(lines);

	forget_message(m);
	m->line = o->message_line;
	m->is_bare = o->is_bare;
	m->has_exception = causes.last.size || is_exception(first);
	m->area = area_of_message(o, causes.last);
	if (has_first)
		keep_said_line(all, m, first);
	keep_causes(all, m, causes);
}

static bool is_long_ago(const struct server_output *o, const struct server_message *m)
{
	return o->message_line - m->line > LINES_APART;
}

/* A script may go on, and then the server has the last word. */
static bool has_exited(const struct server_output *o)
{
	return o->now.exit.line && (o->is_bare || !o->now.exit.is_bare);
}

static void keep_failure(struct server_outputs *all, struct server_output *o,
                         const struct failure *failure, struct kmeta_bytes line)
{
	struct server_message *m = failure->kind <= FAILURE_ENDS      ? &o->now.stop
	                           : failure->kind == FAILURE_HARMS   ? &o->now.harm
	                           : failure->kind <= FAILURE_PAUSES  ? &o->now.slow
	                           : failure->kind == FAILURE_REFUSES ? &o->now.refusal
	                                                              : &o->now.wait;
	/* One fault causes several warnings, and the earlier row tells more. */
	const bool is_better =
		failure->kind <= FAILURE_ENDS ? is_long_ago(o, m) : m->line && failure < m->failure;

	o->now.pauses += failure->kind == FAILURE_PAUSES;
	if (failure->kind == FAILURE_SEEKS) {
		o->now.seeks = o->now.since_seek > SEEKS_APART ? 1 : o->now.seeks + 1;
		o->now.since_seek = 0;
	}
	if (o->now.exit.line || (m->line && !is_better))
		return;
	forget_message(m);
	m->line = o->message_line;
	m->failure = failure;
	m->area = failure->area;
	keep_said_line(all, m, line);
	keep_causes(all, m,
	            causes_in(bytes_from(kmeta_buffer_bytes(&o->message), line.data + line.size)));
	note_paths(all, o, line);
}

static bool is_exit(const struct server_output *o, const struct failure *failure)
{
	static const char *const exits[] = { "Encountered fatal fault",
		                             "Exiting Kafka due to fatal",
		                             "Fatal error during",
		                             "Shutdown broker because",
		                             "thread \"main\"",
		                             "Shutting down because we were unable",
		                             "Received a fatal error",
		                             "ERROR ==> ",
		                             NULL };
	const struct kmeta_bytes text = kmeta_buffer_bytes(&o->message);

	return o->level == LEVEL_FATAL || has_any(text, exits) ||
	       (failure && failure->kind == FAILURE_ENDS);
}

/* A server that runs has errors with its clients every day. Those of its disk and memory count. */
static void keep_error(struct server_outputs *all, struct server_output *o)
{
	const struct kmeta_bytes text = kmeta_buffer_bytes(&o->message);
	struct server_message *m = &o->now.error;
	const bool is_grave = bytes_find(text, "LogDirFailureChannel") ||
	                      bytes_find(text, "OutOfMemoryError") ||
	                      bytes_find(text, "Encountered metadata loading fault");

	if (is_grave ? !m->line || m->area < AREA_DIRECTORY || is_long_ago(o, m)
	             : !o->now.has_started &&
	                       (!m->line || (!m->has_exception && bytes_find(text, "Exception"))))
		keep_unknown_message(all, o, m);
}

/* Errors of one kind begin with the same letters, after the level and outside brackets. */
static void count_unknown_error(struct server_outputs *all, struct server_output *o)
{
	struct unknown_errors *unknown = &o->now.unknown;
	struct kmeta_bytes lines = kmeta_buffer_bytes(&o->message), line = { 0 };
	char kind[sizeof(*unknown->kinds)] = "";
	size_t size = 0, n = 0;
	int depth = 0;

	if (side_text_line(&lines, &line) && bytes_find(line, "ERROR"))
		line = bytes_from(line, bytes_find(line, "ERROR"));
	for (size_t i = 0; i < line.size && size + 1 < sizeof(kind); i++) {
		depth += (line.data[i] == '[') - (line.data[i] == ']');
		if (depth <= 0 && isalpha(line.data[i]))
			kind[size++] = (char)line.data[i];
	}
	unknown->count++;
	while (n < ERROR_KINDS && unknown->first[n].line && strcmp(unknown->kinds[n], kind) != 0)
		n++;
	if (n == ERROR_KINDS || unknown->first[n].line)
		return;
	memcpy(unknown->kinds[n], kind, sizeof(kind));
	keep_unknown_message(all, o, &unknown->first[n]);
}

static void judge_message(struct server_outputs *all, struct server_output *o)
{
	struct kmeta_bytes line;
	const struct failure *failure = find_failure(all, o, &line);
	const bool ends = o->level >= LEVEL_ERROR && is_exit(o, failure);

	if (ends && o->now.exit.line && !has_exited(o)) {
		forget_message(&o->now.exit);
		forget_message(&o->now.stop);
	}
	o->has_failure |= failure != NULL;
	if (failure)
		keep_failure(all, o, failure, line);
	if (o->level < LEVEL_ERROR || o->now.exit.line)
		return;
	if (ends) {
		keep_unknown_message(all, o, &o->now.exit);
		if (is_long_ago(o, &o->now.stop))
			forget_message(&o->now.stop);
	} else if (!failure && (!o->is_routine ||
	                        area_of_stack(kmeta_buffer_bytes(&o->message)) == AREA_FORMAT)) {
		keep_error(all, o);
		count_unknown_error(all, o);
	}
}

void messages_begin(struct server_outputs *all, struct server_output *o, enum message_level level)
{
	if (o->message.size)
		judge_message(all, o);
	o->message.size = 0;
	o->message_line = all->lines;
	o->level = level;
	o->is_bare = o->is_routine = false;
}

static void add_to_message(struct server_outputs *all, struct server_output *o,
                           struct kmeta_bytes line)
{
	if (o->message.size + line.size > MESSAGE_MOST)
		return;
	buffer_add(&o->message, line.data, line.size);
	buffer_char(&o->message, '\n');
	all->failed |= o->message.failed;
}

static bool ends_a_tool(struct kmeta_bytes line)
{
	const struct failure *failure;

	for (size_t n = 0; (failure = failure_at(n)); n++)
		if (failure->kind == FAILURE_ENDS && failure_is_in(failure, line))
			return true;
	return false;
}

/*
 * Java, start scripts and the tools of Kafka print without a level. An exception under a routine line is
 * part of that line, and no error unless a row says so.
 */
static void note_bare_line(struct server_outputs *all, struct server_output *o,
                           struct kmeta_bytes line)
{
	const bool is_end = is_bare_end(line);
	const bool is_uncaught = bytes_find(line, "Exception in thread");

	if (o->is_bare && bytes_find(line, "===> Launching")) {
		messages_begin(all, o, LEVEL_INFO);
		begin_run(o);
	} else if (is_end || is_uncaught || ends_a_tool(line) ||
	           (o->level == LEVEL_INFO && is_exception(line))) {
		messages_begin(all, o, is_end ? LEVEL_FATAL : LEVEL_ERROR);
		o->is_bare = true;
		o->is_routine = o->has_levels && !is_uncaught;
		/* The reason comes first. */
		if (is_end && o->last_bare.size && has_any(line, after_reason)) {
			o->message_line--;
			add_to_message(all, o, kmeta_buffer_bytes(&o->last_bare));
		}
	}
	o->last_bare.size = 0;
	buffer_add(&o->last_bare, line.data, line.size < PATH_MOST ? line.size : PATH_MOST);
	all->failed |= o->last_bare.failed;
}

void messages_add(struct server_outputs *all, struct server_output *o, struct kmeta_bytes line)
{
	static const char *const at_start[] = { "voters=[]", "Found stray log dir",
		                                "high water mark yet", NULL };
	static const char *const understated[] = { "Unable to register",
		                                   "timed out be",
		                                   "Election has",
		                                   "heartbeat] Client requested",
		                                   "sent a voter key",
		                                   "INVALID_REPLICATION_FACTOR",
		                                   NULL };
	const uint8_t *fatal =
		o->level <= LEVEL_WARN ? bytes_find(line, "Exception in thread \"main\"") : NULL;

	/* A script that echoes the output of a tool joins its lines. */
	if (fatal && o->message_line == all->lines) {
		line = bytes_from(line, fatal);
		o->level = LEVEL_FATAL;
	}
	if (o->message_line == all->lines) {
		o->last_bare.size = 0;
		o->now.since_seek++;
	} else if (!all->is_pasted && !bytes_find(line, " = ")) {
		note_bare_line(all, o, line);
	}
	if (o->level == LEVEL_INFO &&
	    (has_any(line, understated) || (!o->now.has_started && has_any(line, at_start))))
		o->level = LEVEL_WARN;
	if (o->level >= LEVEL_INFO)
		note_progress(all, o, line);
	if (o->level >= LEVEL_WARN)
		add_to_message(all, o, line);
}

/* ---- the result ---- */

static bool is_waiting(const struct server_run *run)
{
	if (!run->wait.line)
		return false;
	if (run->seeks >= SEEKS_MANY && run->since_seek <= SEEKS_APART)
		return true;
	return run->has_started ? lacks_leader(run)
	                        : run->wait.failure->kind != FAILURE_SEEKS || !run->since_seek ||
	                                  run->exit.line;
}

/* A server that fails for a reason of its own may have waited for others before. */
static bool gives_up_waiting(const struct server_message *exit)
{
	static const char *const ends[] = { "unable to register", "CancellationException",
		                            "TimeoutException", "Timed out while waiting", NULL };
	const struct kmeta_bytes text = kmeta_buffer_bytes(&exit->text);

	return has_any(text, ends) ||
	       (!exit->has_exception && bytes_find(text, "while waiting for"));
}

/* The line about the log directories has no reason. */
static const struct server_message *reason_of_exit(const struct server_run *run)
{
	if (is_waiting(run) && gives_up_waiting(&run->exit))
		return &run->wait;
	return !run->exit.has_exception && run->exit.area >= AREA_DIRECTORY &&
	                       run->error.area >= AREA_DIRECTORY
	               ? &run->error
	               : &run->exit;
}

static void add_other_fault(struct server_output *o, const struct server_message *m)
{
	o->others[o->others_count++] = m;
	if (!o->earlier && m->failure->kind != FAILURE_WAITS && m->failure->kind != FAILURE_SEEKS)
		o->earlier = m;
}

/* The worst fault that can decide gives the verdict. Unknown errors have a list of their own. */
static void rank_faults(struct server_output *o, const struct server_run *run)
{
	const struct server_message *end = run->stop.line   ? &run->stop
	                                   : run->exit.line ? reason_of_exit(run)
	                                                    : NULL;
	const bool waits = !end && is_waiting(run);
	const bool seeks = waits && run->wait.failure->kind == FAILURE_SEEKS;
	const bool is_slow = run->slow.line && (run->slow.failure->kind == FAILURE_SLOWS ||
	                                        run->pauses >= PAUSES_MANY);
	const struct {
		const struct server_message *message;
		bool applies, decides;
	} ranks[SERVER_RANKS] = {
		{ end, end != NULL, true },
		{ &run->wait, waits && !seeks, true },
		{ &o->now.harm, true, true },
		{ &o->old_harm, true, o->is_old_harm },
		{ &run->error, run->error.has_exception, true },
		/* A slow server loses its leader for that reason. */
		{ &run->wait, seeks, !is_slow },
		{ &run->refusal, true, true },
		{ &run->slow, true, is_slow },
		{ &run->error, !run->error.has_exception, true },
	};

	o->decisive = o->earlier = NULL;
	o->others_count = 0;
	for (size_t n = 0; n < SERVER_RANKS; n++) {
		if (!ranks[n].applies || !ranks[n].message->line)
			continue;
		if (!o->decisive && ranks[n].decides)
			o->decisive = ranks[n].message;
		else if (ranks[n].message->failure)
			add_other_fault(o, ranks[n].message);
	}
}

static void judge_run(struct server_output *o, const struct server_run *run)
{
	rank_faults(o, run);
	o->unknown = &run->unknown;
	o->fate = run->exit.line                                               ? SERVER_CRASHED
	          : o->decisive == &run->wait                                  ? SERVER_WAITS
	          : o->decisive                                                ? SERVER_REPORTS
	          : lacks_leader(run) || (run->has_begun && !run->has_started) ? SERVER_UNFINISHED
	          : run->has_started                                           ? SERVER_WELL
	                                                                       : SERVER_SILENT;
}

void messages_end(struct server_outputs *all, struct server_output *o)
{
	messages_begin(all, o, LEVEL_QUIET);
	judge_run(o, &o->now);
	o->is_of_earlier_run = !o->decisive && !o->now.has_started && o->before.exit.line;
	if (o->is_of_earlier_run)
		judge_run(o, &o->before);
	/* Another start does not bring records back. */
	o->is_old_harm = o->fate <= SERVER_SILENT && o->old_harm.line;
	if (o->is_old_harm)
		judge_run(o, &o->now);
	if (o->fate == SERVER_CRASHED)
		o->old_exits = 0;
	all->failed |= o->old_exit.text.failed;
}

static void release_run(struct server_run *run)
{
	kmeta_buffer_release(&run->stop.text);
	kmeta_buffer_release(&run->wait.text);
	kmeta_buffer_release(&run->harm.text);
	kmeta_buffer_release(&run->slow.text);
	kmeta_buffer_release(&run->exit.text);
	kmeta_buffer_release(&run->error.text);
	kmeta_buffer_release(&run->refusal.text);
	for (size_t i = 0; i < ERROR_KINDS; i++)
		kmeta_buffer_release(&run->unknown.first[i].text);
}

void messages_release(struct server_output *o)
{
	release_run(&o->now);
	release_run(&o->before);
	kmeta_buffer_release(&o->old_harm.text);
	kmeta_buffer_release(&o->old_exit.text);
	kmeta_buffer_release(&o->directories);
	kmeta_buffer_release(&o->message);
	kmeta_buffer_release(&o->last_bare);
}
