/* SPDX-License-Identifier: Apache-2.0 */
/* named_files.h: makes one log of the operands that are files of one directory, in any order. */
#ifndef COMMON_NAMED_FILES_H
#define COMMON_NAMED_FILES_H

#include "archives.h"

/* Puts each such directory in the place of its files among the operands, and sets "named". */
void named_files_join(struct common *c, struct archives *archives);

#endif
