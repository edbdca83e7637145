/* SPDX-License-Identifier: Apache-2.0 */
/* settings.c: looks up the settings of topics and brokers in a state. */
#include "cluster/state/settings.h"

#include <stdlib.h>

#include "cluster/state/setting_values.h"
#include "core/base/chars.h"
#include "core/base/wire.h"
#include "core/record/kind.h"

const struct item *image_config(const struct kmeta_image *image, int64_t type,
                                struct kmeta_bytes resource, const char *name)
{
	/* A key takes up to two bytes for one, and must not outgrow the stack. */
	char room[2048];
	const bool fits = resource.size + strlen(name) <= sizeof(room) / 4;
	struct kmeta_buffer key = { .at = fits ? room : NULL, .capacity = fits ? sizeof(room) : 0 };
	const struct item *item;

	image_key_number(&key, type);
	image_key_text(&key, resource);
	image_key_text(&key, bytes_of(name));
	item = image ? image_item(image, KMETA_CONFIG, kmeta_buffer_bytes(&key)) : NULL;
	if (!fits)
		kmeta_buffer_release(&key);
	return item;
}

struct kmeta_bytes image_setting(const struct kmeta_image *image, int64_t type,
                                 struct kmeta_bytes resource, const char *name)
{
	const struct item *item = image_config(image, type, resource, name);

	return item ? item_setting(item).value : (struct kmeta_bytes){ 0 };
}

static bool take_if_set(struct setting_value *value, const char *key, enum setting_source source,
                        struct kmeta_bytes text)
{
	*value = (struct setting_value){ .text = text, .source = source, .key = key };
	return text.data != NULL;
}

static struct kmeta_bytes applied_setting(struct setting_scope scope, const char *owner,
                                          const char *key)
{
	const struct kmeta_bytes stored =
		image_setting(scope.image, RESOURCE_BROKER, bytes_of(owner), key);
	struct config_fault fault;

	return stored.data && !config_is_ignored(scope.release, bytes_of(key), stored, &fault)
	               ? stored
	               : (struct kmeta_bytes){ 0 };
}

static bool take_of_broker(struct setting_scope scope, const char *key, struct setting_value *value)
{
	const struct config_entry *entry = scope.file ? config_entry(&scope.file->text, key) : NULL;
	char id[DIGITS_ROOM + 1];

	/* Kafka fills in each of the two from the other. */
	if (!entry && scope.file && (!strcmp(key, "broker.id") || !strcmp(key, "node.id")))
		entry = config_entry(&scope.file->text,
		                     strcmp(key, "node.id") ? "node.id" : "broker.id");
	*digits_signed(id, scope.broker) = '\0';
	return (scope.broker >= 0 &&
	        take_if_set(value, key, SOURCE_BROKER, applied_setting(scope, id, key))) ||
	       take_if_set(value, key, SOURCE_CLUSTER, applied_setting(scope, "", key)) ||
	       (entry && take_if_set(value, key, SOURCE_FILE, entry->value));
}

/* Minutes and hours are of the type int, and any negative retention is endless. */
static struct kmeta_bytes convert_unit(struct setting_value *value, int64_t unit)
{
	const struct kmeta_bytes text = chars_trim(value->text);
	long long number;
	char *end;

	if (unit == 1 || !text.size || text.size >= sizeof(value->digits))
		return value->text;
	memcpy(value->digits, text.data, text.size);
	number = strtoll(value->digits, &end, 10);
	if (*end || number > INT32_MAX)
		return value->text;
	*digits_signed(value->digits, number < 0 ? -1 : number * unit) = '\0';
	value->text = bytes_of(value->digits);
	return value->text;
}

struct kmeta_bytes setting_in_effect(struct setting_scope scope, struct kmeta_bytes topic,
                                     const char *name, struct setting_value *value)
{
	const struct setting_synonym *synonym;
	const char *usual;

	if (topic.size && take_if_set(value, name, SOURCE_TOPIC,
	                              image_setting(scope.image, RESOURCE_TOPIC, topic, name)))
		return value->text;
	for (int rank = 0; topic.data && (synonym = setting_synonym(name, rank)); rank++)
		if (take_of_broker(scope, synonym->of_broker, value))
			return convert_unit(value, synonym->unit);
	if (!topic.data && take_of_broker(scope, name, value))
		return value->text;
	usual = release_default(scope.release, topic.data ? RESOURCE_TOPIC : RESOURCE_BROKER, name);
	*value = (struct setting_value){ .source = SOURCE_DEFAULT, .key = name };
	if (usual)
		value->text = bytes_of(usual);
	return value->text;
}

bool topic_elects_unclean(const struct kmeta_image *image, const struct configs *files,
                          struct kmeta_bytes topic)
{
	const struct config *file = configs_next_of_controller(files, NULL);
	struct setting_value value;

	do
		setting_in_effect(scope_of_file(image, file), topic, UNCLEAN_SETTING, &value);
	while (!setting_is_true(value.text) && (file = configs_next_of_controller(files, file)));
	return setting_is_true(value.text);
}

void image_take_files(struct kmeta_image *image, const struct configs *files)
{
	image->files = files && files->count ? files : NULL;
	image->files_min_isr = 0;
	for (const struct config *file = NULL; (file = configs_next_for(files, -1, file));) {
		const uint16_t minimum =
			setting_replicas(config_value(&file->text, MIN_ISR_SETTING));

		if (minimum > image->files_min_isr)
			image->files_min_isr = minimum;
	}
}

struct kmeta_bytes image_voters(const struct kmeta_image *image)
{
	const struct kmeta_buffer *ids = image->voters.size ? &image->voters : &image->electors;

	if (!ids->size && image->files)
		ids = &configs_next_of_controller(image->files, NULL)->voters;
	return kmeta_buffer_bytes(ids);
}

bool image_has_voter(const struct kmeta_image *image, int32_t id)
{
	return wire_has(image_voters(image), (const uint8_t *)&id, sizeof(id));
}

bool setting_is_true(struct kmeta_bytes value)
{
	return value.data && config_is_word(chars_trim(value), bytes_of("true"));
}

bool topic_is_tiered(const struct kmeta_image *image, struct kmeta_bytes topic)
{
	return setting_is_true(image_setting(image, RESOURCE_TOPIC, topic, TIERED_SETTING));
}

bool topic_is_compacted(const struct kmeta_image *image, const struct config *file,
                        struct kmeta_bytes topic)
{
	struct setting_value value;
	const struct kmeta_bytes policy =
		setting_in_effect(scope_of_file(image, file), topic, POLICY_SETTING, &value);

	return bytes_find(policy, "compact");
}

bool topic_is_held(const struct kmeta_image *image, struct kmeta_bytes topic)
{
	return bytes_are(image_setting(image, RESOURCE_TOPIC, topic, LEAST_LAG_SETTING),
	                 ENDLESS_LAG) &&
	       bytes_are(image_setting(image, RESOURCE_TOPIC, topic, MOST_LAG_SETTING),
	                 ENDLESS_LAG);
}

bool config_lists_throttled(struct kmeta_bytes name)
{
	return bytes_are(name, "leader." THROTTLED "replicas") ||
	       bytes_are(name, "follower." THROTTLED "replicas");
}

bool config_is_throttle(struct kmeta_bytes name)
{
	return config_lists_throttled(name) || bytes_are(name, "leader." THROTTLED "rate") ||
	       bytes_are(name, "follower." THROTTLED "rate");
}
