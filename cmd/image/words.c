/* SPDX-License-Identifier: Apache-2.0 */
/* words.c: matches entities with the words and options of the command line. */
#include <fnmatch.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../common/output/absent.h"
#include "cluster/state/health.h"
#include "cluster/state/partial.h"
#include "core/base/entity_path.h"
#include "core/base/uuid.h"
#include "core/base/wire.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
#include "image.h"

/* ---- matching ---- */

bool image_chooses_partitions(const struct image *i)
{
	const struct kmeta_query *q = &i->query;

	return q->leaderless || q->under_replicated || q->under_min_isr || q->reassigning ||
	       q->on_broker || q->on_directory || i->under_min_isr || i->at_min_isr ||
	       i->not_preferred;
}

/* Also true for --broker and for --topic=NAME/3, which make partitions of the rows of topics. */
static bool image_asks_for_partitions(const struct image *i)
{
	const struct kmeta_filter *filter = i->common.filter;

	return image_chooses_partitions(i) || filter->brokers.count || filter->names_partitions;
}

bool image_chooses_entities(const struct image *i)
{
	return image_chooses_partitions(i) || i->with_overrides || i->excludes_internal ||
	       i->words.count || i->kinds || i->common.terms.count;
}

/* The filters that kafka-topics has for topics. They also apply to partitions. */
static bool is_wanted_topic_name(const struct image *i, const struct kmeta_entity *entity)
{
	const bool has_topic = entity->kind == KMETA_TOPIC || entity->kind == KMETA_PARTITION;

	if (i->with_overrides &&
	    !(has_topic && image_resource(i->state, RESOURCE_TOPIC, entity->topic_name)))
		return false;
	return !i->excludes_internal || !has_topic || !topic_is_internal(entity->topic_name);
}

/* A partition without a leader lacks its preferred one too, as Kafka counts it. */
static bool lacks_preferred_leader(const struct kmeta_entity *partition)
{
	const struct kmeta_bytes replicas = fields_bytes(partition->fields, "replicas");

	return replicas.size && !kmeta_entity_is_unknown(partition, "leader") &&
	       fields_integer(partition->fields, "leader", -1) != wire_at32(replicas, 0);
}

static bool is_named_by_word(struct image *i, const struct kmeta_entity *entity)
{
	bool is_named;

	names_set_path(&i->path, entity, KMETA_SHOW_SECRETS);
	buffer_char(&i->path, '\0');
	is_named = !i->path.failed &&
	           targets_have(&i->words, entity, i->path.at, image_topic_names(i->state));
	for (size_t w = 0; i->applying && w < i->words.count; w++)
		if (i->applying[w].image && applying_has(&i->applying[w], entity))
			i->words.at[w].found = is_named = true;
	return is_named;
}

static bool passes_filter(const struct image *i, const struct kmeta_entity *entity)
{
	const struct topic_names names = image_topic_names(i->state);

	if (partial_lacks_base(i->state) && !i->has_walked) {
		const struct subject subject = subject_of_entity(entity);

		filter_count_unjudged(i->common.filter, &subject, names);
	}
	if (entity->kind == KMETA_TOPIC && i->kinds >> KMETA_TOPIC & 1 &&
	    i->common.filter->brokers.count)
		return image_has_wanted_replica(i->state, i->common.filter, entity);
	return filter_wants_entity(i->common.filter, entity, names);
}

/* True if the partition could pass the query with another min.insync.replicas, which is unknown. */
static bool is_undecided(const struct image *i, const struct kmeta_entity *entity)
{
	struct kmeta_query rest = i->query;

	rest.under_min_isr = false;
	return i->query.under_min_isr && kmeta_query_matches(&rest, i->state, entity) &&
	       health_unknown_of_entity(i->state, entity) & HEALTH_UNDER_MIN_ISR;
}

static enum health_listing judge_query(const struct image *i, const struct kmeta_entity *entity)
{
	const bool matches =
		!image_chooses_partitions(i) || kmeta_query_matches(&i->query, i->state, entity);
	enum health_listing under, at;

	if (!matches && !is_undecided(i, entity))
		return HEALTH_UNLISTED;
	under = i->under_min_isr ? health_lists_under_min_isr(i->state, entity) : HEALTH_LISTED;
	at = i->at_min_isr ? health_lists_at_min_isr(i->state, entity) : HEALTH_LISTED;
	if (under == HEALTH_UNLISTED || at == HEALTH_UNLISTED)
		return HEALTH_UNLISTED;
	return matches && under == HEALTH_LISTED && at == HEALTH_LISTED ? HEALTH_LISTED
	                                                                : HEALTH_LISTING_UNKNOWN;
}

