/* SPDX-License-Identifier: Apache-2.0 */
/* forms.h: the one form in which people see a duration, a size, a time or a config. For ACLs, see acl_text.h. */
#ifndef KMETA_PRINT_FORMS_H
#define KMETA_PRINT_FORMS_H

#include "kmeta/print.h"

/* Private flags beside KMETA_SHOW_, for text on a terminal. */
enum {
	SHOW_FORMS = 1 << 16,    /* times, records, entities and changes use these forms */
	SHOW_SHORT_IDS = 1 << 17 /* the directory IDs of a partition are abbreviated */
};

/* A text for one expression, as in printf("%s", form_size(bytes).at). */
struct form_text {
	char at[48];
};

/* Returns "1d6h" or "500ms". It is exact; names_put_span() rounds. */
struct form_text form_duration(int64_t milliseconds);

/* Returns "1 file" or "2 files", for a noun with a regular plural. For others, see names_put_count(). */
struct form_text form_count(int64_t count, const char *noun);

/* Returns "512 bytes" or "70.6 MiB". */
struct form_text form_size(int64_t bytes);

/* Returns "2026-12-09T23:59:59" with SHOW_FORMS, and otherwise adds milliseconds and zone. */
struct form_text form_time(int64_t milliseconds, unsigned flags);

/*
 * Appends " (7d)" or " (1 GiB)" if the text from "start" on is a number, and the name of its config
 * or quota tells the unit.
 */
void form_add_unit(struct kmeta_buffer *out, size_t start, struct kmeta_bytes name);

/* With SHOW_FORMS, does the same if the text is the value of a config or quota. */
void form_add_unit_of(struct kmeta_buffer *out, size_t start, const struct kmeta_fields *fields,
                      const struct kmeta_field *field, unsigned flags);

#endif
