/* SPDX-License-Identifier: Apache-2.0 */
/* messages.c: follows the messages of one server, and keeps those that decide. */
#include "node/messages.h"

#include <ctype.h>
#include <stdio.h>

#include "base/chars.h"
#include "base/file_names.h"
#include "node/side_text.h"

enum {
	MESSAGE_MOST = 64 << 10,
	LINE_SHOWN = 600,
	PATH_MOST = 4096,
	/* A start of Kafka with all its settings has about so many lines. */
	LINES_APART = 3000
};

static bool has_any(struct kmeta_bytes text, const char *const *words)
{
	while (*words && !bytes_find(text, *words))
		words++;
	return *words != NULL;
}

/* ---- secrets ---- */

static bool has_in_any_case(struct kmeta_bytes text, const char *word)
{
	const size_t size = strlen(word);

	for (size_t at = 0; at + size <= text.size; at++) {
		size_t same = 0;

		while (same < size && tolower(text.data[at + same]) == word[same])
			same++;
		if (same == size)
			return true;
	}
	return false;
}

/* Exceptions quote values before their names as well as after them, and whole records too. */
static bool may_have_secret(struct kmeta_bytes line)
{
	static const char *const words[] = { "passw",       "secret", "jaas",    "credential",
		                             "token",       "salt",   "key",     "value=",
		                             "loginmodule", "auth",   "-begin ", "user.info" };
	const uint8_t *scheme = bytes_find(line, "://");

	for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
		if (has_in_any_case(line, words[i]))
			return true;
	return scheme && bytes_find(bytes_from(line, scheme), "@");
}

static void put_without_secret(struct kmeta_buffer *out, struct kmeta_bytes line)
{
	static const char *const ends[] = { "Exception: ", "Error: ", "ERROR ", "FATAL " };
	static const char setting[] = " for configuration ";
	const uint8_t *name = bytes_find(line, setting);

	for (size_t i = 0; i < sizeof(ends) / sizeof(*ends); i++) {
		const uint8_t *end = bytes_find(line, ends[i]);
		const struct kmeta_bytes head = { line.data,
			                          end ? (size_t)(end - line.data) + strlen(ends[i])
			                              : 0 };

		if (end && !may_have_secret(head)) {
			buffer_add(out, head.data, head.size);
			break;
		}
	}
	buffer_text(out, "[hidden]");
	if (!name)
		return;
	line = bytes_from(line, name + strlen(setting));
	for (size_t size = 0; size < line.size && size < LINE_SHOWN; size++) {
		if (line.data[size] == ':')
			buffer_format(out, "%s%.*s", setting, (int)size, (const char *)line.data);
		if (!islower(line.data[size]) && line.data[size] != '.')
			return;
	}
}

static void keep_said_line(struct server_outputs *all, struct server_message *m,
                           struct kmeta_bytes line)
{
	line = chars_trim(line);
	if (!all->shows_secrets && may_have_secret(line)) {
		put_without_secret(&m->text, line);
	} else {
		size_t size = line.size < LINE_SHOWN ? line.size : LINE_SHOWN;

		while (size && size < line.size && (line.data[size] & 0xc0) == 0x80)
			size--;
		buffer_add(&m->text, line.data, size);
		buffer_text(&m->text, size < line.size ? "..." : "");
	}
	buffer_char(&m->text, '\n');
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

	if (side_text_number(word, 0, INT32_MAX, &id))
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
	m->line = 0;
	m->failure = NULL;
	m->text.size = 0;
}

static void swap_messages(struct server_message *a, struct server_message *b)
{
	const struct server_message kept = *a;

	*a = *b;
	*b = kept;
}

