/* SPDX-License-Identifier: Apache-2.0 */
/* side_text.h: reads lines, numbers and properties of small text files like Kafka's Java code. */
#ifndef KMETA_STATE_SIDE_TEXT_H
#define KMETA_STATE_SIDE_TEXT_H

#include "cluster/state/server_files.h"

/* The content of a small file. Set it to { 0 } before it is read, and release it once. */
struct side_text {
	char *at;
	size_t size;
	bool is_cut; /* the file is larger: this is only its beginning */
};

/*
 * Reads a file. "path" NULL means that memory ran out. END: there is no such file. FAILED: it
 * cannot be read, or out of memory.
 */
KMETA_CHECKED enum kmeta_status side_text_read(struct side_text *text, const char *path,
                                               struct kmeta_finding *why);

/* Does the same for a file in a directory. The message of a failure names the file. */
KMETA_CHECKED enum kmeta_status side_text_read_in(struct side_text *text, const char *directory,
                                                  const char *name, struct kmeta_finding *why);
void side_text_release(struct side_text *text);

static inline struct kmeta_bytes side_text_bytes(const struct side_text *text)
{
	return (struct kmeta_bytes){ (const uint8_t *)text->at, text->size };
}

/*
 * Reads the next line and removes it from "left", like BufferedReader.readLine(): lines end in \n,
 * \r or both. False: there are no more.
 */
bool side_text_line(struct kmeta_bytes *left, struct kmeta_bytes *line);

/*
 * Reads the next word and removes it from "line", like split("\\s+"): a line that begins with
 * blanks has an empty first word. False: there are no more.
 */
bool side_text_word(struct kmeta_bytes *line, struct kmeta_bytes *word);

/* Parses a number from 0 to "most", like config_long(). -1: it is none. */
static inline int32_t side_text_natural(struct kmeta_bytes word, int32_t most)
{
	int64_t number;

	return config_long(word, 0, most, &number) ? (int32_t)number : -1;
}

/*
 * Finds a property like java.util.Properties, with escapes and continued lines. If there are
 * several, the last one counts. The value is NUL-terminated and cut to fit. False: there is no such
 * property.
 */
bool side_text_property(const struct side_text *text, const char *name, char *value, size_t room);

#endif
