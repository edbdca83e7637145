/* SPDX-License-Identifier: Apache-2.0 */
/* problems_dynamic.c: finds the dynamic configs of brokers that a start ignores, refuses or may drop. */
#include <fnmatch.h>

#include "cluster/alter/alter.h"
#include "cluster/problems/problem.h"
#include "cluster/state/setting_values.h"
#include "core/base/chars.h"
#include "core/print/text_strings.h"

/* A config of one broker, or a cluster default. */
struct dynamic {
	const struct item *item;
	struct stored_setting stored;
	char name[128];
	int32_t broker; /* -1: all */
};

/* False also if its value is unknown. */
static bool take_dynamic(const struct item *item, struct dynamic *d)
{
	int64_t id = -1;

	d->item = item;
	d->stored = item_setting(item);
	if (item->unknown || d->stored.name.size >= sizeof(d->name) ||
	    (d->stored.resource.size && !config_long(d->stored.resource, 0, INT32_MAX, &id)))
		return false;
	snprintf(d->name, sizeof(d->name), "%.*s", BYTES_ARGS(d->stored.name));
	d->broker = (int32_t)id;
	return true;
}

static int compare_dynamic(const void *a, const void *b)
{
	return item_order(((const struct dynamic *)a)->item, ((const struct dynamic *)b)->item);
}

/* A walk would sort the configs of all topics too. */
static void each_dynamic(struct problems *p)
{
	struct kmeta_buffer all = { 0 };
	struct dynamic d;

	FOR_EACH_VALUE (const struct resource, own, &p->image->resources)
		for (const struct item *item = own->first;
		     item && item_setting(item).type == RESOURCE_BROKER; item = item->next)
			if (take_dynamic(item, &d))
				buffer_add(&all, &d, sizeof(d));
	array_sort(all.at, all.size / sizeof(d), sizeof(d), compare_dynamic);
	for (size_t i = 0; i < all.size / sizeof(d); i++)
		p->rules[p->code]->judge_dynamic(p,
		                                 (const struct dynamic *)(const void *)all.at + i);
	p->key.failed |= !buffer_close(&all);
}

/* Each has a cause of its own, since each has its own cure. The id sets it apart from its other problems. */
static bool begin_dynamic_problem(struct problems *p, const struct dynamic *d)
{
	struct kmeta_entity entity;

	if (!problem_begin_for(p,
	                       (struct blame){ BLAME_SETTING, (int32_t)p->code, d->stored.name }))
		return false;
	if (snapshot_item(&p->snapshot, d->item, &entity, p->why) == KMETA_OK)
		kmeta_entity_path(&p->path, &entity, 0);
	else
		p->path.failed = true;
	return true;
}

static void end_dynamic_problem(struct problems *p, const struct dynamic *d)
{
	problem_end(p, problem_since_item(p, KMETA_CONFIG, key_of_item(d->item)));
}

/* Returns the next file that a broker with this config may start with. NULL: there are no more. */
static const struct config *next_file_for(const struct problems *p, const struct dynamic *d,
                                          const struct config *file)
{
	while ((file = configs_next_for(p->image->files, d->broker, file))) {
		struct setting_value value;

		setting_in_effect(scope_of_file(p->image, file), NO_TOPIC, d->name, &value);
		if (!file->lacks_broker && (d->broker >= 0 || value.source != SOURCE_BROKER ||
		                            p->brokers.count > p->image->files->count))
			break;
	}
	return file;
}

/* The fault says why a release that may run ignores it. */
static bool is_ignored(const struct problems *p, const struct dynamic *d,
                       struct config_fault *fault)
{
	return config_is_ignored(releases_range(p->scopes.releases).last, d->stored.name,
	                         d->stored.value, fault);
}

/* ---- invalid and read-only values ---- */

static void judge_value(struct problems *p, const struct dynamic *d)
{
	struct config_fault fault;

	if (!is_ignored(p, d, &fault) || !begin_dynamic_problem(p, d))
		return;
	problem_say(p, "Kafka ignores this config, because it %s", fault.clause);
	problem_next(
		p,
		"delete the config; use --bootstrap-controller if the broker rejects the request");
	problem_put_alter(p, (struct stored_setting){ .type = RESOURCE_BROKER,
	                                              .resource = d->stored.resource,
	                                              .name = d->stored.name });
	end_dynamic_problem(p, d);
}

/* ---- records that only the log keeps ---- */

/* Returns the config of topics that inherits from this one. NULL: there is none. */
static const char *setting_of_topics(struct kmeta_bytes of_broker)
{
	for (size_t i = 0; i < setting_synonyms_count; i++)
		if (!setting_synonyms[i].rank &&
		    bytes_are(of_broker, setting_synonyms[i].of_broker))
			return setting_synonyms[i].name;
	return NULL;
}

static bool keeps_records(const struct config *file, struct stored_setting s)
{
	const char *name = setting_of_topics(s.name);
	struct setting_value written = { 0 };

	if (name)
		setting_in_effect(scope_of_file(NULL, file), ANY_TOPIC, name, &written);
	return name && alter_may_delete(bytes_of(name), s.value, written.text);
}

static bool is_inherited(const struct problems *p, const char *name)
{
	FOR_EACH_VALUE (const struct topic, topic, &p->image->topics)
		if (!topic_is_internal(topic_name(topic)) &&
		    !image_setting(p->image, RESOURCE_TOPIC, topic_name(topic), name).data)
			return true;
	return false;
}

