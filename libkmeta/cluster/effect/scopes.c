/* SPDX-License-Identifier: Apache-2.0 */
/* scopes.c: lists the brokers of a state, with the files and releases that each may have. */
#include "cluster/effect/effect.h"
#include "cluster/state/walk.h"
#include "core/base/levels.h"
#include "core/record/decode.h"

static release_set releases_of_state(const struct kmeta_image *image)
{
	const struct release_support support = releases_of_level(image->moment.level);

	if (!support.unstable)
		return RELEASE_ONLY(KAFKA_NEWEST);
	return support.stable ? support.stable : support.unstable;
}

/* A broker that migrates from ZooKeeper registers only the current level. */
static release_set releases_of_broker(const struct kmeta_image *image,
                                      const struct kmeta_fields *broker)
{
	const struct support support = image_support(broker, bytes_of(METADATA_VERSION));
	const release_set own =
		releases_of_registration(support.highest) & releases_of_state(image);

	return own && !image->is_partial && !fields_integer(broker, "isMigratingZkBroker", 0)
	               ? own
	               : releases_of_state(image);
}

static bool add_releases(struct scopes *all, struct setting_scope scope, release_set releases)
{
	if (!ARRAY_RESERVE(all->at, all->capacity, all->count + KAFKA_RELEASES))
		return false;
	for (scope.release = 0; scope.release < KAFKA_RELEASES; scope.release++)
		if (releases & RELEASE_ONLY(scope.release))
			all->at[all->count++] = scope;
	return true;
}

static bool add_scopes(struct scopes *all, struct setting_scope scope, release_set releases,
                       bool is_alone)
{
	const struct configs *files = scope.image->files;

	all->releases |= releases;
	scope.file = is_alone ? configs_of_node(files, scope.broker)
	                      : configs_next_for(files, scope.broker, NULL);
	do {
		if (!add_releases(all, scope, releases))
			return false;
	} while (scope.file && (scope.file = configs_next_for(files, scope.broker, scope.file)));
	return true;
}

bool scopes_list(struct scopes *scopes, const struct kmeta_image *image, int32_t only)
{
	struct setting_scope scope = { .image = image };
	struct kmeta_finding ignored; /* out of memory */
	enum kmeta_status status;

	*scopes = (struct scopes){ 0 };
	FOR_EACH_ENTITY (broker, image, KMETA_BROKER, &status, &ignored) {
		scope.broker = (int32_t)fields_integer(broker.fields, "brokerId", -1);
		if ((only < 0 || scope.broker == only) &&
		    !add_scopes(scopes, scope, releases_of_broker(image, broker.fields), only >= 0))
			status = KMETA_FAILED;
	}
	scope.broker = only;
	return status == KMETA_OK &&
	       (scopes->count || add_scopes(scopes, scope, releases_of_state(image), only >= 0));
}

bool scopes_of_controllers(struct scopes *scopes, const struct kmeta_image *image,
                           release_set releases)
{
	const struct configs *files = image->files;
	bool are_apart = false, room = true;

	for (size_t i = 0; files && i < files->count; i++)
		are_apart |= files->at[i].lacks_broker || !files->at[i].has_controller;
	for (size_t i = 0; room && are_apart && i < files->count; i++)
		if (files->at[i].has_controller)
			room = add_releases(scopes, scope_of_file(image, &files->at[i]), releases);
	return room;
}
