/* SPDX-License-Identifier: Apache-2.0 */
/* older.c: fits a state to an older release. The versions of records follow from the level. */
#include <stdlib.h>
#include <strings.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/record/decode.h"
#include "core/record/encode.h"
#include "core/record/kind.h"
#include "core/record/releases.h"
#include "repair/rewrite/entities.h"
#include "repair/rewrite/rewriter.h"

/* 3.3-IV3. Servers that know only lower levels have other layouts of records. */
enum { LOWEST_LEVEL = 7 };

/* 4.4-IV1 */
enum { NETWORKS_IN_ACLS = 32 };

/* The versions of records that brought these fields. */
enum { BROKER_WITH_DIRECTORIES = 3, BROKER_WITH_CORDONS = 4, PARTITION_WITH_ELR = 2 };

struct lowering {
	struct rewriter r;
	int64_t level;
	int release;
	bool has_elr;
	struct kmeta_buffer scratch;
};

/* ---- levels ---- */

int64_t kmeta_metadata_version_find(const char *text)
{
	const int release = release_find(text);
	const char *name;
	char *end;
	const long number = strtol(text, &end, 10);
	int64_t found = 0;

	for (int64_t level = LOWEST_LEVEL; (name = kmeta_metadata_version_name(level)); level++)
		if (!strcasecmp(text, name) || (!*end && number == level) ||
		    (release >= 0 && releases_of_level(level).stable & RELEASE_ONLY(release)))
			found = level;
	return found;
}

bool kmeta_metadata_version_is_stable(int64_t level)
{
	return releases_of_level(level).stable != 0;
}

/* The first release in which a level is stable. */
static int release_of_level(int64_t level)
{
	const struct release_support support = releases_of_level(level);

	return releases_range(support.stable ? support.stable : support.unstable).first;
}

static bool level_has(const struct lowering *l, int32_t type, int32_t version)
{
	return l->level >= record_level(type, version);
}

/* ---- features ---- */

static bool runs_feature(const struct lowering *l, struct kmeta_bytes name, int64_t level)
{
	return releases_of_feature(name, level).stable & RELEASE_ONLY(l->release);
}

static bool set_feature_level(struct lowering *l, int64_t level)
{
	const struct kmeta_entity *entity = &l->r.entity;
	struct kmeta_field both[] = { entity->fields->at[0], entity->fields->at[1] };
	const struct kmeta_fields fields = { .at = both, .count = 2 };

	both[1].value.integer = level;
	l->scratch.size = 0;
	encode_fields(&l->scratch, entity->fields->schema, &fields);
	return !l->scratch.failed && image_put_item(l->r.image, KMETA_FEATURE, entity->key,
	                                            kmeta_buffer_bytes(&l->scratch));
}

static bool lower_feature(struct rewriter *r)
{
	struct lowering *l = (struct lowering *)r;
	const struct kmeta_bytes name = rewriter_bytes(r, "name");
	const int64_t before = rewriter_integer(r, "featureLevel");
	const bool is_elr = bytes_are(name, ELR_FEATURE);
	const bool is_possible =
		!is_elr || level_has(l, KMETA_PARTITION_RECORD, PARTITION_WITH_ELR);
	int64_t level = 0;

	if (bytes_are(name, "metadata.version"))
		return set_feature_level(l, l->level);
	while (is_possible && level < before && runs_feature(l, name, level + 1))
		level++;
	l->has_elr |= is_elr && level;
	if (level == before)
		return true;
	if (level) {
		rewriter_tell(r, KMETA_REWRITE_LOWERED);
		return set_feature_level(l, level);
	}
	rewriter_drop(r, is_possible && releases_of_feature(name, before).unstable &
	                                         RELEASE_ONLY(l->release)
	                         ? KMETA_REWRITE_UNSTABLE
	                         : KMETA_REWRITE_UNKNOWN);
	return true;
}

/* ---- other entities ---- */

static bool lower_broker(struct rewriter *r)
{
	const struct lowering *l = (struct lowering *)r;

	if (rewriter_bytes(r, "logDirs").size > IMAGE_ID &&
	    !level_has(l, KMETA_REGISTER_BROKER_RECORD, BROKER_WITH_DIRECTORIES))
		rewriter_tell(r, KMETA_REWRITE_DIRECTORIES);
	if (rewriter_bytes(r, "cordonedLogDirs").size &&
	    !level_has(l, KMETA_REGISTER_BROKER_RECORD, BROKER_WITH_CORDONS))
		rewriter_tell(r, KMETA_REWRITE_UNCORDONED);
	return true;
}

static bool lower_controller(struct rewriter *r)
{
	if (!level_has((struct lowering *)r, KMETA_REGISTER_CONTROLLER_RECORD, 0))
		rewriter_drop(r, KMETA_REWRITE_UNKNOWN);
	return true;
}

