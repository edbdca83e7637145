/* SPDX-License-Identifier: Apache-2.0 */
/* hiding.c: takes the secrets out of a line. Exceptions quote values before their names as well as after them. */
#include "diagnose/node/hiding.h"

#include <ctype.h>
#include <strings.h>

#include "core/base/port.h"
#include "core/print/secret.h"
#include "core/record/settings.h"

/* The part of a line to hide. Where its end is unsure, it is the later one. */
struct secret_part {
	size_t from, end;
};

static bool is_at(struct kmeta_bytes line, size_t at, const char *word)
{
	return at + strlen(word) <= line.size &&
	       !strncasecmp((const char *)line.data + at, word, strlen(word));
}

/* Returns the size of the line if the word is not there. */
static size_t word_place(struct kmeta_bytes line, size_t from, const char *word)
{
	while (from < line.size && !is_at(line, from, word))
		from++;
	return from;
}

static bool is_in_name(uint8_t c)
{
	return isalnum(c) || c == '.' || c == '_' || c == '-';
}

static struct kmeta_bytes name_before(struct kmeta_bytes line, size_t end)
{
	size_t start;

	end -= end && line.data[end - 1] == ' ';
	for (start = end; start && is_in_name(line.data[start - 1]);)
		start--;
	return (struct kmeta_bytes){ line.data + start, end - start };
}

static size_t after_last(struct kmeta_bytes line, size_t from, int c)
{
	const uint8_t *at =
		from < line.size ? memrchr(line.data + from, c, line.size - from) : NULL;

	return at ? (size_t)(at - line.data) + 1 : line.size;
}

/* A value without quotes may have blanks and commas. */
static struct secret_part value_at(struct kmeta_bytes line, size_t at)
{
	const int first = at < line.size ? line.data[at] : 0;

	if (first == '"' || first == '\'')
		return (struct secret_part){ at, after_last(line, at + 1, first) };
	return (struct secret_part){ at, first == '[' ? after_last(line, at, ']') : line.size };
}

/* The keys of requests and replicas are no secrets. */
static bool is_secret_name(struct kmeta_bytes name)
{
	return bytes_are(name, "value") ||
	       (secret_has_short_word(name) && !bytes_are(name, "apiKey") &&
	        !bytes_are(name, "votedKey") && !bytes_are(name, "replicaKey"));
}

/* Kafka quotes the names of settings, threads and JAAS entries too. */
static bool is_quoted_name(struct kmeta_bytes word)
{
	const struct kmeta_bytes entry = name_before(word, word.size);

	return setting_find(SETTING_ANY, word) || bytes_are(word, "main") ||
	       bytes_are(word, "java.security.auth.login.config") ||
	       (entry.size == word.size && word_place(word, 0, "KafkaServer") < word.size);
}

/* A name is passed over, so that its closing quote opens nothing. */
static struct secret_part quote_at(struct kmeta_bytes line, size_t at)
{
	const uint8_t *end = memchr(line.data + at + 1, line.data[at], line.size - at - 1);
	const size_t after = end ? (size_t)(end - line.data) + 1 : 0;

	return end && is_quoted_name((struct kmeta_bytes){ line.data + at + 1, after - at - 2 })
	               ? (struct secret_part){ after, after }
	               : value_at(line, at);
}

static struct secret_part invalid_value_at(struct kmeta_bytes line, size_t at)
{
	static const char mark[] = " for configuration ";
	const size_t end = word_place(line, at, mark);
	const struct kmeta_bytes name = name_before(line, word_place(line, end, ":"));
	/* Kafka also puts a whole exception in the place of the value. */
	const bool is_open =
		end < line.size && !secret_has_short_word(name) &&
		(setting_find(SETTING_ANY, name) || is_at(line, at, "javax.net.ssl.") ||
	         is_at(line, end + strlen(mark), "Invalid dynamic "));
	/* A missing newline may have joined a secret to the value. */
	const size_t shown =
		is_open ? secret_cut_embedded(bytes_at(line.data + at, end - at)).size : 0;

	return (struct secret_part){ at, at + shown == end ? at : end };
}

/* Looks at what begins at one place. "end" 0: nothing. */
static struct secret_part secret_at(struct kmeta_bytes line, size_t at, bool is_suspect)
{
	const uint8_t c = line.data[at];

	if (is_at(line, at, "Invalid value "))
		return invalid_value_at(line, at + strlen("Invalid value "));
	if (is_at(line, at, "-----BEGIN"))
		return (struct secret_part){ at, line.size };
	if (is_at(line, at, "LoginModule "))
		return (struct secret_part){ at + strlen("LoginModule "), line.size };
	if (is_at(line, at, "://") && word_place(line, at, "@") < line.size)
		return (struct secret_part){ at + strlen("://"), after_last(line, at, '@') - 1 };
	if (c == '=' && (is_secret_name(name_before(line, at)) ||
	                 secret_ends_in_parameter(bytes_at(line.data, at))))
		return value_at(line, at + 1);
	if (!is_suspect)
		return (struct secret_part){ 0 };
	if (is_at(line, at, "password: ") || is_at(line, at, "passphrase: ") ||
	    is_at(line, at, "secret: ") || is_at(line, at, "token: ") ||
	    is_at(line, at, "Basic ") || is_at(line, at, "Bearer ") || is_at(line, at, "found ["))
		return value_at(line, word_place(line, at, " ") + 1);
	if ((c == '"' || c == '\'') && (!at || !isalnum(line.data[at - 1])))
		return quote_at(line, at);
	return (struct secret_part){ 0 };
}

void hiding_put(struct kmeta_buffer *out, struct kmeta_bytes line)
{
	const bool is_suspect = secret_has_short_word(line);

	for (size_t at = 0; at < line.size;) {
		struct secret_part part = secret_at(line, at, is_suspect);

		if (!part.end)
			part = (struct secret_part){ at + 1, at + 1 };
		buffer_add(out, line.data + at, part.from - at);
		buffer_text(out, part.end > part.from ? "[hidden]" : "");
		at = part.end;
	}
}
