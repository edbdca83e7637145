/* SPDX-License-Identifier: Apache-2.0 */
/* buffer.c: a growing buffer of text, and numbers as decimal digits. */
#include "core/base/buffer.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "core/base/port.h"

enum { FIRST_ELEMENTS = 64 };

const char digit_pairs[201] = "0001020304050607080910111213141516171819"
			      "2021222324252627282930313233343536373839"
			      "4041424344454647484950515253545556575859"
			      "6061626364656667686970717273747576777879"
			      "8081828384858687888990919293949596979899";

/* clang-format off */
#define TENS(a) \
	a "0" a "1" a "2" a "3" a "4" a "5" a "6" a "7" a "8" a "9"
#define HUNDREDS(a) \
	TENS(a "0") TENS(a "1") TENS(a "2") TENS(a "3") TENS(a "4") \
	TENS(a "5") TENS(a "6") TENS(a "7") TENS(a "8") TENS(a "9")

const char digit_triples[3002] =
	HUNDREDS("0") HUNDREDS("1") HUNDREDS("2") HUNDREDS("3") HUNDREDS("4")
	HUNDREDS("5") HUNDREDS("6") HUNDREDS("7") HUNDREDS("8") HUNDREDS("9");
/* clang-format on */

void *array_new(size_t count, size_t size)
{
	return calloc(count ? count : 1, size);
}

void *array_grow(void *at, size_t *capacity, size_t wanted, size_t size)
{
	size_t larger = *capacity ? *capacity : FIRST_ELEMENTS;
	void *moved;

	if (wanted > SIZE_MAX / 2 / size)
		return NULL;
	while (larger < wanted)
		larger *= 2;
	moved = realloc(at, larger * size);
	if (moved)
		*capacity = larger;
	return moved;
}

void array_sort(void *at, size_t count, size_t size, int (*order)(const void *, const void *))
{
	if (count)
		qsort(at, count, size, order);
}

int numbers_order(const void *a, const void *b)
{
	const int32_t x = *(const int32_t *)a, y = *(const int32_t *)b;

	return (x > y) - (x < y);
}

void numbers_sort(void *at, size_t count)
{
	array_sort(at, count, sizeof(int32_t), numbers_order);
}

bool numbers_have(const void *at, size_t count, int32_t number)
{
	return count && bsearch(&number, at, count, sizeof(number), numbers_order);
}

bool buffer_grow(struct kmeta_buffer *b, size_t room)
{
	size_t capacity = b->capacity ? b->capacity : 4096;
	char *at;

	if (b->failed)
		return false;
	while (capacity - b->size < room) {
		if (capacity > SIZE_MAX / 2) {
			b->failed = true;
			return false;
		}
		capacity *= 2;
	}
	at = realloc(b->at, capacity);
	if (!at) {
		b->failed = true;
		return false;
	}
	b->at = at;
	b->capacity = capacity;
	return true;
}

struct kmeta_bytes kmeta_buffer_bytes(const struct kmeta_buffer *buffer)
{
	return bytes_at(buffer->at, buffer->size);
}

int kmeta_bytes_compare(struct kmeta_bytes a, struct kmeta_bytes b)
{
	const size_t size = a.size < b.size ? a.size : b.size;
	const int order = size ? memcmp(a.data, b.data, size) : 0;

	return order ? order : (a.size > b.size) - (a.size < b.size);
}

int bytes_order(const void *a, const void *b)
{
	return kmeta_bytes_compare(*(const struct kmeta_bytes *)a, *(const struct kmeta_bytes *)b);
}

bool buffer_close(struct kmeta_buffer *b)
{
	const bool failed = b->failed;

	kmeta_buffer_release(b);
	return !failed;
}

char *buffer_detach(struct kmeta_buffer *b)
{
	char *text = b->failed ? NULL : strndup(b->at ? b->at : "", b->size);

	kmeta_buffer_release(b);
	return text;
}

char *string_format(const char *format, ...)
{
	va_list arguments;
	char *text;

	va_start(arguments, format);
	if (vasprintf(&text, format, arguments) < 0)
		text = NULL;
	va_end(arguments);
	return text;
}

void string_replace(char **string, char *with)
{
	free(*string);
	*string = with;
}

const char *buffer_string(struct kmeta_buffer *b)
{
	buffer_char(b, '\0');
	return b->failed ? "" : b->at;
}

void kmeta_buffer_release(struct kmeta_buffer *buffer)
{
	free(buffer->at);
	*buffer = (struct kmeta_buffer){ 0 };
}

