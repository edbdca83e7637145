/* SPDX-License-Identifier: Apache-2.0 */
/* own_keys.h: the user's own keys for actions, from a file. */
#ifndef BROWSE_TERM_OWN_KEYS_H
#define BROWSE_TERM_OWN_KEYS_H

#include <kmeta.h>

enum { OWN_KEYS = 128, OWN_NAME = 32 };

struct own_keys {
	struct own_key {
		int key;
		char name[OWN_NAME]; /* of the action */
	} at[OWN_KEYS];
	size_t count;
};

/*
 * Reads a file of lines "KEY ACTION", KEY as in --command; # begins a comment. "is_action" tells
 * whether an action exists. FAILED: "why" names the wrong line, and the keys before it are kept.
 */
enum kmeta_status own_keys_read(struct own_keys *keys, const char *path,
                                bool (*is_action)(const char *name), struct kmeta_finding *why);

/* Returns the name of the user's action for a key, or NULL. */
const char *own_keys_find(const struct own_keys *keys, int key);

#endif