static void begin_run(struct server_output *o)
{
	const struct server_run spare = o->before;

	if (!o->now.has_started && !o->now.stop.line && !o->now.exit.line && !o->now.wait.line &&
	    !o->now.error.line)
		return;
	if (o->now.harm.line)
		swap_messages(&o->old_harm, &o->now.harm);
	o->before = o->now;
	o->now = spare;
	o->now.has_started = false;
	forget_message(&o->now.stop);
	forget_message(&o->now.wait);
	forget_message(&o->now.harm);
	forget_message(&o->now.exit);
	forget_message(&o->now.error);
}

/* Most lines come here, so each search counts. */
static void note_progress(struct server_outputs *all, struct server_output *o,
                          struct kmeta_bytes line)
{
	o->names_kafka = o->names_kafka || bytes_find(line, "kafka") || bytes_find(line, "Kafka");
	if (bytes_find(line, " = ")) {
		note_listed_setting(all, o, line);
	} else if (bytes_find(line, "Registered ")) {
		if (bytes_find(line, "Registered signal handlers"))
			begin_run(o);
	} else if (bytes_find(line, "Kafka ")) {
		note_server_release(o, value_after(line, "Kafka version: ", " "));
		if (bytes_find(line, "Kafka Server started")) {
			/* A log that was cut or filtered may lack the first lines of a start. */
			if (o->now.exit.line)
				begin_run(o);
			o->now.has_started = true;
			forget_message(&o->now.wait);
			forget_message(&o->now.error);
		}
	} else if (!o->now.has_started) {
		note_node(o, value_after(line, "Server id=", "]"));
		note_directory(all, o, DIRECTORY_OF_FILE,
		               value_after(line, "=" METADATA_DIRECTORY ", dir=", "]"));
	}
}

/* ---- messages ---- */