bool image_wants(void *context, const struct kmeta_entity *entity)
{
	struct image *i = context;
	enum health_listing listing;
	bool passes;

	/* There is no record for a single voter. */
	if (i->format == IMAGE_RECORDS && entity->fields->schema->control)
		return false;
	if (i->kinds && !(i->kinds >> entity->kind & 1))
		return false;
	listing = judge_query(i, entity);
	passes = listing == HEALTH_LISTED;
	if (listing == HEALTH_UNLISTED || (i->not_preferred && !lacks_preferred_leader(entity)) ||
	    !is_wanted_topic_name(i, entity) || !passes_filter(i, entity) ||
	    (i->words.count && !is_named_by_word(i, entity)))
		return false;
	i->undecided += !passes && !i->has_walked;
	i->matches |= passes;
	return passes;
}

/* ---- words ---- */

/* True if the first part is a pattern for kinds, so that the word is a glob of paths. */
static bool is_path_glob(const char *word)
{
	const char *slash = strchr(word, '/');
	char first[64];

	snprintf(first, sizeof(first), "%.*s",
	         (int)(slash ? slash - word : (ptrdiff_t)strlen(word)), word);
	if (!strpbrk(first, "*?["))
		return false;
	for (enum kmeta_entity_kind kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
		if (fnmatch(first, kmeta_entity_kind_group(kind), 0) == 0)
			return true;
	return false;
}

enum kmeta_entity_kind image_the_kind(const struct image *i)
{
	enum kmeta_entity_kind kind = 0;

	while (kind < KMETA_ENTITY_KINDS && i->kinds != 1u << kind)
		kind++;
	return kind;
}

/* With --names, a word is a path only if it begins as those of the chosen kind or the shell do. */
static bool is_bare_name(const struct image *i, const char *text)
{
	const char *group = i->takes_names ? kmeta_entity_kind_group(image_the_kind(i)) : NULL;

	return group && strncmp(text, "/image/", strlen("/image/")) != 0 &&
	       !(!strncmp(text, group, strlen(group)) && text[strlen(group)] == '/');
}

/* A topic ID may have slashes of its own. */
static bool is_path_of_partition(const char *path)
{
	const char *topic = entity_path_topic(path);
	uint8_t id[TOPIC_ID_SIZE];

	return strchr(topic, '/') && !uuid_parse_typed(topic, strlen(topic), id);
}

static void add_image_word(struct image *i, const char *text)
{
	const enum kmeta_entity_kind kind = image_the_kind(i);
	const bool is_topic =
		is_bare_name(i, text) && (kind == KMETA_TOPIC || kind == KMETA_PARTITION);
	const bool is_name = is_bare_name(i, text) && !is_topic;
	struct kmeta_finding why = { .message = "out of memory" };
	char *of_topic = NULL;

	if ((is_topic && asprintf(&of_topic, "topics/%s", text) < 0) ||
	    targets_add(&i->words, text,
	                !is_topic && (is_name || is_path_glob(text)) ? text : of_topic,
	                is_name ? TARGET_AS_NAME : TARGET_OF_STATE, &why) != KMETA_OK)
		common_usage(&i->common, "%s", why.message);
	free(of_topic);
	if (i->takes_names && kind == KMETA_TOPIC &&
	    is_path_of_partition(i->words.at[i->words.count - 1].path))
		i->kinds = 1u << KMETA_PARTITION;
}

void image_take_words(struct image *i, const char *const *texts, size_t count)
{
	if (i->takes_names && image_the_kind(i) == KMETA_ENTITY_KINDS)
		common_usage(&i->common, "--names requires one entity kind, as in --kind=broker");
	for (size_t n = 0; n < count; n++)
		add_image_word(i, texts[n]);
}

enum kmeta_status image_find_applying(struct image *i, struct kmeta_finding *why)
{
	const enum kmeta_entity_kind kind = image_the_kind(i);

	if (kind != KMETA_ACL && kind != KMETA_QUOTA)
		return KMETA_OK;
	i->applying = calloc(i->words.count + 1, sizeof(*i->applying));
	if (!i->applying)
		return finding_memory(why);
	for (size_t n = 0; n < i->words.count; n++) {
		const struct target *word = &i->words.at[n];

		if (word->use != TARGET_AS_NAME || strpbrk(word->text, "*?[("))
			continue;
		if (applying_find(&i->applying[n], i->state, kind, word->text, why) != KMETA_OK)
			return KMETA_FAILED;
	}
	return KMETA_OK;
}

void image_release_words(struct image *i)
{
	targets_release(&i->words);
	free(i->applying);
}

const struct topic *image_named_topic(const struct image *i)
{
	const struct kmeta_filter *filter = i->common.filter;
	struct topic_word *word = i->words.count         ? &i->words.at->topic
	                          : filter->topics.count ? filter->topics.at[0]
	                                                 : NULL;

	if (i->words.count + filter->topics.count != 1 || filter->not_topics.count ||
	    filter->brokers.count || !word->text || word->is_glob || word->partition)
		return NULL;
	return image_topic_of_word(i->state, word);
}

/* Returns the bits of the kinds that a glob may match. */
static unsigned kinds_of_glob(const char *glob)
{
	const enum kmeta_entity_kind kind = kmeta_entity_kind_find(glob, strcspn(glob, "/"));

	if (kind == KMETA_TOPIC && is_path_of_partition(glob))
		return 1u << KMETA_PARTITION;
	return kind < KMETA_ENTITY_KINDS ? 1u << kind : (1u << KMETA_ENTITY_KINDS) - 1;
}

void image_choose_tables(struct image *i)
{
	if (!i->kinds && image_asks_for_partitions(i))
		i->kinds = 1u << KMETA_PARTITION;
	if (!i->kinds) {
		for (size_t w = 0; w < i->words.count; w++)
			i->kinds |= kinds_of_glob(i->words.at[w].path);
		i->kinds = i->kinds ? i->kinds : 1u << KMETA_TOPIC;
	}
	if (i->format == IMAGE_CSV && image_the_kind(i) == KMETA_ENTITY_KINDS)
		common_usage(&i->common,
		             "--output=csv requires one entity kind, as in --kind=partition");
}

static void say_absent_word(struct image *i, const struct target *word)
{
	const bool is_narrowed = image_chooses_partitions(i) || i->with_overrides ||
	                         i->excludes_internal || !kmeta_filter_is_empty(i->common.filter);

	if (word->use == TARGET_AS_NAME)
		absent_name(&i->common, kmeta_entity_kind_noun(image_the_kind(i), 1), word->text,
		            "");
	else if (is_narrowed && absent_is_in_state(i->state, word->path))
		absent_nothing(&i->common, "nothing in '%s' matches", word->text);
	else
		absent_say(&i->common, i->state, i->takes_names ? word->path : word->text);
}

/* An ACL needs no topic: somebody may want to create it. */
bool image_say_absent_topics(struct image *i)
{
	const struct kmeta_filter *filter = i->common.filter;
	bool has_said = false;

	for (size_t n = 0; n < filter->topics.count; n++) {
		struct topic_word *word = filter->topics.at[n];
		struct kmeta_buffer path = { 0 };

		if (word->has_met || image_topic_of_word(i->state, word) ||
		    (i->takes_names && i->kinds == 1u << KMETA_ACL && i->matches))
			continue;
		buffer_format(&path, "topics/%s%c", word->text, '\0');
		absent_say(&i->common, i->state, path.failed ? word->text : path.at);
		kmeta_buffer_release(&path);
		has_said = true;
	}
	return has_said;
}

void image_say_absent(struct image *i)
{
	bool said;

	/* If the reader has closed the output, not all entities were matched. */
	if (i->common.out.closed || i->common.out.failed)
		return;
	said = image_say_absent_topics(i);
	for (size_t w = 0; w < i->words.count; w++) {
		if (i->words.at[w].found && i->applying && i->applying[w].is_unknown)
			common_note(&i->common,
			            "no topic or ACL matches '%s'; showing wildcard ACLs. If you "
			            "meant a principal, use User:NAME",
			            i->words.at[w].text);
		if (i->words.at[w].found)
			continue;
		say_absent_word(i, &i->words.at[w]);
		said = true;
	}
	if (i->undecided)
		common_note(
			&i->common, "%s could not be evaluated: %s",
			form_count(i->undecided, "partition").at,
			i->state->is_partial
				? "the ISR, the replicas or min.insync.replicas are unknown"
				: "min.insync.replicas is not in the log; pass --config or --min-isr");
	if (!said && !i->matches && image_chooses_partitions(i))
		absent_nothing(&i->common, "no partition %s",
		               i->undecided ? "is known to match" : "matches");
	else if (!said && !i->matches && !kmeta_filter_is_empty(i->common.filter))
		absent_nothing(&i->common, "nothing matches");
}
