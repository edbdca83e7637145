/* SPDX-License-Identifier: Apache-2.0 */
/* address.h: splits addresses, and resolves their points in a log. */
#ifndef KMETA_SELECT_ADDRESS_H
#define KMETA_SELECT_ADDRESS_H

#include "core/log/extent.h"
#include "kmeta/select.h"

/*
 * Returns the length of the path in PATH[@POINT]. The path may be an archive, or lie above its log. If
 * the text after the @ is no point, it belongs to the path.
 */
size_t address_path_size(const char *address, int64_t now);

/* For an address without a point. FAILED: it has an @, and is no file either. */
KMETA_CHECKED enum kmeta_status address_check_path(const char *address, struct kmeta_finding *why);

/* Gets the clock for times that count from the end of a log. FAILED: a pipe, or it cannot be read. */
KMETA_CHECKED enum kmeta_status address_clock(struct extent *extent, int64_t now,
                                              struct kmeta_clock *clock, struct kmeta_finding *why);

/* True for snapshot and snapshot-N, and not for NULL. Their state is known, even if the log ends before it. */
bool address_names_snapshot(const char *point);

/*
 * Resolves the text of a POINT in a log. A day, minute or second means its first millisecond, or its
 * last one with "last". FAILED: the text is no point, the log has no such snapshot, or its end is needed and unknown.
 */
KMETA_CHECKED enum kmeta_status address_point(struct extent *extent, const char *text, int64_t now,
                                              bool last, struct kmeta_point *point,
                                              struct kmeta_finding *why);

#endif
