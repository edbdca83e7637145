/* SPDX-License-Identifier: Apache-2.0 */
/* buffer.h: appends text and numbers to a kmeta_buffer. */
#ifndef KMETA_BASE_BUFFER_H
#define KMETA_BASE_BUFFER_H

#include <stdarg.h>
#include <string.h>

#include "kmeta/base.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* Returns an array of zeros. NULL: out of memory, which calloc() may also say of no elements. */
void *array_new(size_t count, size_t size);

/*
 * Makes an array larger, with room for at least "wanted" elements of "size" bytes each. NULL: out
 * of memory; the array at "at" is unchanged.
 */
void *array_grow(void *at, size_t *capacity, size_t wanted, size_t size);

/* Returns the array itself if it has that room already. */
static inline void *array_room(void *at, size_t *capacity, size_t wanted, size_t size)
{
	return at && wanted <= *capacity ? at : array_grow(at, capacity, wanted, size);
}

/* "array" points to the pointer of the array, which may move. False: out of memory. */
static inline bool array_reserve(void *array, size_t *capacity, size_t wanted, size_t size)
{
	void *at;

	memcpy(&at, array, sizeof(at));
	at = array_room(at, capacity, wanted, size);
	if (at)
		memcpy(array, &at, sizeof(at));
	return at != NULL;
}

/* NOLINTNEXTLINE(bugprone-sizeof-expression): the elements may be pointers */
#define ARRAY_RESERVE(at, capacity, wanted) array_reserve(&(at), &(capacity), wanted, sizeof(*(at)))

/* Adds an element at the end. False: out of memory, and the element was not evaluated. */
#define ARRAY_APPEND(at, count, capacity, ...) \
	(ARRAY_RESERVE(at, capacity, (count) + 1) && ((at)[(count)++] = (__VA_ARGS__), true))

/* Runs through a struct with the members "at" and "count". "at" may be NULL if "count" is 0. */
/* NOLINTBEGIN(bugprone-macro-parentheses): it declares the name */
#define FOR_EACH_IN(type, name, list) \
	for (type *name = (list)->at; name && name < (list)->at + (list)->count; name++)
/* NOLINTEND(bugprone-macro-parentheses) */

/* Like qsort(), but "at" may be NULL if "count" is 0. */
void array_sort(void *at, size_t count, size_t size, int (*order)(const void *, const void *));

/* Compares two int32_t, or structs that begin with one, for qsort() and bsearch(). */
int numbers_order(const void *a, const void *b);

/* Sorts int32_t numbers, such as node ids. "at" may be NULL if "count" is 0. */
void numbers_sort(void *at, size_t count);

/* True if a sorted array has the number. */
bool numbers_have(const void *at, size_t count, int32_t number);

/* The two arguments that printf() takes for "%.*s". */
#define BYTES_ARGS(bytes) (int)(bytes).size, (const char *)(bytes).data

static inline struct kmeta_bytes bytes_at(const void *data, size_t size)
{
	return (struct kmeta_bytes){ data, size };
}

/* Returns the bytes of a text, which it borrows. */
static inline struct kmeta_bytes bytes_of(const char *text)
{
	return (struct kmeta_bytes){ (const uint8_t *)text, strlen(text) };
}

/* Compares two struct kmeta_bytes for qsort(). */
int bytes_order(const void *a, const void *b);

static inline bool bytes_equal(struct kmeta_bytes a, struct kmeta_bytes b)
{
	return a.size == b.size && (!a.size || !memcmp(a.data, b.data, a.size));
}

static inline bool text_starts_with(const char *text, const char *prefix)
{
	return !strncmp(text, prefix, strlen(prefix));
}

static inline bool text_ends_with(const char *text, const char *suffix)
{
	const size_t size = strlen(text), end = strlen(suffix);

	return size >= end && !strcmp(text + size - end, suffix);
}

/* True if the bytes are this text. */
static inline bool bytes_are(struct kmeta_bytes bytes, const char *text)
{
	return bytes.size == strlen(text) && !memcmp(bytes.data, text, bytes.size);
}

static inline bool bytes_begin_with(struct kmeta_bytes bytes, struct kmeta_bytes start)
{
	return bytes.size >= start.size &&
	       (!start.data || !start.size || !memcmp(bytes.data, start.data, start.size));
}

/* Returns where a text has these words. NULL: nowhere. */
static inline const uint8_t *bytes_find(struct kmeta_bytes text, const char *words)
{
	return text.size ? memmem(text.data, text.size, words, strlen(words)) : NULL;
}

/* Returns a text from a place in it on. */
static inline struct kmeta_bytes bytes_from(struct kmeta_bytes text, const uint8_t *at)
{
	return (struct kmeta_bytes){ at, text.size - (size_t)(at - text.data) };
}

static inline bool bytes_have_only(struct kmeta_bytes text, const char *characters)
{
	for (size_t i = 0; i < text.size; i++)
		if (!text.data[i] || !strchr(characters, text.data[i]))
			return false;
	return true;
}

/* What Kafka allows in the name of a topic. */
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

/* Removes a word from the start of a text. False: the text does not begin with it. */
static inline bool bytes_skip(struct kmeta_bytes *text, const char *word)
{
	if (!bytes_begin_with(*text, bytes_of(word)))
		return false;
	*text = (struct kmeta_bytes){ text->data + strlen(word), text->size - strlen(word) };
	return true;
}

