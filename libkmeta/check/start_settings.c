/* SPDX-License-Identifier: Apache-2.0 */
/* start_settings.c: a broker parses the settings of all topics when it starts (LogManager.startup()). */
#include "check/start_settings.h"

#include "base/finding.h"
#include "record/decode.h"
#include "record/settings.h"

static void judge_topic_setting(struct check_directory *d, const struct kmeta_fields *config)
{
	const struct kmeta_bytes topic = fields_must_have(config, "resourceName")->value.bytes,
				 name = fields_must_have(config, "name")->value.bytes,
				 value = fields_must_have(config, "value")->value.bytes;
	struct kmeta_finding why;
	double nearest;
	const release_set refusing = releases_refusing(name, value, &nearest);
	const struct release_range range = releases_range(refusing);

	if (!(refusing & RELEASES_FROM(KAFKA_PRODUCTION)) ||
	    !image_topic_named(d->server.image, topic) || memchr(topic.data, '\0', topic.size))
		return;
	finding_set(
		&why, KMETA_REFUSED_SETTING,
		"topic %.*s has %.*s=%.*s, at which a broker of Kafka %s%s%s exits: the limit is %.15g",
		(int)(topic.size < 80 ? topic.size : 80), (const char *)topic.data, (int)name.size,
		(const char *)name.data, (int)value.size, (const char *)value.data,
		release_series(range.first), range.first != range.last ? " to " : "",
		range.first != range.last ? release_series(range.last) : "", nearest);
	why.file = d->dir.path;
	findings_keep(&d->findings, &why);
	start_stops_add(&d->stops, (struct servers)BROKERS(refusing), &why);
}

bool start_check_settings(struct check_directory *d)
{
	struct kmeta_finding why;
	struct kmeta_walk *walk = NULL;
	struct kmeta_entity config;
	enum kmeta_status status = kmeta_walk_open_kind(&walk, d->server.image, KMETA_CONFIG, NULL,
	                                                KMETA_WALK_NEWEST, &why);

	while (status == KMETA_OK && (status = kmeta_walk_next(walk, &config, &why)) == KMETA_OK)
		if (fields_must_have(config.fields, "resourceType")->value.integer ==
		    RESOURCE_TOPIC)
			judge_topic_setting(d, config.fields);
	kmeta_walk_close(walk);
	return status == KMETA_END || why.code != KMETA_OUT_OF_MEMORY;
}
