/* SPDX-License-Identifier: Apache-2.0 */
/* topics.c: brings back the topics that only the disks know. */
#include <stdio.h>

#include "cluster/state/settings.h"
#include "cluster/state/side_text.h"
#include "core/base/typed.h"
#include "core/print/scalar.h"
#include "core/record/settings.h"
#include "repair/recovery/recovery.h"
#include "repair/rewrite/entities.h"

/* ---- settings ---- */

enum { MOST_SETTINGS = 5 };

/* Kafka's own topics get what their coordinators set. No other one may lose a record at its start. */
static const struct topic_kind {
	const char *name; /* NULL: any other topic */
	const char *settings[MOST_SETTINGS][2];
	/* Settings of the servers; may be NULL. The number of partitions must equal the first. */
	const char *partitions, *min_isr;
} topic_kinds[] = {
	{ "__consumer_offsets",
	  { { "cleanup.policy", "compact" },
	    { "compression.type", "producer" },
	    { "segment.bytes", "104857600" } },
	  "offsets.topic.num.partitions",
	  NULL },
	{ "__transaction_state",
	  { { "cleanup.policy", "compact" },
	    { "compression.type", "uncompressed" },
	    { "segment.bytes", "104857600" },
	    { "unclean.leader.election.enable", "false" } },
	  "transaction.state.log.num.partitions",
	  "transaction.state.log.min.isr" },
	{ "__share_group_state",
	  { { "cleanup.policy", "delete" },
	    { "compression.type", "producer" },
	    { "segment.bytes", "104857600" },
	    { "retention.ms", "-1" } },
	  "share.coordinator.state.topic.num.partitions",
	  "share.coordinator.state.topic.min.isr" },
	{ REMOTE_METADATA_TOPIC,
	  { { "cleanup.policy", "delete" },
	    { "retention.ms", "-1" },
	    { "retention.bytes", "-1" },
	    { TIERED_SETTING, "false" } },
	  "rlmm.config.remote.log.metadata.topic.num.partitions",
	  "rlmm.config.remote.log.metadata.topic.min.isr" },
	{ NULL,
	  { { "cleanup.policy", "delete" }, { "retention.ms", "-1" }, { "retention.bytes", "-1" } },
	  NULL,
	  NULL },
};

static const struct topic_kind *kind_of_topic(struct kmeta_bytes name)
{
	const struct topic_kind *kind = topic_kinds;

	while (kind->name && !bytes_are(name, kind->name))
		kind++;
	return kind;
}

bool recovery_is_kafkas_own(struct kmeta_bytes topic)
{
	return kind_of_topic(topic)->name;
}

bool recovery_weakens_own_topic(const struct kmeta_image *state, struct kmeta_bytes topic)
{
	const struct topic_kind *kind = kind_of_topic(topic);
	const struct kmeta_bytes size_limit =
		image_setting(state, RESOURCE_TOPIC, topic, "retention.bytes");

	for (size_t i = 0; i < MOST_SETTINGS && kind->settings[i][0]; i++)
		if (alter_may_delete(
			    bytes_of(kind->settings[i][0]), bytes_of(kind->settings[i][1]),
			    image_setting(state, RESOURCE_TOPIC, topic, kind->settings[i][0])))
			return true;
	return size_limit.data && !bytes_are(size_limit, "-1") &&
	       !topic_is_compacted(state, nullptr, topic);
}

/* More than the topic has replicas would refuse every write. False: out of memory. */
static bool restore_min_isr(struct recovery *s, const struct topic *topic)
{
	enum { USUAL = 2 };
	const char *setting = kind_of_topic(topic_name(topic))->min_isr;
	const size_t replicas = topic_replication_factor(topic);
	size_t wanted = setting ? (size_t)recovery_configured_number(s, setting) : 0;
	char text[24];

	wanted = wanted ? wanted : USUAL;
	snprintf(text, sizeof(text), "%zu", replicas && replicas < wanted ? replicas : wanted);
	return !setting ||
	       entities_set_topic_config(s->state, topic_name(topic), MIN_ISR_SETTING, text, false);
}

