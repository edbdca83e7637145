/* SPDX-License-Identifier: Apache-2.0 */
/* type_notes.h: names the record types that a filter omits, although its words seem to mean them. */
#ifndef KMETA_SELECT_TYPE_NOTES_H
#define KMETA_SELECT_TYPE_NOTES_H

#include "kmeta/select.h"

/* Returns the selected metadata types, as bits, that Kafka has replaced with a type that is not selected. */
uint64_t type_notes_replaced(const struct kmeta_filter *filter);

/* Appends a line for the successors of "replaced" types. */
void type_notes_put(struct kmeta_buffer *out, uint64_t replaced);

#endif
