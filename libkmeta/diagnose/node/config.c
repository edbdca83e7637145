/* SPDX-License-Identifier: Apache-2.0 */
/* config.c: reads the settings of servers, and notes the disks that each is for. */
#include "diagnose/node/config.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "cluster/state/side_text.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/base/property.h"
#include "core/log/logdir.h"
#include "diagnose/node/output.h"

/* A file with certificates in it has some ten kibibytes. */
enum { CONFIG_LIMIT = 1 << 20, CONFIG_SAMPLE = 256, PORT_MOST = 65535 };

/* ---- values ---- */

static int32_t port_at_end(struct kmeta_bytes address)
{
	size_t start = address.size;

	while (start && address.data[start - 1] != ':')
		start--;
	return side_text_natural((struct kmeta_bytes){ address.data + start, address.size - start },
	                         PORT_MOST);
}

/* Also if only a provider knows the value. */
static bool config_has(const struct config *config, const char *name)
{
	const struct config_entry *entry = config_entry(&config->text, name);

	return entry && entry->value.size;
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
	if (!path.size || config->directories.failed)
		return;
	for (const char *at = NULL; (at = config_next_directory(config, at));)
		if (bytes_are(path, at))
			return;
	buffer_add(&config->directories, path.data, path.size);
	buffer_char(&config->directories, '\0');
}

/* An image has a default of its own. */
static struct kmeta_bytes configured_log_dirs(const struct config *config)
{
	if (config_has(config, "log.dirs"))
		return config_value(&config->text, "log.dirs");
	if (config_has(config, "log.dir") || config->text.form != CONFIG_PROPERTIES)
		return config_value(&config->text, "log.dir");
	return bytes_of("/tmp/kafka-logs");
}

static bool stat_configured(struct kmeta_bytes path, struct stat *st)
{
	char name[PATH_MAX];

	/* WebAssembly may know no inodes. */
	return path.size && snprintf(name, sizeof(name), "%.*s", BYTES_ARGS(path)) < PATH_MAX &&
	       stat(name, st) == 0 && st->st_ino;
}

/* The config of another machine has only its text to compare. */
static bool is_same_directory(struct kmeta_bytes one, struct kmeta_bytes other)
{
	struct stat a, b;

	return bytes_equal(one, other) || (stat_configured(one, &a) && stat_configured(other, &b) &&
	                                   a.st_ino == b.st_ino && a.st_dev == b.st_dev);
}

/* A node that is only a controller needs all directories too. */
static void take_configured_directories(struct config *config)
{
	const struct kmeta_bytes metadata =
		path_trim_slashes(config_value(&config->text, "metadata.log.dir"));

	config->may_keep_log_apart = config_has(config, "metadata.log.dir");
	if (config->may_keep_log_apart && !metadata.size)
		return;
	add_configured_directory(config, metadata);
	for (struct kmeta_bytes list = configured_log_dirs(config); list.size;) {
		const struct kmeta_bytes path = path_trim_slashes(config_part(&list, ','));

		config->may_keep_log_apart &= !is_same_directory(path, metadata);
		add_configured_directory(config, path);
	}
}

static void take_configured_voters(struct config *config)
{
	struct kmeta_bytes list = config_value(&config->text, "controller.quorum.voters");
	struct kmeta_buffer *ids = &config->voters;

	config->lacks_voters = !config_has(config, "controller.quorum.voters");
	if (list.size &&
	    config_is_unchecked(config_entry(&config->text, "controller.quorum.voters")))
		return;
	while (list.size) {
		struct kmeta_bytes voter = config_part(&list, ',');
		const int32_t id = side_text_natural(config_part(&voter, '@'), INT32_MAX);

		if (id < 0 || numbers_have(ids->at, ids->size / sizeof(id), id))
			continue;
		buffer_add(ids, &id, sizeof(id));
		numbers_sort(ids->at, ids->size / sizeof(id));
		if (id == config->node)
			config->voter_port = port_at_end(voter);
	}
}

