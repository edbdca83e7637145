/* SPDX-License-Identifier: Apache-2.0 */
/*
 * value_rules.h: finds values that Kafka's controller never writes, although its image would accept
 * them.
 */
#ifndef KMETA_CHECK_VALUE_RULES_H
#define KMETA_CHECK_VALUE_RULES_H

#include "kmeta/record.h"

/* Called for each field with such a value. "wanted" says what it should be. */
typedef void value_odd(void *context, const struct kmeta_field *field, const char *wanted);

void value_rules_check(const struct kmeta_record *record, const struct kmeta_fields *fields,
                       value_odd *odd, void *context);

#endif
