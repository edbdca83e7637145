/* SPDX-License-Identifier: Apache-2.0 */
/* jaas.c: parses the options of a login module, with the syntax of Java's StreamTokenizer. */
#include "live/net/jaas.h"

#include <string.h>
#include <strings.h>

#include "core/base/chars.h"

/* Skips blanks and comments. */
static void skip_jaas_blanks(struct jaas *j)
{
	for (;;) {
		j->at += strspn(j->at, " \t\f\r\n");
		if (!strncmp(j->at, "//", 2)) {
			j->at += strcspn(j->at, "\r\n");
		} else if (!strncmp(j->at, "/*", 2)) {
			char *end = strstr(j->at + 2, "*/");

			j->at = end ? end + 2 : strchr(j->at, '\0');
		} else {
			return;
		}
	}
}

/* Decodes what follows a backslash, and returns its size, which is less than that of the escape. */
static size_t take_jaas_escape(struct jaas *j, char *to)
{
	static const char letters[] = "abfnrtv", meant[] = "\a\b\f\n\r\t\v";
	const char *letter = strchr(letters, *j->at);
	int32_t octal = 0;

	if (*j->at < '0' || *j->at > '7') {
		*to = *(letter ? &meant[letter - letters] : j->at);
		j->at++;
		return 1;
	}
	for (int left = *j->at <= '3' ? 3 : 2; left && *j->at >= '0' && *j->at <= '7'; left--)
		octal = octal * 8 + (*j->at++ - '0');
	return utf8_put(to, octal);
}

/* Decodes a quoted text to where its quote was, and returns its end. */
static char *take_jaas_text(struct jaas *j)
{
	char *to = j->at;
	const char quote = *j->at++;

	while (*j->at && *j->at != quote) {
		const char c = *j->at++;

		if (c == '\\' && *j->at)
			to += take_jaas_escape(j, to);
		else
			*to++ = c;
	}
	j->at += *j->at == quote;
	return to;
}

/* Reads the next word or quoted text and ends it with a NUL. "after" is the next character that counts. */
static char *take_jaas_word(struct jaas *j, char *after)
{
	char *start, *end;

	skip_jaas_blanks(j);
	start = j->at;
	if (*start == '"' || *start == '\'') {
		end = take_jaas_text(j);
	} else {
		end = j->at += strcspn(j->at, " \t\f\r\n=;\"'");
		if (end == start || *end == '"' || *end == '\'')
			return NULL;
	}
	skip_jaas_blanks(j);
	*after = *j->at;
	j->at += *after == ';' ? strlen(j->at) : *after == '=';
	*end = '\0';
	return start;
}

bool jaas_begin(struct jaas *j, char *text)
{
	static const char *const flags[] = { "required", "requisite", "sufficient", "optional" };
	const char *flag;
	char after;

	j->at = text;
	flag = take_jaas_word(j, &after) ? take_jaas_word(j, &after) : NULL;
	for (size_t i = 0; flag && i < sizeof(flags) / sizeof(flags[0]); i++)
		if (!strcasecmp(flag, flags[i]))
			return true;
	return false;
}

bool jaas_next(struct jaas *j, char **name, char **value)
{
	char after;

	*name = take_jaas_word(j, &after);
	*value = *name && after == '=' ? take_jaas_word(j, &after) : NULL;
	return *value != NULL;
}