static bool may_be_failure(const struct server_outputs *all, const struct server_output *o,
                           const struct failure *failure)
{
	return all->is_pasted ||
	       ((failure->kind != FAILURE_STOPS || o->level >= LEVEL_ERROR) &&
	        (!failure->with || bytes_find(kmeta_buffer_bytes(&o->message), failure->with)));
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

static bool is_exception(struct kmeta_bytes line)
{
	static const char *const marks[] = { "Exception", "Error:", NULL };

	return has_any(line, marks) && !bytes_find(line, "\tat ") && !bytes_find(line, ".java:");
}

/* The last exception of a message is the cause of the others. */
static void keep_unknown_message(struct server_outputs *all, struct server_output *o,
                                 struct server_message *m)
{
	struct kmeta_bytes lines = kmeta_buffer_bytes(&o->message), line, cause = { 0 };

	forget_message(m);
	m->line = o->message_line;
	if (side_text_line(&lines, &line))
		keep_said_line(all, m, line);
	while (side_text_line(&lines, &line))
		if (is_exception(line))
			cause = line;
	if (cause.size)
		keep_said_line(all, m, cause);
}

static bool is_long_ago(const struct server_output *o, const struct server_message *m)
{
	return o->message_line - m->line > LINES_APART;
}

static void keep_failure(struct server_outputs *all, struct server_output *o,
                         const struct failure *failure, struct kmeta_bytes line)
{
	struct server_message *m = failure->kind == FAILURE_STOPS   ? &o->now.stop
	                           : failure->kind == FAILURE_HARMS ? &o->now.harm
	                                                            : &o->now.wait;
	/* One fault causes several warnings, and the earlier row tells more. */
	const bool is_better = failure->kind == FAILURE_STOPS ? is_long_ago(o, m)
	                                                      : m->line && failure < m->failure;

	if (o->now.exit.line || (m->line && !is_better))
		return;
	forget_message(m);
	m->line = o->message_line;
	m->failure = failure;
	keep_said_line(all, m, line);
	note_paths(all, o, line);
}

static void judge_message(struct server_outputs *all, struct server_output *o)
{
	static const char *const exits[] = {
		"Encountered fatal fault", "Exiting Kafka due to fatal",
		"Fatal error during",      "Shutdown broker because",
		"thread \"main\"",         "Shutting down because we were unable",
		"Received a fatal error",  NULL
	};
	const struct kmeta_bytes text = kmeta_buffer_bytes(&o->message);
	struct kmeta_bytes line;
	const struct failure *failure = find_failure(all, o, &line);

	o->has_failure |= failure != NULL;
	if (failure)
		keep_failure(all, o, failure, line);
	if (o->level < LEVEL_ERROR || o->now.exit.line)
		return;
	if (o->level == LEVEL_FATAL || has_any(text, exits)) {
		keep_unknown_message(all, o, &o->now.exit);
		if (is_long_ago(o, &o->now.stop))
			forget_message(&o->now.stop);
	} else if (!o->now.error.line && !o->now.has_started) {
		keep_unknown_message(all, o, &o->now.error);
	}
}

void messages_begin(struct server_outputs *all, struct server_output *o, enum message_level level)
{
	if (o->message.size)
		judge_message(all, o);
	o->message.size = 0;
	o->message_line = all->lines;
	o->level = level;
}

void messages_add(struct server_outputs *all, struct server_output *o, struct kmeta_bytes line)
{
	static const char *const understated[] = { "voters=[]", "Found stray log dir", NULL };

	/* Java and the tools of Kafka print these without a level. */
	if (o->level == LEVEL_INFO && is_exception(line) && !bytes_find(line, "INFO") &&
	    !bytes_find(line, " = "))
		messages_begin(all, o, LEVEL_ERROR);
	if (o->level == LEVEL_INFO && !o->now.has_started && has_any(line, understated))
		o->level = LEVEL_WARN;
	if (o->level >= LEVEL_INFO)
		note_progress(all, o, line);
	if (o->level < LEVEL_WARN || o->message.size + line.size > MESSAGE_MOST)
		return;
	buffer_add(&o->message, line.data, line.size);
	buffer_char(&o->message, '\n');
	all->failed |= o->message.failed;
}

/* ---- the result ---- */

static void judge_run(struct server_output *o, const struct server_run *run)
{
	const bool waits = run->wait.line && !run->has_started;

	o->decisive = run->stop.line    ? &run->stop
	              : waits           ? &run->wait
	              : run->exit.line  ? &run->exit
	              : run->harm.line  ? &run->harm
	              : run->error.line ? &run->error
	                                : NULL;
	/* A server that fails for a reason of its own may have waited for others before. */
	if (o->decisive == &run->wait && run->exit.line &&
	    !bytes_find(kmeta_buffer_bytes(&run->exit.text), "unable to register") &&
	    !bytes_find(kmeta_buffer_bytes(&run->exit.text), "while waiting for"))
		o->decisive = &run->exit;
	o->fate = run->exit.line              ? SERVER_CRASHED
	          : o->decisive == &run->wait ? SERVER_WAITS
	          : o->decisive               ? SERVER_REPORTS
	          : run->has_started          ? SERVER_WELL
	                                      : SERVER_SILENT;
}

void messages_end(struct server_outputs *all, struct server_output *o)
{
	messages_begin(all, o, LEVEL_QUIET);
	judge_run(o, &o->now);
	o->is_of_earlier_run = o->fate == SERVER_SILENT && o->before.exit.line;
	if (o->is_of_earlier_run)
		judge_run(o, &o->before);
	o->earlier = o->now.harm.line && o->decisive != &o->now.harm ? &o->now.harm
	             : o->old_harm.line                              ? &o->old_harm
	                                                             : NULL;
}

static void release_run(struct server_run *run)
{
	kmeta_buffer_release(&run->stop.text);
	kmeta_buffer_release(&run->wait.text);
	kmeta_buffer_release(&run->harm.text);
	kmeta_buffer_release(&run->exit.text);
	kmeta_buffer_release(&run->error.text);
}

void messages_release(struct server_output *o)
{
	release_run(&o->now);
	release_run(&o->before);
	kmeta_buffer_release(&o->old_harm.text);
	kmeta_buffer_release(&o->directories);
	kmeta_buffer_release(&o->message);
}
