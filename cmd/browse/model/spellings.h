/* SPDX-License-Identifier: Apache-2.0 */
/* spellings.h: what a word names besides its text: a record type, a topic by its ID, or orders-3. */
#ifndef BROWSE_MODEL_SPELLINGS_H
#define BROWSE_MODEL_SPELLINGS_H

#include "core/print/terms.h"
#include "index.h"

/* Sets "named" of the terms. "kind" is as for terms_split(). False: out of memory. */
bool spellings_resolve(struct terms *terms, enum kmeta_entity_kind kind, struct index *index);

/* Returns a path or a topic as kmeta prints it, which the caller frees. NULL: out of memory. */
char *spellings_path(const char *path, struct index *index);

/* Returns an expression for a word and what it names, which the caller frees. NULL: it names nothing more. */
char *spellings_expression(const char *word, struct index *index);

#endif