/* What a node advertises is what others connect to. */
static void take_controller_port(struct config *config)
{
	static const char *const settings[] = { "listeners", "advertised.listeners" };
	struct kmeta_bytes names = config_value(&config->text, "controller.listener.names");
	const struct kmeta_bytes name = config_part(&names, ',');

	for (size_t i = 0; name.size && i < sizeof(settings) / sizeof(*settings); i++)
		for (struct kmeta_bytes list = config_value(&config->text, settings[i]);
		     list.size;) {
			struct kmeta_bytes listener = config_part(&list, ',');

			if (!config_is_word(config_part(&listener, ':'), name) || listener.size < 2)
				continue;
			config->controller = (struct kmeta_bytes){ listener.data + strlen("//"),
				                                   listener.size - strlen("//") };
			config->controller_port = port_at_end(listener);
		}
}

static void take_config(struct config *config)
{
	config->node = side_text_natural(config_value(&config->text, "node.id"), INT32_MAX);
	if (!config_has(config, "node.id"))
		config->node =
			side_text_natural(config_value(&config->text, "broker.id"), INT32_MAX);
	for (struct kmeta_bytes list = config_value(&config->text, "process.roles"); list.size;) {
		const struct kmeta_bytes role = config_part(&list, ',');

		config->roles |= bytes_are(role, "broker")       ? 1u << KMETA_AS_BROKER
		                 : bytes_are(role, "controller") ? 1u << KMETA_AS_CONTROLLER
		                                                 : 0;
	}
	config->unstable = config_is_word(
		config_value(&config->text, "unstable.feature.versions.enable"), bytes_of("true"));
	config->has_controller = config->roles & 1u << KMETA_AS_CONTROLLER;
	config->lacks_broker = config->roles == 1u << KMETA_AS_CONTROLLER;
	take_configured_directories(config);
	take_configured_voters(config);
	take_controller_port(config);
}

/* Returns what to say to a file that describes containers. NULL: it is none. */
static const char *hint_for_yaml(struct kmeta_bytes text)
{
	static const struct {
		const char *key, *hint;
	} kinds[] = {
		{ "services:",
		  "this is a Compose file; pass the container's environment instead (works for "
		  "stopped containers too): docker inspect -f '{{range .Config.Env}}{{println "
		  ".}}{{end}}' \"$CONTAINER\" | kmeta -" },
		{ "apiVersion:",
		  "this is a Kubernetes manifest; pass the pod's environment instead (works for "
		  "crashing pods too): kubectl set env \"pod/$POD\" --list --resolve | kmeta -" },
	};

	for (struct kmeta_bytes line; side_text_line(&text, &line);)
		for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++)
			if (bytes_begin_with(line, bytes_of(kinds[i].key)))
				return kinds[i].hint;
	return NULL;
}

/* Returns the text of the file if it is such settings or describes containers, and else nothing. */
static struct kmeta_bytes settings_in(struct stream *s)
{
	struct kmeta_bytes text = { .size = stream_need(s, CONFIG_SAMPLE) };

	if (!text.size || memchr(stream_at(s), '\0', text.size))
		return bytes_of("");
	text.size = stream_need(s, CONFIG_LIMIT);
	text.data = stream_at(s);
	if (text.size >= CONFIG_LIMIT)
		return bytes_of("");
	if (hint_for_yaml(text))
		return text;
	/* A server and its start script list the settings in their output too. */
	if (server_output_is_in(text) || bytes_find(text, "\tlog.dirs = "))
		return bytes_of("");
	return config_form_of(text) != CONFIG_NONE ? text : bytes_of("");
}

bool config_is_in(struct stream *s)
{
	return settings_in(s).size > 0;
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
	is_config = config_is_in(&s);
	stream_close(&s);
	return is_config;
}

