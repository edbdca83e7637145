/* SPDX-License-Identifier: Apache-2.0 */
/* config.c: reads server.properties, and finds the disks that each is for. */
#include "check/config.h"

#include <stdlib.h>
#include <strings.h>

#include "base/buffer.h"
#include "base/chars.h"
#include "base/finding.h"
#include "base/path.h"
#include "base/property.h"
#include "kmeta/node.h"
#include "log/logdir.h"
#include "log/stream.h"
#include "node/side_text.h"

/* A file with certificates in it has some ten kibibytes. */
enum { CONFIG_LIMIT = 1 << 20, CONFIG_SAMPLE = 256, PORT_MOST = 65535 };

/* ---- values ---- */

struct config_text {
	struct kmeta_bytes all;
	struct kmeta_buffer value; /* the last one that was asked for */
	bool is_set;               /* that one, also if only a provider knows it */
};

/* The result is valid until the next call. Empty: not set, or unknown. */
static struct kmeta_bytes config_value(struct config_text *text, const char *name)
{
	struct kmeta_bytes value = bytes_of("");
	char *room;

	text->is_set = false;
	if (!property_find(text->all, PROPERTY_LATIN1, bytes_of(name), &value) ||
	    !(room = buffer_room(&text->value, 2 * value.size + 1)))
		return bytes_of("");
	property_decode(value, PROPERTY_LATIN1, room, 2 * value.size + 1);
	value = chars_trim(bytes_of(room));
	text->is_set = value.size > 0;
	return strstr(room, "${") ? bytes_of("") : value;
}

/* Takes the text up to a character, or all of it. */
static struct kmeta_bytes config_part(struct kmeta_bytes *text, char end)
{
	const uint8_t *at = memchr(text->data, end, text->size);
	const struct kmeta_bytes part = { text->data, at ? (size_t)(at - text->data) : text->size };

	text->data += part.size + (at != NULL);
	text->size -= part.size + (at != NULL);
	return chars_trim(part);
}

static int32_t config_number(struct kmeta_bytes word, int32_t most)
{
	int64_t number;

	return side_text_number(word, 0, most, &number) ? (int32_t)number : -1;
}

static int32_t port_at_end(struct kmeta_bytes address)
{
	size_t start = address.size;

	while (start && address.data[start - 1] != ':')
		start--;
	return config_number((struct kmeta_bytes){ address.data + start, address.size - start },
	                     PORT_MOST);
}

static bool is_in_any_case(struct kmeta_bytes word, const char *text)
{
	return word.size == strlen(text) && !strncasecmp((const char *)word.data, text, word.size);
}

/* ---- one file ---- */

const char *config_next_directory(const struct config *config, const char *previous)
{
	const struct kmeta_buffer *all = &config->directories;
	const size_t at = previous ? (size_t)(previous - all->at) + strlen(previous) + 1 : 0;

	return at < all->size ? all->at + at : NULL;
}

static void add_configured_directory(struct config *config, struct kmeta_bytes path)
{
	while (path.size > 1 && path.data[path.size - 1] == '/')
		path.size--;
	if (!path.size || config->directories.failed)
		return;
	for (const char *at = NULL; (at = config_next_directory(config, at));)
		if (bytes_are(path, at))
			return;
	buffer_add(&config->directories, path.data, path.size);
	buffer_char(&config->directories, '\0');
}

static void take_configured_directories(struct config *config, struct config_text *text)
{
	struct kmeta_bytes list = config_value(text, "metadata.log.dir");

	if (text->is_set && !list.size)
		return;
	add_configured_directory(config, list);
	/* A node that is only a controller does not look at the others. */
	if (list.size && config->roles == 1u << KMETA_AS_CONTROLLER)
		return;
	list = config_value(text, "log.dirs");
	if (!text->is_set)
		list = config_value(text, "log.dir");
	if (!text->is_set)
		list = bytes_of("/tmp/kafka-logs");
	while (list.size)
		add_configured_directory(config, config_part(&list, ','));
}

static void take_configured_voters(struct config *config, struct config_text *text)
{
	struct kmeta_bytes list = config_value(text, "controller.quorum.voters");
	struct kmeta_buffer *ids = &config->voters;

	config->lacks_voters = !text->is_set;
	while (list.size) {
		struct kmeta_bytes voter = config_part(&list, ',');
		const int32_t id = config_number(config_part(&voter, '@'), INT32_MAX);

		if (id < 0 || numbers_have(ids->at, ids->size / sizeof(id), id))
			continue;
		buffer_add(ids, &id, sizeof(id));
		numbers_sort(ids->at, ids->size / sizeof(id));
		if (id == config->node)
			config->voter_port = port_at_end(voter);
	}
}

