/* SPDX-License-Identifier: Apache-2.0 */
/* jaas.h: parses the options of a login module in sasl.jaas.config. */
#ifndef KMETA_NET_JAAS_H
#define KMETA_NET_JAAS_H

#include <stdbool.h>

/* The text `MODULE required name="value" ... ;`, which is decoded in place. */
struct jaas {
	char *at;
};

/* Skips module and flag. False: there are none. */
bool jaas_begin(struct jaas *j, char *text);

/* Reads the next option, NUL-terminated. False: there are no more. */
bool jaas_next(struct jaas *j, char **name, char **value);

#endif