/* The settings of a topic whose own record was lost may have survived. False: out of memory. */
static bool restore_topic(struct kmeta_image *image, const struct replica *replica)
{
	const struct kmeta_bytes name = replica->topic;
	const struct topic_kind *kind = kind_of_topic(name);
	struct topic *namesake = image_topic_named(image, name);
	const bool replaces = namesake;

	if (namesake)
		image_drop_topic(image, namesake);
	if (!image_add_topic(image, replica->topic_id, name))
		return false;
	for (size_t i = 0; i < MOST_SETTINGS && kind->settings[i][0]; i++)
		if (!entities_set_topic_config(image, name, kind->settings[i][0],
		                               kind->settings[i][1], replaces))
			return false;
	return true;
}

/* ---- topics ---- */

bool recovery_next_topic(struct kmeta_bytes *list, struct kmeta_bytes *name, int32_t *partitions)
{
	const uint8_t *colon;
	int64_t number = 0;

	if (!typed_item(list, name))
		return false;
	colon = memchr(name->data, ':', name->size);
	if (colon) {
		const size_t size = (size_t)(colon - name->data);

		if (!config_long((struct kmeta_bytes){ colon + 1, name->size - size - 1 }, 1,
		                 MOST_PARTITIONS, &number))
			number = -1;
		name->size = size;
	}
	*partitions = (int32_t)number;
	return true;
}

bool recovery_are_topics(const char *text)
{
	struct kmeta_bytes list = bytes_of(text), name;
	int32_t partitions;
	size_t count = 0;

	for (; recovery_next_topic(&list, &name, &partitions); count++)
		if (!name.size || partitions < 0)
			return false;
	return count > 0;
}

/* True for a folder that has lost its name to another topic, although no log shows its removal. */
static bool is_hidden(const struct replica *replica)
{
	return replica->fate == TOPIC_LOST || (replica->fate != TOPIC_DELETED &&
	                                       replica->folder->parts.suffix == KMETA_STRAY_NONE);
}

bool recovery_leaves_out(const struct recovery *s, const struct replica *replica)
{
	return s->trust != STATE_EXACT && !replica->is_wanted && !replica->is_copy &&
	       !replica->is_displaced && replica->folder->has_id && !replica->folder->error &&
	       replica->folder->parts.suffix == KMETA_STRAY_NONE && replica->folder->tail.offset;
}

/* FAILED: two topics have had the name of the folders from "first" to "end". */
static enum kmeta_status check_decided(const struct recovery *s, size_t first, size_t end,
                                       struct kmeta_finding *why)
{
	const struct replica *other = NULL, *chosen = NULL;
	const struct topic *known = image_topic_named(s->state, s->replicas.at[first].topic);
	char ids[2][UUID_TEXT + 1];

	for (const struct replica *at = s->replicas.at + first; at < s->replicas.at + end; at++)
		if (at->is_undecided)
			*(at->is_wanted ? &chosen : &other) = at;
	if (s->asked->force || (!other && !chosen))
		return KMETA_OK;
	*uuid_print(ids[0], chosen ? chosen->topic_id : known ? known->id : other->topic_id) = '\0';
	*uuid_print(ids[1], other ? other->topic_id : known ? known->id : chosen->topic_id) = '\0';
	return finding_set(
		why, KMETA_BAD_ARGUMENT,
		"cannot determine the current topic ID of %.*s. Add the other nodes' log "
		"directories, or select an ID with --topics=%s or --topics=%s. Run kmeta info "
		"--partitions to see each directory's topic ID",
		(int)s->replicas.at[first].topic.size,
		(const char *)s->replicas.at[first].topic.data, ids[0], ids[1]);
}

/* Returns the first folder that is used. "*left" is set for one with records whose topic is not. */
static const struct replica *look_at_name(const struct replicas *all, size_t first, size_t end,
                                          const struct replica **left)
{
	const struct replica *used = NULL;

	*left = NULL;
	for (const struct replica *at = all->at + first; at < all->at + end; at++) {
		used = !used && at->is_used ? at : used;
		if (!at->is_wanted && !at->is_copy && folder_has_records(at->folder) &&
		    (!*left || !is_hidden(*left)))
			*left = at;
	}
	return used;
}

static enum kmeta_status check_named_topics(const struct recovery *s, struct kmeta_finding *why)
{
	struct kmeta_bytes list = bytes_of(s->asked->topics ? s->asked->topics : ""), name;
	int32_t partitions;
	uint8_t id[IMAGE_ID];

	while (recovery_next_topic(&list, &name, &partitions))
		if (!image_topic_named(s->state, name) &&
		    !(uuid_parse_typed((const char *)name.data, name.size, id) &&
		      image_topic(s->state, id)))
			return finding_set(
				why, KMETA_BAD_ARGUMENT,
				"--topics: topic '%.*s' not found in the metadata or on disk",
				(int)name.size, (const char *)name.data);
	return KMETA_OK;
}

