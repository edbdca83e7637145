/* SPDX-License-Identifier: Apache-2.0 */
/* short_types.h: short names of record types, for narrow columns. */
#ifndef KMETA_RECORD_SHORT_TYPES_H
#define KMETA_RECORD_SHORT_TYPES_H

#include "kmeta/base.h"

/* Names lack _RECORD, and case is ignored. NULL: there is no other form. */
const char *type_short_name(struct kmeta_bytes whole);
const char *type_whole_name(struct kmeta_bytes shorter);

#endif
