/* SPDX-License-Identifier: Apache-2.0 */
/* config_text.h: the settings of a server by name, from a server.properties or from variables. */
#ifndef KMETA_NODE_CONFIG_TEXT_H
#define KMETA_NODE_CONFIG_TEXT_H

#include "cluster/state/server_files.h"

/* Longer lists are not checked, since their items are compared in pairs. */
enum { CONFIG_ITEMS = 64 };

enum config_form config_form_of(struct kmeta_bytes text);

/* Release it in any case. False: out of memory. */
KMETA_CHECKED bool config_text_take(struct config_text *text, struct kmeta_bytes from);

/* True if the value matters for the start, but is a template or too long to be checked. */
bool config_is_unchecked(const struct config_entry *entry);

void config_text_release(struct config_text *text);

#endif
