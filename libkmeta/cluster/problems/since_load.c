/* SPDX-License-Identifier: Apache-2.0 */
/* since_load.c: gives a load the watcher that the option "since" asks for. */
#include "cluster/problems/since_load.h"

#include "cluster/problems/since.h"
#include "cluster/state/load.h"
#include "core/base/file_names.h"
#include "core/base/path.h"
#include "core/log/logdir.h"
#include "core/log/spool.h"

/* A folder of copied segments, even with the bootstrap snapshot, does not show whether the node has others. */
static bool is_folder_of_node(const struct logdir *dir)
{
	return newest_snapshot_end(dir) || logdir_is_of_metadata(dir->path, ".") ||
	       bytes_are(path_last_component(dir->path), METADATA_DIRECTORY);
}

bool state_is_as_node_loads(const struct kmeta_image *image, const char *path)
{
	const int64_t base = image->past.has_base ? image->past.base.end_offset : 0;
	struct kmeta_finding ignored; /* then it is no directory */
	struct logdir dir;
	bool is;

	if (!path_is_directory(path) || spool_text_facts(path).files ||
	    logdir_open(&dir, path, false, &ignored) != KMETA_OK)
		return false;
	is = is_folder_of_node(&dir);
	FOR_EACH_IN (const struct logdir_file, snapshot, &dir.checkpoints)
		is &= snapshot->offset <= base || snapshot->offset > image->moment.end_offset;
	logdir_release(&dir);
	return is;
}

/*
 * kmeta-fetch begins a stream with the newest snapshot. The one at offset 0 is from formatting, and
 * says nothing of later ones. A text may have any of them, or none.
 */
static bool shows_next_start(const struct kmeta_image *image, const char *path)
{
	return path_is_directory(path) ? state_is_as_node_loads(image, path)
	                               : image->past.has_base && image->past.base.end_offset &&
	                                         !spool_text_facts(path).files;
}

enum kmeta_status since_load(struct kmeta_image **image, const char *path,
                             const struct splice *splice, struct kmeta_point point,
                             const struct kmeta_load_options *options, struct kmeta_finding *why)
{
	const struct load_extras extras = { .splice = splice,
		                            .watch = since_watch,
		                            .hand_over = since_move,
		                            .is_for_repair = splice != NULL };

	return load_image(image, path, point, options, extras, why);
}

enum kmeta_status state_load(struct kmeta_image **image, const char *path, struct kmeta_point point,
                             const struct kmeta_load_options *options, struct kmeta_finding *why)
{
	const enum kmeta_status status = since_load(image, path, nullptr, point, options, why);
	struct kmeta_image *state = status == KMETA_OK ? *image : nullptr;

	/* What a start gets wrong depends on the snapshot with which the node begins. */
	if (state && (state->old_settings || state->changed_users) &&
	    !shows_next_start(state, path)) {
		image_discard(&state->old_settings);
		image_discard(&state->changed_users);
	}
	return status;
}