/* What a node advertises is what others connect to. */
static void take_controller_port(struct config *config, struct config_text *text)
{
	static const char *const settings[] = { "listeners", "advertised.listeners" };
	struct kmeta_bytes names = config_value(text, "controller.listener.names");
	const struct kmeta_bytes first = config_part(&names, ',');
	char name[128] = "";

	memcpy(name, first.data, first.size < sizeof(name) ? first.size : 0);
	for (size_t i = 0; *name && i < sizeof(settings) / sizeof(*settings); i++)
		for (struct kmeta_bytes list = config_value(text, settings[i]); list.size;) {
			struct kmeta_bytes listener = config_part(&list, ',');

			if (is_in_any_case(config_part(&listener, ':'), name))
				config->controller_port = port_at_end(listener);
		}
}

static void take_config(struct config *config, struct config_text *text)
{
	int32_t min_isr;

	config->node = config_number(config_value(text, "node.id"), INT32_MAX);
	if (!text->is_set)
		config->node = config_number(config_value(text, "broker.id"), INT32_MAX);
	for (struct kmeta_bytes list = config_value(text, "process.roles"); list.size;) {
		const struct kmeta_bytes role = config_part(&list, ',');

		config->roles |= bytes_are(role, "broker")       ? 1u << KMETA_AS_BROKER
		                 : bytes_are(role, "controller") ? 1u << KMETA_AS_CONTROLLER
		                                                 : 0;
	}
	config->unstable =
		is_in_any_case(config_value(text, "unstable.feature.versions.enable"), "true");
	min_isr = config_number(config_value(text, "min.insync.replicas"), UINT16_MAX);
	config->min_isr = min_isr > 0 ? (uint16_t)min_isr : 0;
	take_configured_directories(config, text);
	take_configured_voters(config, text);
	take_controller_port(config, text);
}

/* Returns the text of the file if it is such settings, and else nothing. */
static struct kmeta_bytes settings_in(struct stream *s)
{
	static const char *const marks[] = { "process.roles", "log.dirs", "metadata.log.dir",
		                             "controller.quorum.voters" };
	struct kmeta_bytes text = { .size = stream_need(s, CONFIG_SAMPLE) }, value;

	if (!text.size || memchr(stream_at(s), '\0', text.size))
		return bytes_of("");
	text.size = stream_need(s, CONFIG_LIMIT);
	text.data = stream_at(s);
	/* A server lists its settings in its output too, in lines that Java would read as such. */
	if (text.size >= CONFIG_LIMIT ||
	    memmem(text.data, text.size, "Config values:", strlen("Config values:")) ||
	    memmem(text.data, text.size, "\tlog.dirs = ", strlen("\tlog.dirs = ")))
		return bytes_of("");
	for (size_t i = 0; i < sizeof(marks) / sizeof(*marks); i++)
		if (property_find(text, PROPERTY_LATIN1, bytes_of(marks[i]), &value))
			return text;
	return bytes_of("");
}

bool config_is_at(const char *path)
{
	struct kmeta_finding ignored; /* the command reports it */
	struct stream s;
	struct stat st;
	bool is_config;

	if (!strcmp(path, "-") || stat(path, &st) < 0 || !S_ISREG(st.st_mode) ||
	    st.st_size >= CONFIG_LIMIT || logdir_is_named(path) ||
	    stream_open(&s, path, path, false, &ignored) != KMETA_OK)
		return false;
	is_config = settings_in(&s).size > 0;
	stream_close(&s);
	return is_config;
}

static enum kmeta_status read_config(struct config *config, struct stream *s,
                                     struct kmeta_finding *why)
{
	struct config_text text = { .all = settings_in(s) };
	struct kmeta_bytes name;
	bool failed;

	if (stream_failure(s)) {
		*why = *stream_failure(s);
		return KMETA_FAILED;
	}
	if (!text.all.size)
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, s->name,
			"this is no server.properties: it sets neither process.roles nor log.dirs");
	if (property_is_malformed(text.all, &name))
		return finding_refuse(
			why, KMETA_BAD_SETTINGS, s->name,
			"Kafka cannot read this file: a \\u in it lacks its four digits");
	take_config(config, &text);
	failed = text.value.failed || config->directories.failed || config->voters.failed;
	kmeta_buffer_release(&text.value);
	return failed ? finding_memory(why) : KMETA_OK;
}

