/* SPDX-License-Identifier: Apache-2.0 */
/* defined.h: holds the definitions that kmeta_schemas_load() has read. */
#ifndef KMETA_RECORD_DEFINED_H
#define KMETA_RECORD_DEFINED_H

#include "core/record/definition.h"

/* NULL: none was loaded for this type of metadata record. */
const struct definition *defined_type(int32_t type);

bool defined_any(void);

#endif