static char *put_pair(char *at, uint32_t value)
{
	memcpy(at, digit_pairs + 2 * value, 2);
	return at + 2;
}

static char *four_digits(char *at, uint32_t value)
{
	return put_pair(put_pair(at, value / 100), value % 100);
}

static char *eight_digits(char *at, uint32_t value)
{
	return four_digits(four_digits(at, value / 10000), value % 10000);
}

/* For values below 10^4. Without leading zeros. */
static char *up_to_four_digits(char *at, uint32_t value)
{
	if (value < 100) {
		*at = digit_pairs[2 * value + 1];
		return value < 10 ? at + 1 : put_pair(at, value);
	}
	if (value >= 1000)
		return four_digits(at, value);
	*at = (char)('0' + value / 100);
	return put_pair(at + 1, value % 100);
}

char *digits_unsigned(char *at, uint64_t value)
{
	enum { EIGHT = 100000000 };

	if (value < 10000)
		return up_to_four_digits(at, (uint32_t)value);
	if (value < EIGHT) {
		at = up_to_four_digits(at, (uint32_t)value / 10000);
		return four_digits(at, (uint32_t)value % 10000);
	}
	at = digits_unsigned(at, value / EIGHT);
	return eight_digits(at, (uint32_t)(value % EIGHT));
}

char *digits_signed(char *at, int64_t value)
{
	if (value >= 0)
		return digits_unsigned(at, (uint64_t)value);
	*at++ = '-';
	return digits_unsigned(at, 0 - (uint64_t)value);
}

void buffer_integer(struct kmeta_buffer *b, int64_t value)
{
	char *at = buffer_room(b, DIGITS_ROOM);

	if (at)
		buffer_wrote(b, digits_signed(at, value));
}

static void buffer_unsigned(struct kmeta_buffer *b, uint64_t value)
{
	char *at = buffer_room(b, DIGITS_ROOM);

	if (at)
		buffer_wrote(b, digits_unsigned(at, value));
}

void kmeta_buffer_add(struct kmeta_buffer *buffer, const void *data, size_t size)
{
	buffer_add(buffer, data, size);
}

/*
 * Handles simple formats without printf(), which takes ten times as long. False: the format needs
 * printf().
 */
static bool format_plain(struct kmeta_buffer *b, const char *format, va_list arguments)
{
	while (true) {
		const char *percent = strchrnul(format, '%'), *text;

		buffer_add(b, format, (size_t)(percent - format));
		if (!*percent)
			return true;
		format = percent + 1;
		if (*format == 's' && (text = va_arg(arguments, const char *)) != NULL) {
			buffer_text(b, text);
			format++;
		} else if (*format == 'd') {
			buffer_integer(b, va_arg(arguments, int));
			format++;
		} else if (!strncmp(format, "lld", 3)) {
			buffer_integer(b, va_arg(arguments, long long));
			format += 3;
		} else if (!strncmp(format, "zu", 2)) {
			buffer_unsigned(b, va_arg(arguments, size_t));
			format += 2;
		} else {
			return false;
		}
	}
}

void buffer_vformat(struct kmeta_buffer *b, const char *format, va_list arguments)
{
	va_list again;
	int size;
	char *at;

	va_copy(again, arguments);
	size = vsnprintf(NULL, 0, format, arguments);
	at = size > 0 ? buffer_room(b, (size_t)size + 1) : NULL;
	if (at) {
		vsnprintf(at, (size_t)size + 1, format, again);
		b->size += (size_t)size;
	}
	va_end(again);
}

void kmeta_buffer_format(struct kmeta_buffer *b, const char *format, ...)
{
	const size_t start = b->size;
	va_list arguments, again;

	va_start(arguments, format);
	va_copy(again, arguments);
	if (!format_plain(b, format, arguments)) {
		b->size = start;
		buffer_vformat(b, format, again);
	}
	va_end(again);
	va_end(arguments);
}

void buffer_big_endian(struct kmeta_buffer *b, uint64_t value, size_t size)
{
	const uint64_t wire = htobe64(value << 8 * (sizeof(value) - size));

	buffer_add(b, &wire, size);
}

void buffer_long_varint(struct kmeta_buffer *b, uint64_t value)
{
	uint8_t bytes[10];
	size_t size = 0;

	for (; value >= 0x80; value >>= 7)
		bytes[size++] = (uint8_t)(value | 0x80);
	bytes[size++] = (uint8_t)value;
	buffer_add(b, bytes, size);
}