static void judge_keeper(struct problems *p, const struct dynamic *d)
{
	struct config_fault fault;

	if (is_ignored(p, d, &fault))
		return;
	for (const struct config *file = NULL; (file = next_file_for(p, d, file));) {
		if (!keeps_records(file, d->stored) ||
		    !is_inherited(p, setting_of_topics(d->stored.name)) ||
		    !begin_dynamic_problem(p, d))
			continue;
		problem_say(p, "this dynamic config retains more data than server.properties does, "
		               "but a broker may ignore it on startup. Set ");
		problem_say_setting(p, d->stored.name, d->stored.value);
		problem_say(p, " in ");
		text_string(&p->message, bytes_of(file->name));
		problem_say(p, " too");
		problem_next(p, "set the same value in every broker's server.properties");
		end_dynamic_problem(p, d);
	}
}

/* ---- thread counts ---- */

static bool is_thread_count(const char *name)
{
	return !fnmatch("*.threads*", name, 0) || !fnmatch("*.thread.pool.size", name, 0) ||
	       !strcmp(name, "num.replica.fetchers");
}

/* A listener has the count of the broker, unless it has its own. "*is_known": a file decides it. */
static int64_t count_at_start(const struct config *file, int release, const char *name,
                              bool *is_known)
{
	const struct setting_scope scope = { NULL, -1, file, release };
	struct setting_value value;
	int64_t count = 0;

	if (!setting_in_effect(scope, NO_TOPIC, name, &value).data &&
	    !fnmatch("listener.name.*.num.network.threads", name, 0))
		setting_in_effect(scope, NO_TOPIC, "num.network.threads", &value);
	*is_known = file && (value.source == SOURCE_FILE || file->text.form != CONFIG_OVERRIDES);
	if (config_long(value.text, 1, INT32_MAX, &count) || value.source != SOURCE_FILE)
		return count;
	/* A template fills it in. */
	return count_at_start(NULL, release, name, is_known);
}

/* A broker lets a count only double or halve, and takes its start for one such change. */
static void judge_count_with(struct problems *p, const struct dynamic *d, int64_t count,
                             const struct config *file)
{
	bool is_known = false, is_refused = false;
	int64_t first = 0;

	for (int release = 0; !is_refused && release < KAFKA_RELEASES; release++)
		if (p->scopes.releases & RELEASE_ONLY(release)) {
			first = count_at_start(file, release, d->name, &is_known);
			is_refused = first > 0 && (count > 2 * first || count < first / 2);
		}
	if (!is_refused || is_known != (p->code == KMETA_PROBLEM_START_DROPS_DEFAULTS) ||
	    !begin_dynamic_problem(p, d))
		return;
	problem_say(p, "a broker with the static value %lld", (long long)first);
	problem_say(p, is_known ? " from " : " (Kafka's default)");
	if (is_known)
		text_string(&p->message, bytes_of(file->name));
	problem_say(
		p,
		" rejects the dynamic value %lld. An update can at most double or halve the count. The broker %s all cluster-wide "
		"defaults, and may delete records that they would retain",
		(long long)count, d->broker < 0 ? "then ignores" : "may then ignore");
	problem_next(p, "before startup, set ");
	text_string(&p->next, d->stored.name);
	problem_next(p, "=%lld in server.properties on ", (long long)count);
	if (d->broker < 0)
		problem_next(p, "every broker, including new ones");
	else
		problem_next(p, "broker %d", d->broker);
	problem_next(p, "%s",
	             file ? ""
	                  : "; run kmeta with --config=FILE to check against the static value");
	end_dynamic_problem(p, d);
}

static void judge_count(struct problems *p, const struct dynamic *d)
{
	const struct config *file;
	int64_t count;

	if (!is_thread_count(d->name) ||
	    !config_long(chars_trim(d->stored.value), 1, INT32_MAX, &count) ||
	    (d->broker >= 0 && !problem_broker(p, d->broker) &&
	     !configs_of_node(p->image->files, d->broker)))
		return;
	file = configs_next_for(p->image->files, d->broker, NULL);
	if (!file || (file->lacks_broker && d->broker != file->node))
		judge_count_with(p, d, count, NULL);
	for (file = NULL; (file = next_file_for(p, d, file));)
		judge_count_with(p, d, count, file);
}

/* ---- the rows ---- */

#define COUNT_CAUSE                                                                              \
	"A broker rejects a thread count that is more than twice or less than half its current " \
	"value. On startup, the current value comes from server.properties."
#define COUNT_ADVICE "Set the same value in server.properties before the broker starts."

const struct problem_rule problem_START_DROPS_DEFAULTS = {
	.find = each_dynamic,
	.judge_dynamic = judge_count,
	.is_of_start = true,
	.cause = COUNT_CAUSE,
	.advice = COUNT_ADVICE,
};

const struct problem_rule problem_THREAD_COUNT_UNCHECKED = {
	.find = each_dynamic,
	.judge_dynamic = judge_count,
	.is_of_start = true,
	.is_prominent = true,
	.cause = COUNT_CAUSE,
	.advice = COUNT_ADVICE " Run kmeta with --config to check that file.",
};

const struct problem_rule problem_KEPT_ONLY_BY_LOG = {
	.find = each_dynamic,
	.judge_dynamic = judge_keeper,
	.is_of_start = true,
	.is_prominent = true,
	.cause = "If a broker rejects one dynamic config on startup (for example, because a "
		 "keystore is missing), it ignores all dynamic configs.",
	.advice = "Also set the value in server.properties.",
};

const struct problem_rule problem_SETTING_IGNORED = {
	.find = each_dynamic,
	.judge_dynamic = judge_value,
	.is_of_start = true,
	.is_prominent = true,
	.cause = "Controllers do not validate broker configs, such as those set with "
		 "kafka-configs.sh --bootstrap-controller.",
	.advice = "Delete the config and set a valid value. If the config is read-only, set it "
		  "in server.properties instead.",
};