static void say_doubtful_names(struct recovery *s)
{
	struct name_list cut = { 0 }, copies = { 0 };

	for (const struct replica *at = s->replicas.at; at < s->replicas.at + s->replicas.count;
	     at++)
		if (at->is_name_cut && at->fate != TOPIC_DELETED && folder_has_records(at->folder))
			name_list_add(s, &cut, bytes_of(at->folder->name), -1);
		else if (at->is_copy)
			name_list_add(s, &copies, bytes_of(at->folder->name), -1);
	name_list_say_risk(
		s,
		AT_RISK "these topics cannot be told apart, because Kafka has shortened their "
			"directory names: ",
		&cut,
		". Rename each directory to TOPIC-PARTITION and rerun (the full names may be in "
		"replication-offset-checkpoint)");
	name_list_say(s, "left out because their topic ID belongs to another topic: ", &copies, "");
}

struct factors {
	size_t least, most;
};

/* A restored partition gets one replica for each kept broker that has a copy. */
static void count_copies(const struct recovery *s, size_t first, size_t end, struct factors *f)
{
	while (first < end) {
		const size_t after = replicas_of_partition(&s->replicas, first);
		size_t copies = 0;

		for (; first < after; first++)
			copies += s->replicas.at[first].is_used &&
			          recovery_keeps_broker(s, s->replicas.at[first].disk->node.id);
		if (copies && (!f->least || copies < f->least))
			f->least = copies;
		if (copies > f->most)
			f->most = copies;
	}
}

static void say_restored_topics(struct recovery *s, const char *before, struct name_list *topics,
                                struct factors f, const char *after)
{
	if (!topics->count)
		return;
	name_list_put(s, &s->result.text, before, topics);
	if (f.least)
		buffer_format(&s->result.text, ". Their replication factor is now %zu", f.least);
	if (f.most > f.least)
		buffer_format(&s->result.text, " to %zu", f.most);
	buffer_format(&s->result.text, "%s\n", after);
}

enum kmeta_status recovery_add_topics(struct recovery *s, struct kmeta_finding *why)
{
	struct name_list added = { 0 }, internal = { 0 }, deleted = { 0 }, hidden = { 0 };
	struct factors factors = { 0 }, internal_factors = { 0 };
	bool room = true;

	for (size_t first = 0, end; first < s->replicas.count; first = end)
		if (check_decided(s, first, end = replicas_of_topic(&s->replicas, first), why) !=
		    KMETA_OK)
			return KMETA_FAILED;
	for (size_t first = 0, end; room && first < s->replicas.count; first = end) {
		const struct kmeta_bytes name = s->replicas.at[first].topic;
		const struct replica *left, *used;

		end = replicas_of_topic(&s->replicas, first);
		used = look_at_name(&s->replicas, first, end, &left);
		if (left && !used)
			name_list_add(s, &deleted, name, -1);
		else if (left && is_hidden(left))
			name_list_add(s, &hidden, name, -1);
		if (!used || used->fate == TOPIC_KNOWN)
			continue;
		name_list_add(s, recovery_is_kafkas_own(name) ? &internal : &added, name, -1);
		count_copies(s, first, end,
		             recovery_is_kafkas_own(name) ? &internal_factors : &factors);
		byte_set_add(&s->brought_back, name);
		room = restore_topic(s->state, used) && !s->brought_back.failed;
	}
	say_restored_topics(s, "restored from disk (missing from the metadata): topics ", &added,
	                    factors,
	                    ". Their configs are unknown, so these topics will retain all records "
	                    "until you set retention.ms, retention.bytes and cleanup.policy");
	say_restored_topics(s, "restored with the configs that Kafka gives its internal topics: ",
	                    &internal, internal_factors, "");
	name_list_say(s, "left as deleted (data still on disk): topics ", &deleted,
	              "; use --topics=NAME to restore a topic");
	name_list_say_risk(
		s,
		"lost: these topics have records on disk, but cannot be restored because "
		"their names are already in use: ",
		&hidden, "");
	say_doubtful_names(s);
	return room ? check_named_topics(s, why) : finding_memory(why);
}

/* ---- partitions that no disk has ---- */