/* Removes the bytes up to and including a separator, or all. Returns those before it. */
static inline struct kmeta_bytes bytes_take_until(struct kmeta_bytes *text, char separator)
{
	const uint8_t *end = memchr(text->data, separator, text->size);
	const struct kmeta_bytes part = { text->data,
		                          end ? (size_t)(end - text->data) : text->size };

	text->data += part.size + (end != NULL);
	text->size -= part.size + (end != NULL);
	return part;
}

static inline bool bytes_are_zero(const uint8_t *at, size_t size)
{
	return !size || (!*at && !memcmp(at, at + 1, size - 1));
}

/* The slow part of buffer_room(): makes the buffer larger. */
bool buffer_grow(struct kmeta_buffer *b, size_t room);

/* Returns the end of the text, with room for "room" more bytes there. NULL: out of memory. */
static inline char *buffer_room(struct kmeta_buffer *b, size_t room)
{
	if ((room > b->capacity - b->size || !b->at) && !buffer_grow(b, room))
		return NULL;
	return b->at + b->size;
}

/* Borrows a part of a buffer that is not empty. */
static inline struct kmeta_bytes buffer_slice(const struct kmeta_buffer *b, size_t at, size_t size)
{
	return (struct kmeta_bytes){ (const uint8_t *)b->at + at, size };
}

/* Call this after writing into the room from buffer_room(), with the end of the new text. */
static inline void buffer_wrote(struct kmeta_buffer *b, const char *end)
{
	b->size = (size_t)(end - b->at);
}

static inline void buffer_add(struct kmeta_buffer *b, const void *data, size_t size)
{
	char *at = buffer_room(b, size);

	if (!at || !size)
		return;
	memcpy(at, data, size);
	b->size += size;
}

/* Adds the content of another buffer, and its failure. */
static inline void buffer_append(struct kmeta_buffer *b, const struct kmeta_buffer *more)
{
	buffer_add(b, more->at, more->size);
	b->failed |= more->failed;
}

/* Replaces the content. */
static inline void buffer_set(struct kmeta_buffer *b, struct kmeta_bytes bytes)
{
	b->size = 0;
	buffer_add(b, bytes.data, bytes.size);
}

static inline void buffer_text(struct kmeta_buffer *b, const char *text)
{
	buffer_add(b, text, strlen(text));
}

static inline void buffer_char(struct kmeta_buffer *b, char c)
{
	buffer_add(b, &c, 1);
}

static inline void buffer_fill(struct kmeta_buffer *b, char c, size_t count)
{
	char *at = buffer_room(b, count);

	if (!at)
		return;
	memset(at, c, count);
	b->size += count;
}

/* Appends a NUL and returns the text, or "" if memory ran out. */
const char *buffer_string(struct kmeta_buffer *b);

/* Releases a buffer. Like fclose(), reports an earlier failure: false if memory had run out. */
bool buffer_close(struct kmeta_buffer *b);

/* Return a string that the caller frees, or NULL if out of memory. The buffer becomes empty. */
char *buffer_detach(struct kmeta_buffer *b);
__attribute__((format(printf, 1, 2))) char *string_format(const char *format, ...);

/* Frees a string, and takes over another, which may be NULL. */
void string_replace(char **string, char *with);

/* Writes a decimal number at "at", which has room for DIGITS_ROOM bytes, and returns its end. */
enum { DIGITS_ROOM = 20 };
char *digits_unsigned(char *at, uint64_t value);
char *digits_signed(char *at, int64_t value);

/* "000" to "999", and padding to read four bytes at the last one. */
extern const char digit_triples[3002];

/* Does the same, faster for numbers below 1000, which take no branch. */
static inline char *digits_small(char *at, int64_t value)
{
	const size_t size = 1u + (value > 9) + (value > 99);

	if ((uint64_t)value > 999)
		return digits_signed(at, value);
	/* The next write overwrites the fourth byte. */
	memcpy(at, digit_triples + 3 * value + 3 - size, 4);
	return at + size;
}

/* Copies a string literal to "at" and returns its end. */
#define PUT(at, literal) ((char *)memcpy(at, literal, sizeof(literal) - 1) + sizeof(literal) - 1)

/* "00" to "99", to write two digits at once. */
extern const char digit_pairs[201];

void buffer_integer(struct kmeta_buffer *b, int64_t value);

static inline void buffer_label(struct kmeta_buffer *b, const char *label, int64_t value)
{
	buffer_text(b, label);
	buffer_integer(b, value);
}

/* Append numbers in Kafka's encodings: big-endian of 1 to 8 bytes, and varint. */
void buffer_big_endian(struct kmeta_buffer *b, uint64_t value, size_t size);
void buffer_long_varint(struct kmeta_buffer *b, uint64_t value);

static inline void buffer_varint(struct kmeta_buffer *b, uint64_t value)
{
	if (value < 0x80)
		buffer_char(b, (char)value);
	else
		buffer_long_varint(b, value);
}

#define buffer_format kmeta_buffer_format
__attribute__((format(printf, 2, 0))) void buffer_vformat(struct kmeta_buffer *b,
                                                          const char *format, va_list arguments);

#endif
