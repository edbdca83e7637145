/* SPDX-License-Identifier: Apache-2.0 */
/* uuid.c: prints and parses uuids in Kafka's form. */
#include "core/base/uuid.h"

#include <string.h>

#include "core/base/wire.h"

static const char url_safe[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

int uuid_digit(char c)
{
	const char *at = memchr(url_safe, c, sizeof(url_safe) - 1);

	return at ? (int)(at - url_safe) : -1;
}

/* All pairs of digits in the URL-safe alphabet. */
/* clang-format off */
#define PAIRS(a) \
	a "A" a "B" a "C" a "D" a "E" a "F" a "G" a "H" a "I" a "J" a "K" a "L" a "M" a "N" a "O" a "P" \
	a "Q" a "R" a "S" a "T" a "U" a "V" a "W" a "X" a "Y" a "Z" a "a" a "b" a "c" a "d" a "e" a "f" \
	a "g" a "h" a "i" a "j" a "k" a "l" a "m" a "n" a "o" a "p" a "q" a "r" a "s" a "t" a "u" a "v" \
	a "w" a "x" a "y" a "z" a "0" a "1" a "2" a "3" a "4" a "5" a "6" a "7" a "8" a "9" a "-" a "_"

static const char uuid_pairs[2 * 64 * 64 + 1] =
	PAIRS("A") PAIRS("B") PAIRS("C") PAIRS("D") PAIRS("E") PAIRS("F") PAIRS("G") PAIRS("H")
	PAIRS("I") PAIRS("J") PAIRS("K") PAIRS("L") PAIRS("M") PAIRS("N") PAIRS("O") PAIRS("P")
	PAIRS("Q") PAIRS("R") PAIRS("S") PAIRS("T") PAIRS("U") PAIRS("V") PAIRS("W") PAIRS("X")
	PAIRS("Y") PAIRS("Z") PAIRS("a") PAIRS("b") PAIRS("c") PAIRS("d") PAIRS("e") PAIRS("f")
	PAIRS("g") PAIRS("h") PAIRS("i") PAIRS("j") PAIRS("k") PAIRS("l") PAIRS("m") PAIRS("n")
	PAIRS("o") PAIRS("p") PAIRS("q") PAIRS("r") PAIRS("s") PAIRS("t") PAIRS("u") PAIRS("v")
	PAIRS("w") PAIRS("x") PAIRS("y") PAIRS("z") PAIRS("0") PAIRS("1") PAIRS("2") PAIRS("3")
	PAIRS("4") PAIRS("5") PAIRS("6") PAIRS("7") PAIRS("8") PAIRS("9") PAIRS("-") PAIRS("_");
/* clang-format on */

static inline void put_digit_pair(char *at, uint64_t twelve_bits)
{
	memcpy(at, uuid_pairs + 2 * (twelve_bits & 0xfff), 2);
}

/* Prints the lowest 60 bits as ten digits. */
static inline void put_five_pairs(char *at, uint64_t bits)
{
	put_digit_pair(at, bits >> 48);
	put_digit_pair(at + 2, bits >> 36);
	put_digit_pair(at + 4, bits >> 24);
	put_digit_pair(at + 6, bits >> 12);
	put_digit_pair(at + 8, bits);
}

/*
 * 128 bits are ten pairs of digits and eight more bits, which get four zero bits to make another
 * pair.
 */
char *uuid_print(char *at, const uint8_t uuid[16])
{
	const uint64_t high = wire_get64(uuid), low = wire_get64(uuid + 8);

	put_five_pairs(at, high >> 4);
	put_five_pairs(at + 10, high << 56 | low >> 8);
	put_digit_pair(at + 20, low << 4);
	return at + UUID_TEXT;
}

bool uuid_parse_as_java(const char *text, size_t size, uint8_t uuid[16])
{
	uint32_t bits = 0;
	int have = 0, n = 0;

	if (size != UUID_TEXT && (size != UUID_TEXT + 2 || memcmp(text + UUID_TEXT, "==", 2) != 0))
		return false;
	for (size_t i = 0; i < UUID_TEXT; i++) {
		const int digit = uuid_digit(text[i]);

		if (digit < 0)
			return false;
		bits = bits << 6 | (uint32_t)digit;
		have += 6;
		if (have >= 8 && n < 16) {
			have -= 8;
			uuid[n++] = (uint8_t)(bits >> have);
		}
	}
	return true;
}

bool uuid_parse(const char *text, size_t size, uint8_t uuid[16])
{
	return uuid_parse_as_java(text, size, uuid) && size == UUID_TEXT &&
	       strchr("AQgw", text[UUID_TEXT - 1]);
}

bool uuid_parse_typed(const char *text, size_t size, uint8_t uuid[16])
{
	char as_kafka[UUID_TEXT];

	if (size != UUID_TEXT || memchr(text, '-', size) || memchr(text, '_', size))
		return uuid_parse(text, size, uuid);
	for (size_t i = 0; i < size; i++)
		as_kafka[i] = text[i] == '+' ? '-' : text[i] == '/' ? '_' : text[i];
	return uuid_parse(as_kafka, size, uuid);
}