/* A setting that no release knows may belong to a plugin, so it stays. */
static bool lower_config(struct rewriter *r)
{
	const int release = ((struct lowering *)r)->release;
	const int64_t type = rewriter_integer(r, "resourceType");
	const release_set known = releases_of_setting(type, rewriter_bytes(r, "name"));

	if ((known && !(known & RELEASES_UNTIL(release))) ||
	    (type == RESOURCE_GROUP && release < KAFKA_4_0) ||
	    (type == RESOURCE_CLIENT_METRICS && release < KAFKA_3_7))
		rewriter_drop(r, KMETA_REWRITE_UNKNOWN);
	return true;
}

bool older_misreads(const struct kmeta_entity *entity, int64_t level)
{
	const struct kmeta_bytes host = fields_bytes(entity->fields, "host");

	return entity->kind == KMETA_ACL && level > 0 && level < NETWORKS_IN_ACLS && host.size &&
	       memchr(host.data, '/', host.size);
}

bool older_lacks_operation(const struct kmeta_entity *entity, int64_t level)
{
	return entity->kind == KMETA_ACL && releases_of_level(level).unstable &&
	       release_of_level(level) < KAFKA_4_1 &&
	       fields_integer(entity->fields, "operation", 0) == ACL_TWO_PHASE_COMMIT;
}

static bool lower_acl(struct rewriter *r)
{
	if (older_lacks_operation(&r->entity, ((struct lowering *)r)->level))
		rewriter_drop(r, KMETA_REWRITE_UNKNOWN);
	return true;
}

/* Without the ELR, Kafka elects only from the ISR, and never lets that become empty. */
static bool lower_partition(struct rewriter *r)
{
	struct lowering *l = (struct lowering *)r;
	struct partition *partition = rewriter_partition(r);
	struct partition_state state;
	struct kmeta_bytes isr;

	if (!partition_has_elr(partition))
		return true;
	partition_unpack(&state, partition, NULL);
	isr = state.arrays[PARTITION_ISR];
	if (!isr.size && state.arrays[PARTITION_ELR].size) {
		rewriter_tell(r, KMETA_REWRITE_ELIGIBLE);
		isr = state.arrays[PARTITION_ELR];
	} else if (!isr.size) {
		rewriter_tell(r, KMETA_REWRITE_UNCLEAN);
		isr = (struct kmeta_bytes){ state.arrays[PARTITION_LAST_KNOWN_ELR].data,
			                    sizeof(int32_t) };
	}
	buffer_set(&l->scratch, isr);
	state.given = 1u << PARTITION_ISR | 1u << PARTITION_ELR | 1u << PARTITION_LAST_KNOWN_ELR;
	state.arrays[PARTITION_ISR] = kmeta_buffer_bytes(&l->scratch);
	state.arrays[PARTITION_ELR].size = state.arrays[PARTITION_LAST_KNOWN_ELR].size = 0;
	state.partition_epoch = epoch_after(state.partition_epoch);
	return !l->scratch.failed && image_change_partition(r->image, partition, &state);
}

/* ---- the state ---- */

static enum kmeta_status check_lowering(int64_t from, int64_t to, struct kmeta_finding *why)
{
	if (to < LOWEST_LEVEL || !releases_of_level(to).unstable)
		return finding_set(why, KMETA_BAD_ARGUMENT, "cannot write metadata.version %lld",
		                   (long long)to);
	if (!releases_of_level(from).unstable)
		return finding_set(
			why, KMETA_BAD_ARGUMENT,
			"the input has metadata.version %lld, which this version of kmeta does "
			"not support",
			(long long)from);
	if (to > from)
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "metadata.version %s is higher than the current %s: use "
		                   "kafka-features.sh upgrade instead",
		                   kmeta_metadata_version_name(to),
		                   from ? kmeta_metadata_version_name(from) : "(unset)");
	return KMETA_OK;
}

enum kmeta_status kmeta_image_lower(struct kmeta_image *image, int64_t level, kmeta_rewritten *seen,
                                    void *context, struct kmeta_finding *why)
{
	struct lowering l = { .r = { .image = image, .seen = seen, .context = context },
		              .level = level,
		              .release = release_of_level(level) };
	bool room;

	if (check_lowering(image->moment.level, level, why) != KMETA_OK)
		return KMETA_FAILED;
	room = rewriter_each(&l.r, KMETA_FEATURE, lower_feature) &&
	       rewriter_each(&l.r, KMETA_BROKER, lower_broker) &&
	       rewriter_each(&l.r, KMETA_CONTROLLER, lower_controller) &&
	       rewriter_each(&l.r, KMETA_CONFIG, lower_config) &&
	       rewriter_each(&l.r, KMETA_ACL, lower_acl) &&
	       (l.has_elr || rewriter_each(&l.r, KMETA_PARTITION, lower_partition));
	image->moment.level = level;
	if (!runs_feature(&l, bytes_of("kraft.version"), 1))
		image->quorum.kraft_version = 0;
	kmeta_buffer_release(&l.scratch);
	return room ? KMETA_OK : finding_memory(why);
}