static enum kmeta_status read_config(struct config *config, struct stream *s,
                                     struct kmeta_finding *why)
{
	const struct kmeta_bytes text = settings_in(s);
	struct kmeta_bytes name;

	if (stream_failure(s)) {
		*why = *stream_failure(s);
		return KMETA_FAILED;
	}
	if (!text.size)
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, s->name,
			"not a server.properties file: no process.roles or log.dirs found, "
			"either as a property or as a KAFKA_ variable");
	if (hint_for_yaml(text))
		return finding_refuse(why, KMETA_BAD_ARGUMENT, s->name, "%s", hint_for_yaml(text));
	if (!config_text_take(&config->text, text))
		return finding_memory(why);
	if (config->text.form == CONFIG_PROPERTIES && property_is_malformed(text, &name))
		return finding_refuse(why, KMETA_BAD_SETTINGS, s->name,
		                      "Kafka cannot read this file: malformed \\uXXXX escape");
	if (config->text.form == CONFIG_PROPERTIES && !path_is_read_once(s->name))
		config->path = realpath(s->name, NULL);
	take_config(config);
	return config->directories.failed || config->voters.failed ? finding_memory(why) : KMETA_OK;
}

static void release_config(struct config *config)
{
	free(config->name);
	free(config->path);
	config_text_release(&config->text);
	kmeta_buffer_release(&config->directories);
	kmeta_buffer_release(&config->voters);
}

enum kmeta_status configs_take(struct configs *configs, struct stream *s, bool is_operand,
                               struct kmeta_finding *why)
{
	struct config *config;

	if (!ARRAY_RESERVE(configs->at, configs->capacity, configs->count + 1))
		return finding_memory(why);
	config = &configs->at[configs->count];
	*config = (struct config){ .name = strdup(s->name),
		                   .is_operand = is_operand,
		                   .voter_port = -1,
		                   .controller_port = -1 };
	if ((config->name ? read_config(config, s, why) : finding_memory(why)) != KMETA_OK) {
		release_config(config);
		return KMETA_FAILED;
	}
	configs->count++;
	return KMETA_OK;
}

enum kmeta_status configs_read(struct configs *configs, const char *path, bool is_operand,
                               struct kmeta_finding *why)
{
	enum kmeta_status status;
	struct stream s;

	if (stream_open(&s, path, path, false, why) != KMETA_OK)
		return KMETA_FAILED;
	status = configs_take(configs, &s, is_operand, why);
	stream_close(&s);
	return status;
}

/* ---- several files, and their disks ---- */

bool config_is_for_dynamic_quorum(const struct config *config)
{
	return config && config->lacks_voters &&
	       config_entry(&config->text, "controller.quorum.bootstrap.servers");
}

bool configs_use(struct configs *configs, size_t config, const char *address)
{
	const bool room =
		ARRAY_RESERVE(configs->uses, configs->uses_capacity, configs->uses_count + 1);
	char *copy = room ? strdup(address) : NULL;

	if (copy)
		configs->uses[configs->uses_count++] = (struct config_use){ copy, config };
	return copy != NULL;
}

const struct config *configs_of_address(const struct configs *configs, const char *address)
{
	for (size_t i = 0; configs && i < configs->uses_count; i++)
		if (!strcmp(configs->uses[i].address, address))
			return &configs->at[configs->uses[i].config];
	return NULL;
}

size_t configs_count_directories(const struct configs *configs, int32_t node)
{
	const struct config *config = configs_of_node(configs, node);
	size_t count = 0;

	for (const char *at = NULL; config && (at = config_next_directory(config, at));)
		count++;
	return count;
}

void configs_release(struct configs *configs)
{
	for (size_t i = 0; i < configs->count; i++)
		release_config(&configs->at[i]);
	for (size_t i = 0; i < configs->uses_count; i++)
		free(configs->uses[i].address);
	free(configs->at);
	free(configs->uses);
	*configs = (struct configs){ 0 };
}
