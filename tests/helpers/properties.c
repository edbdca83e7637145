/* SPDX-License-Identifier: Apache-2.0 */
/* properties.c: reads a properties file from each line, and prints its properties; all in hexadecimal. */
#include <stdio.h>
#include <stdlib.h>

#include "core/base/property.h"

enum { MOST = 4096 };

static void print_part(struct kmeta_bytes part, char end)
{
	char text[2 * MOST];
	const size_t size = property_decode(part, PROPERTY_LATIN1, text, sizeof(text));

	for (size_t i = 0; i < size; i++)
		printf("%02x", (uint8_t)text[i]);
	putchar(end);
}

int main(void)
{
	char line[2 * MOST];
	uint8_t file[MOST];

	while (fgets(line, sizeof(line), stdin)) {
		struct kmeta_bytes text = { file, strcspn(line, "\n") / 2 };
		struct property property;

		for (size_t i = 0; i < text.size; i++)
			file[i] = (uint8_t)strtol((char[]){ line[2 * i], line[2 * i + 1], '\0' },
			                          NULL, 16);
		if (property_is_malformed(text, &property.name)) {
			puts("malformed");
			continue;
		}
		while (property_next(&text, &property)) {
			print_part(property.name, '=');
			print_part(property.value, ' ');
		}
		putchar('\n');
	}
	return 0;
}