enum kmeta_status configs_read(struct configs *configs, const char *path, bool is_operand,
                               struct kmeta_finding *why)
{
	struct config *config =
		array_room(configs->at, &configs->capacity, configs->count + 1, sizeof(*config));
	enum kmeta_status status;
	struct stream s;

	if (!config)
		return finding_memory(why);
	configs->at = config;
	config += configs->count++;
	*config = (struct config){ .name = strdup(path),
		                   .path = path_is_read_once(path) ? NULL : realpath(path, NULL),
		                   .is_operand = is_operand,
		                   .voter_port = -1,
		                   .controller_port = -1 };
	if (!config->name)
		return finding_memory(why);
	if (stream_open(&s, path, path, false, why) != KMETA_OK)
		return KMETA_FAILED;
	status = read_config(config, &s, why);
	stream_close(&s);
	return status;
}

/* ---- several files, and their disks ---- */

bool configs_use(struct configs *configs, size_t config, const char *address)
{
	struct config_use *uses = array_room(configs->uses, &configs->uses_capacity,
	                                     configs->uses_count + 1, sizeof(*uses));
	char *copy = uses ? strdup(address) : NULL;

	configs->uses = uses ? uses : configs->uses;
	if (copy)
		uses[configs->uses_count++] = (struct config_use){ copy, config };
	return copy != NULL;
}

const struct config *configs_of_address(const struct configs *configs, const char *address)
{
	for (size_t i = 0; i < configs->uses_count; i++)
		if (!strcmp(configs->uses[i].address, address))
			return &configs->at[configs->uses[i].config];
	return NULL;
}

const struct config *configs_of_node(const struct configs *configs, int32_t node)
{
	for (size_t i = 0; node >= 0 && i < configs->count; i++)
		if (configs->at[i].node == node)
			return &configs->at[i];
	return NULL;
}

static int32_t node_of_address(const char *address)
{
	struct kmeta_finding ignored; /* the checks report it */
	struct kmeta_node node;

	return kmeta_node_read(address, &node, &ignored) == KMETA_OK ? node.id : -1;
}

static bool find_uses(struct configs *configs, const char *const *addresses, size_t count)
{
	const int32_t first = node_of_address(addresses[0]);
	bool takes_all = configs->count == 1 && !configs->at->is_operand;

	for (size_t i = 1; takes_all && i < count; i++)
		takes_all = node_of_address(addresses[i]) == first;
	for (size_t i = 0; i < count; i++) {
		const struct config *config =
			takes_all ? configs->at
				  : configs_of_node(configs, node_of_address(addresses[i]));

		if (config && !configs_of_address(configs, addresses[i]) &&
		    !configs_use(configs, (size_t)(config - configs->at), addresses[i]))
			return false;
	}
	return true;
}

bool configs_apply(struct configs *configs, const char *const *addresses, size_t count,
                   struct kmeta_verify_options *options)
{
	const unsigned both = 1u << KMETA_AS_BROKER | 1u << KMETA_AS_CONTROLLER;
	unsigned roles = 0;
	bool unstable = true;

	if (!configs->at || !count)
		return true;
	if (!find_uses(configs, addresses, count))
		return false;
	for (size_t i = 0; i < count; i++) {
		const struct config *config = configs_of_address(configs, addresses[i]);

		roles |= config && config->roles ? config->roles : both;
		unstable &= config && config->unstable;
	}
	if (!options->roles && roles != both)
		options->roles = roles;
	options->unstable |= unstable;
	for (size_t i = 0; i < configs->count && !options->static_voters_count; i++) {
		options->static_voters = (const int32_t *)(const void *)configs->at[i].voters.at;
		options->static_voters_count = configs->at[i].voters.size / sizeof(int32_t);
	}
	return true;
}

uint16_t configs_min_isr(const struct configs *configs)
{
	uint16_t highest = 0;

	for (size_t i = 0; i < configs->count; i++)
		if (configs->at[i].min_isr > highest)
			highest = configs->at[i].min_isr;
	return highest;
}

void configs_release(struct configs *configs)
{
	for (size_t i = 0; i < configs->count; i++) {
		free(configs->at[i].name);
		free(configs->at[i].path);
		kmeta_buffer_release(&configs->at[i].directories);
		kmeta_buffer_release(&configs->at[i].voters);
	}
	for (size_t i = 0; i < configs->uses_count; i++)
		free(configs->uses[i].address);
	free(configs->at);
	free(configs->uses);
	*configs = (struct configs){ 0 };
}
