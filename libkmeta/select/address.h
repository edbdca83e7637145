/* SPDX-License-Identifier: Apache-2.0 */
/* address.h: the parts of parsing an address that do not look into its log. */
#ifndef KMETA_SELECT_ADDRESS_H
#define KMETA_SELECT_ADDRESS_H

#include "kmeta/select.h"

/*
 * Returns the length of the path in PATH[@POINT]. The path may be an archive, or lie above its log. If
 * the text after the @ is no point, it belongs to the path.
 */
size_t address_path_size(const char *address, int64_t now);

/* True for @snapshot and @snapshot-N. Their state is known, even if the log ends before it. */
bool address_names_snapshot(const char *point);

/*
 * Resolves the text of a POINT in a log. A day, minute or second means its first millisecond, or its
 * last one with "last". FAILED: the text is no point, or the log has no such snapshot.
 */
KMETA_CHECKED enum kmeta_status address_point(const char *path, const char *text, int64_t now,
                                              bool last, struct kmeta_point *point,
                                              struct kmeta_finding *why);

#endif
