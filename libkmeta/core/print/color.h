/* SPDX-License-Identifier: Apache-2.0 */
/* color.h: chooses the colours of a line of text. */
#ifndef KMETA_PRINT_COLOR_H
#define KMETA_PRINT_COLOR_H

#include "core/base/buffer.h"
#include "kmeta/print.h"

enum color { COLOR_PLAIN, COLOR_DIM, COLOR_BOLD, COLOR_YELLOW, COLOR_RED, COLOR_GREEN };

/* Appends the code of a colour if the flags ask for colours. COLOR_PLAIN ends the last one. */
void color_put(struct kmeta_buffer *out, unsigned flags, enum color color);

/* The colour for the name of a type. */
enum color color_of_type(bool control, int type);

/* The colour for a field outside of structs: red for an error, yellow for a warning. */
enum color color_of_field(const struct kmeta_fields *fields, const struct kmeta_field *field);

#endif
