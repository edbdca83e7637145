/* SPDX-License-Identifier: Apache-2.0 */
/* messages.h: what the messages of one server say. output.c splits the text into them. */
#ifndef KMETA_NODE_MESSAGES_H
#define KMETA_NODE_MESSAGES_H

#include "diagnose/node/output.h"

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

/* Ends the current message, and begins another. */
void messages_begin(struct server_outputs *all, struct server_output *o, enum message_level level);

/* Adds a line to the current message. */
void messages_add(struct server_outputs *all, struct server_output *o, struct kmeta_bytes line);

/* Ends the last message, and sets the result. */
void messages_end(struct server_outputs *all, struct server_output *o);

void messages_release(struct server_output *o);

#endif
