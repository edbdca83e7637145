/* SPDX-License-Identifier: Apache-2.0 */
/* texts.h: turns an operand that is a dump in text into files, and says in which ways it is less than they were. */
#ifndef COMMON_TEXTS_H
#define COMMON_TEXTS_H

#include "../command.h"

/* Converts the text into an empty directory. FAILED also if the command would write what is not proven. */
KMETA_CHECKED enum kmeta_status texts_convert(struct common *c, const char *name,
                                              const char *directory, struct text_facts *facts,
                                              struct kmeta_finding *why);

/* Ends the process if an input is a text that hides secrets, lacks records or was changed. "what" would be made of it. */
void texts_refuse_hidden(const struct common *c, const char *what);

#endif
