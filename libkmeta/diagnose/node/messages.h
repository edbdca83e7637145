/* SPDX-License-Identifier: Apache-2.0 */
/* messages.h: what the messages of one server say. output.c splits the text into them. */
#ifndef KMETA_NODE_MESSAGES_H
#define KMETA_NODE_MESSAGES_H

#include "core/base/buffer.h"
#include "diagnose/node/output.h"

/* Ends the current message, and begins another. */
void messages_begin(struct server_outputs *all, struct server_output *o, enum message_level level);

/* Adds a line to the current message. */
void messages_add(struct server_outputs *all, struct server_output *o, struct kmeta_bytes line);

/* Ends the last message, and sets the result. */
void messages_end(struct server_outputs *all, struct server_output *o);

void messages_release(struct server_output *o);

#endif