static int32_t named_partitions(const struct recovery *s, struct kmeta_bytes topic)
{
	struct kmeta_bytes list = bytes_of(s->asked->topics ? s->asked->topics : ""), name;
	int32_t partitions;

	while (recovery_next_topic(&list, &name, &partitions))
		if (!kmeta_bytes_compare(name, topic))
			return partitions;
	return 0;
}

static const struct partition *last_partition(const struct topic *topic)
{
	const struct partition *last = NULL;

	FOR_EACH_PARTITION (partition, topic)
		last = !last || partition->id > last->id ? partition : last;
	return last;
}

/* They go to the brokers of the last partition. False: out of memory. */
static bool add_missing(struct recovery *s, struct topic *topic, int32_t count,
                        struct name_list *missing)
{
	struct kmeta_buffer model = { 0 };
	struct partition_state state;
	struct partition_room room;
	bool has_room = partition_keep(&model, last_partition(topic));

	if (has_room)
		partition_unpack(&state, partition_kept(&model), &room);
	state.given = PARTITION_ALL_ARRAYS;
	for (int32_t id = 0; has_room && id < count; id++) {
		if (image_partition(s->state, topic, id))
			continue;
		name_list_add(s, missing, topic_name(topic), id);
		has_room = image_put_partition(s->state, topic, id, &state);
	}
	kmeta_buffer_release(&model);
	return has_room;
}

/* A group or a transaction is found by a hash of its name, modulo this number. */
static enum kmeta_status check_coordinators(struct recovery *s, const struct topic *topic,
                                            int32_t count, struct kmeta_finding *why)
{
	enum { USUAL = 50 };
	const struct topic_kind *kind = kind_of_topic(topic_name(topic));

	if (!kind->partitions || count == USUAL ||
	    count == recovery_configured_number(s, kind->partitions))
		return KMETA_OK;
	if (topic->partitions < (size_t)count)
		return finding_set(
			why, KMETA_BAD_ARGUMENT,
			"found only %zu %s of %s on disk, and a wrong partition count would map "
			"keys to the wrong partitions. Add the other log directories, or specify "
			"%s with --topics=%s:NUMBER",
			topic->partitions,
			kmeta_entity_kind_noun(KMETA_PARTITION, (int64_t)topic->partitions),
			kind->name, kind->partitions, kind->name);
	buffer_format(&s->result.text,
	              "warning: %s will be restored with the %d partitions found on disk. If %s "
	              "(default: %d) was set higher, use --topics=%s:NUMBER\n",
	              kind->name, count, kind->partitions, USUAL, kind->name);
	return KMETA_OK;
}

static enum kmeta_status fill_topic(struct recovery *s, const struct replica *used,
                                    struct name_list *missing, struct kmeta_finding *why)
{
	struct topic *topic = image_topic(s->state, used->topic_id);
	const struct partition *last = last_partition(topic);
	const int32_t named = named_partitions(s, topic_name(topic));

	/* Its only copies are on brokers that are not kept. */
	if (!last) {
		image_drop_topic(s->state, topic);
		return KMETA_OK;
	}
	if (last->id >= MOST_PARTITIONS || (named && named <= last->id))
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "topic %.*s has partition %d, so its partition count cannot "
		                   "be %d",
		                   (int)topic->name_size, (const char *)topic->name, last->id,
		                   named ? named : MOST_PARTITIONS);
	if (!named && used->fate != TOPIC_KNOWN &&
	    check_coordinators(s, topic, last->id + 1, why) != KMETA_OK)
		return KMETA_FAILED;
	if (used->fate != TOPIC_KNOWN && !restore_min_isr(s, topic))
		return finding_memory(why);
	return add_missing(s, topic, named ? named : last->id + 1, missing) ? KMETA_OK
	                                                                    : finding_memory(why);
}

enum kmeta_status recovery_fill_topics(struct recovery *s, struct kmeta_finding *why)
{
	struct name_list missing = { 0 };
	enum kmeta_status status = KMETA_OK;

	for (size_t first = 0, end; status == KMETA_OK && first < s->replicas.count; first = end) {
		const struct replica *left, *used;

		end = replicas_of_topic(&s->replicas, first);
		used = look_at_name(&s->replicas, first, end, &left);
		if (used)
			status = fill_topic(s, used, &missing, why);
	}
	name_list_say_risk(
		s, "missing from all inputs: ", &missing,
		", so these partitions will start empty. Add the other brokers' log "
		"directories to the command, or those brokers will treat the partitions as "
		"stray");
	return status;
}
