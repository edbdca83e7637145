/* SPDX-License-Identifier: Apache-2.0 */
/* start_settings.c: a broker parses the settings of all topics when it starts (LogManager.startup()). */
#include "diagnose/check/start_settings.h"

#include <math.h>

#include "cluster/state/walk.h"
#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "core/base/entity_path.h"
#include "core/base/finding.h"
#include "core/record/decode.h"

enum { JUDGED_BYTES = 256 };

/* Kafka accepts an index size that cannot hold one time index entry, and then fails to load the partition. */
static release_set releases_exiting_at(struct kmeta_bytes name, struct kmeta_bytes value,
                                       double *limit)
{
	enum { TIME_INDEX_ENTRY = 12 };
	int64_t size;

	if (!bytes_are(name, "segment.index.bytes") ||
	    !config_long(chars_trim(value), INT32_MIN, TIME_INDEX_ENTRY - 1, &size))
		return releases_refusing(name, value, limit);
	*limit = TIME_INDEX_ENTRY;
	return RELEASES_FROM(KAFKA_PRODUCTION);
}

/* A topic config has the type of the broker config that it overrides, but its own range. */
static struct setting_rule type_of_topic_config(const struct setting *known)
{
	const char *name = known->name;
	const char *usual = release_default(release_find(known->last), RESOURCE_TOPIC, name);
	const struct setting_synonym *synonym = setting_synonym(name, 0);
	const struct setting_rule *of_broker =
		synonym ? release_server_setting(KAFKA_NEWEST, bytes_of(synonym->of_broker)) : NULL;
	struct setting_rule type = { SETTING_STRING, .least = -INFINITY, .most = INFINITY };

	if (of_broker) {
		type.type = of_broker->type;
		type.words = of_broker->words;
	} else if (usual && (!strcmp(usual, "false") || !strcmp(usual, "true"))) {
		type.type = SETTING_BOOLEAN;
	}
	return type;
}

/* Kafka's ThrottledReplicaListValidator. */
static bool is_replica_list(struct kmeta_bytes list)
{
	int64_t number;

	if (bytes_are(list, "*"))
		return true;
	while (list.size) {
		struct kmeta_bytes item = config_part(&list, ',');

		if (item.size && !(config_long(config_part(&item, ':'), 0, INT64_MAX, &number) &&
		                   config_long(item, 0, INT64_MAX, &number)))
			return false;
	}
	return true;
}

static bool refuses_type(const struct setting_rule *type, struct kmeta_bytes value,
                         struct config_fault *fault)
{
	char text[JUDGED_BYTES];

	value = chars_trim(value);
	snprintf(text, sizeof(text), "%.*s", BYTES_ARGS(value));
	return config_refuses_value(type, bytes_of(text), fault);
}

bool start_refuses_topic_config(release_set releases, struct kmeta_bytes name,
                                struct kmeta_bytes value, struct config_fault *fault)
{
	const struct setting *known = setting_find(RESOURCE_TOPIC, name);
	struct setting_rule type;
	double nearest;
	const release_set refusing = releases_exiting_at(name, value, &nearest);

	if (!known || !value.data)
		return false;
	if (refusing && !(releases & ~refusing))
		return REFUSE(fault, "is %s: the limit is %.15g", config_shown(value).at, nearest);
	type = type_of_topic_config(known);
	value = chars_trim(value);
	if (strstr(known->name, ".throttled.replicas") && !is_replica_list(value))
		return REFUSE(fault, "is %s: use PARTITION:BROKER,... or *",
		              config_shown(value).at);
	return refuses_type(&type, value, fault);
}

/*
 * True for a value that stands for another one, or that Java may parse although kmeta does not: the
 * digits and letters of other scripts, and NaN and hexadecimal fractions.
 */
static bool is_beyond_judging(enum setting_type type, struct kmeta_bytes value)
{
	for (size_t i = 0; i < value.size; i++)
		if (value.data[i] > '~')
			return true;
	return value.size >= JUDGED_BYTES || bytes_are(value, SECRET_HIDDEN) ||
	       bytes_find(value, "${") ||
	       (type == SETTING_DOUBLE &&
	        (bytes_find(value, "NaN") || bytes_find(value, "0x") || bytes_find(value, "0X")));
}

/* Releases differ in the words that they accept, so only numbers and booleans are judged. */
static release_set releases_unable_to_parse(struct kmeta_bytes name, struct kmeta_bytes value,
                                            struct config_fault *fault)
{
	const struct setting *known = setting_find(RESOURCE_TOPIC, name);
	struct setting_rule type;

	if (!known || !value.data)
		return 0;
	type = type_of_topic_config(known);
	return type.type != SETTING_STRING && type.type != SETTING_LIST &&
	                       !is_beyond_judging(type.type, value) &&
	                       refuses_type(&type, value, fault)
	               ? releases_named(known->first, known->last)
	               : 0;
}

static void judge_topic_setting(struct check_directory *d, const struct kmeta_fields *config)
{
	const struct kmeta_bytes topic = fields_must_have(config, "resourceName")->value.bytes,
				 name = fields_must_have(config, "name")->value.bytes,
				 value = fields_must_have(config, "value")->value.bytes;
	struct kmeta_finding why;
	struct config_fault fault;
	double nearest;
	const release_set unparsed = releases_unable_to_parse(name, value, &fault),
			  refusing =
				  unparsed ? unparsed : releases_exiting_at(name, value, &nearest);
	const struct release_range range = releases_range(refusing);
	const int shown = (int)(topic.size < 80 ? topic.size : 80);

	if (!(refusing & RELEASES_FROM(KAFKA_PRODUCTION)) ||
	    !image_topic_named(d->server.image, topic) || memchr(topic.data, '\0', topic.size))
		return;
	if (unparsed)
		finding_set(&why, KMETA_REFUSED_SETTING,
		            "brokers crash because %.*s of topic %.*s %s", BYTES_ARGS(name), shown,
		            (const char *)topic.data, fault.clause);
	else
		finding_set(
			&why, KMETA_REFUSED_SETTING,
			"topic %.*s has %.*s=%.*s, which will crash brokers running Kafka %s%s%s; the nearest safe value is "
			"%.15g",
			shown, (const char *)topic.data, BYTES_ARGS(name), BYTES_ARGS(value),
			release_series(range.first), range.first != range.last ? " to " : "",
			range.first != range.last ? release_series(range.last) : "", nearest);
	why.file = d->is_directory ? d->dir.path : d->files->path;
	findings_keep(&d->findings, &why);
	start_stops_add(&d->stops, (struct servers)BROKERS(refusing), &why);
}

bool start_check_settings(struct check_directory *d)
{
	struct kmeta_finding why;
	enum kmeta_status status;

	FOR_EACH_ENTITY (config, d->server.image, KMETA_CONFIG, &status, &why)
		if (fields_must_have(config.fields, "resourceType")->value.integer ==
		    RESOURCE_TOPIC)
			judge_topic_setting(d, config.fields);
	return status == KMETA_OK || why.code != KMETA_OUT_OF_MEMORY;
}
