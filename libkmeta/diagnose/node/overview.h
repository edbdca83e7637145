/* SPDX-License-Identifier: Apache-2.0 */
/* overview.h: what the parts of disk_read() share. */
#ifndef KMETA_NODE_OVERVIEW_H
#define KMETA_NODE_OVERVIEW_H

#include "core/base/finding.h"
#include "diagnose/node/disk.h"

struct overview {
	struct disk *disk;
	struct kmeta_info *info;
	char *bootstrap; /* bootstrap.checkpoint; NULL: there is none */
	struct kmeta_info_options options;
	const struct info_known *known; /* may be NULL */
	struct kmeta_seam seam;         /* for a single file, which may begin with a checkpoint */
	int64_t sound_end;              /* of the part without damage; -1: there is none */
	struct kmeta_finding *why;
};

/* ---- overview_extent.c: the offsets and epochs of the log, and its first damage ---- */

enum kmeta_status overview_measure_log(struct overview *r, const char *path);

/* Takes them from "known" instead. */
enum kmeta_status overview_take_extent(struct overview *r);
enum kmeta_status overview_begin_at_snapshot(struct overview *r, const struct logdir_file *newest);

/* ---- overview_later.c ---- */

/* Applies a directory's intact records about voters and controllers, from an offset on. */
enum kmeta_status overview_replay_later(struct overview *r, int64_t from,
                                        struct kmeta_image *image);

/* ---- overview_state.c ---- */

/* "ids" are int32_t. False: out of memory. */
bool overview_take_ids(struct kmeta_info_voters *voters, const struct kmeta_buffer *ids);
enum kmeta_status overview_take_state(struct overview *r, struct kmeta_image *image);
enum kmeta_status overview_read_state(struct overview *r, const char *path);

/* ---- overview_files.c ---- */

/* Notes the unexpected files of a metadata directory or a log directory. */
void overview_list_others(struct kmeta_info *info, const char *directory, bool metadata);

#endif
