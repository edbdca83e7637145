/* SPDX-License-Identifier: Apache-2.0 */
/* field_names.h: checks the name of a record's field that a user has typed. */
#ifndef KMETA_SELECT_FIELD_NAMES_H
#define KMETA_SELECT_FIELD_NAMES_H

#include "core/base/near.h"
#include "core/record/kind.h"

/*
 * True if a record about this kind of entity has such a field; with KMETA_ENTITY_KINDS, any record.
 * Otherwise adds their fields to the suggestions.
 */
bool field_name_is_known(const char *name, enum kmeta_entity_kind kind, struct near *near);

#endif
