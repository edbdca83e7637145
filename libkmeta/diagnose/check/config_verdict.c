/* SPDX-License-Identifier: Apache-2.0 */
/* config_verdict.c: turns the faults of the settings of a server into findings. */
#include "diagnose/check/config_verdict.h"

#include <stdlib.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/directory.h"
#include "core/base/path.h"
#include "diagnose/check/config_rules.h"
#include "diagnose/check/verdict.h"

/* Finding the nearest name takes time, and a server has some hundred settings at most. */
enum { NAMES_COMPARED = 2000, NAMES_SAID = 8, FILE_SHOWN = 60 };

struct config_speaker {
	const struct config *config;
	bool has_disk;
	struct findings *findings;
	struct kmeta_buffer text;
	struct misspelt {
		const struct config_entry *entry;
		const char *meant;
		bool is_said;
	} misspelt[NAMES_SAID];
	size_t misspelt_count;
};

static void find_misspelt_names(struct config_speaker *s)
{
	const struct config_text *text = &s->config->text;

	for (size_t i = 0; i < text->count && i < NAMES_COMPARED && s->misspelt_count < NAMES_SAID;
	     i++) {
		const char *meant = config_meant(text->at[i].name);

		if (meant && !config_entry(text, meant))
			s->misspelt[s->misspelt_count++] =
				(struct misspelt){ .entry = &text->at[i], .meant = meant };
	}
}

/* "entry" may be NULL. The end of a path tells most. */
static void put_config_place(struct config_speaker *s, const struct config_entry *entry)
{
	const char *name = s->config->name, *slash = strrchr(name, '/');

	if (path_is_read_once(name))
		name = "the configuration";
	else if (slash && strlen(name) > FILE_SHOWN)
		name = slash + 1;
	buffer_format(&s->text, "%.*s", FILE_SHOWN, name);
	if (entry)
		buffer_format(&s->text, ", line %d", entry->line);
	buffer_text(&s->text, ": ");
}

static void say_of_config(struct config_speaker *s, enum kmeta_code code)
{
	s->findings->failed |= s->text.failed;
	findings_add(s->findings, code, s->config->name, -1, -1, "%.*s", (int)s->text.size,
	             s->text.at);
	s->text.size = 0;
}

/* Kafka reads the mark as three characters of ISO-8859-1, which become a part of the first name. */
static bool has_byte_order_mark(const struct config_entry *entry)
{
	struct kmeta_bytes name = bytes_of(entry->name);

	return bytes_skip(&name, "\u00ef\u00bb\u00bf");
}

static void put_misspelling(struct config_speaker *s, const char *setting)
{
	for (struct misspelt *m = s->misspelt; m < s->misspelt + s->misspelt_count; m++)
		if (!strcmp(m->meant, setting)) {
			if (has_byte_order_mark(m->entry))
				buffer_format(
					&s->text,
					"; a byte order mark hides it on line %d, so save the file without one",
					m->entry->line);
			else
				buffer_format(&s->text, "; it is misspelled on line %d as %s",
				              m->entry->line,
				              config_shown(bytes_of(m->entry->name)).at);
			m->is_said = true;
		}
}

/*
 * An image or a start script may add any variable, and Bitnami's image has presets for all. Only the
 * verdict on a disk, which says that Kafka can start, takes the other images as they are published.
 */
static bool is_sure_fault(const struct config_speaker *s, const struct config_fault *fault)
{
	const enum config_form form = s->config->text.form;

	return !fault->missing || form == CONFIG_PROPERTIES ||
	       (form == CONFIG_VARIABLES && s->has_disk);
}

static void say_config_fault(struct config_speaker *s, const struct config_fault *fault,
                             release_set possible, bool stops)
{
	const struct config_entry *entry = config_entry(&s->config->text, fault->setting);
	const struct release_range range = releases_range(fault->refusing & possible);

	put_config_place(s, entry);
	buffer_format(&s->text, "%s %s", fault->setting, fault->clause);
	put_misspelling(s, fault->setting);
	if (fault->missing && s->config->text.form != CONFIG_PROPERTIES)
		buffer_format(&s->text, " (unless the container image sets %s)",
		              entry ? fault->missing : "it");
	if (possible & ~fault->refusing) {
		buffer_text(&s->text, " (for ");
		verdict_put_releases(&s->text, release_series(range.first),
		                     release_series(range.last));
		buffer_char(&s->text, ')');
	}
	say_of_config(s, !is_sure_fault(s, fault) ? KMETA_NOT_CHECKED
	                 : stops                  ? KMETA_BAD_SETTINGS
	                                          : KMETA_ODD_SETTINGS);
}

static void say_misspelt_names(struct config_speaker *s)
{
	for (const struct misspelt *m = s->misspelt; m < s->misspelt + s->misspelt_count; m++)
		if (!m->is_said) {
			put_config_place(s, m->entry);
			if (has_byte_order_mark(m->entry))
				buffer_format(
					&s->text,
					"a byte order mark hides %s from Kafka, so save the file without one",
					m->meant);
			else
				buffer_format(&s->text, "Kafka ignores %s; did you mean %s?",
				              config_shown(bytes_of(m->entry->name)).at, m->meant);
			say_of_config(s, KMETA_ODD_SETTINGS);
		}
}

static void say_unchecked_values(struct config_speaker *s)
{
	const struct config_text *text = &s->config->text;
	size_t count = 0;

	FOR_EACH_IN (const struct config_entry, e, text) {
		if (!config_is_unchecked(e) || ++count > NAMES_SAID)
			continue;
		if (count == 1)
			put_config_place(s, NULL);
		buffer_format(&s->text, "%s%s", count > 1 ? ", " : "not checked: ", e->name);
	}
	if (count > NAMES_SAID)
		buffer_format(&s->text, " and %zu more", count - NAMES_SAID);
	if (!count)
		return;
	buffer_format(&s->text, " (value is resolved at runtime or has more than %d items)",
	              CONFIG_ITEMS);
	say_of_config(s, KMETA_NOT_CHECKED);
}

/* Kubernetes sets NAME_PORT in every pod for each Service. */
static void say_service_port(struct config_speaker *s)
{
	const struct config_entry *entry = config_entry(&s->config->text, "port");

	if (!entry || s->config->text.form != CONFIG_VARIABLES)
		return;
	put_config_place(s, entry);
	buffer_text(&s->text,
	            "Confluent's image fails to start if KAFKA_PORT is set. If the variable "
	            "comes from a Service named kafka, set enableServiceLinks: false in the pod "
	            "spec");
	say_of_config(s, KMETA_NOT_CHECKED);
}

/* The rules know only the last release of each series, and 3.9.1 has corrected this. */
static void say_address_of_3_9_0(struct config_speaker *s)
{
	struct kmeta_bytes address = s->config->controller;

	if (!bytes_are(config_part(&address, ':'), "0.0.0.0"))
		return;
	put_config_place(s, config_entry(&s->config->text, "listeners"));
	buffer_text(&s->text,
	            "Kafka 3.9.0 rejects 0.0.0.0 for the controller listener: leave the host "
	            "empty instead");
	say_of_config(s, KMETA_NOT_CHECKED);
}

release_set config_verdict(const struct config *config, release_set possible, bool has_disk,
                           struct findings *findings)
{
	struct config_speaker s = { .config = config, .has_disk = has_disk, .findings = findings };
	struct config_faults faults = { 0 };
	release_set taking = RELEASES_ALL, refusing_surely = 0;

	config_find_faults(&config->text, &faults);
	find_misspelt_names(&s);
	FOR_EACH_IN (const struct config_fault, f, &faults) {
		taking &= ~f->refusing;
		refusing_surely |= is_sure_fault(&s, f) ? f->refusing : 0;
	}
	/* No rule is known for releases before those of production. */
	possible &= possible & CONFIG_RELEASES ? CONFIG_RELEASES : possible;
	FOR_EACH_IN (const struct config_fault, f, &faults)
		if (f->refusing & possible)
			say_config_fault(&s, f, possible, !(possible & ~refusing_surely));
	say_misspelt_names(&s);
	say_unchecked_values(&s);
	say_service_port(&s);
	if (possible & taking & RELEASE_ONLY(KAFKA_3_9))
		say_address_of_3_9_0(&s);
	kmeta_buffer_release(&s.text);
	return taking & (taking & RELEASE_ONLY(KAFKA_PRODUCTION) ? taking : CONFIG_RELEASES);
}

static bool is_empty_directory(const char *path)
{
	bool has_entry = false;
	int error;

	FOR_EACH_FILE (entry, stream, path, &error)
		if ((has_entry =
		             strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0))
			break;
	return !has_entry && !error;
}

/* A mount point stays, and is empty. The paths of a pipe are those of another host or a container. */
const char *config_find_unmounted(const struct config *config)
{
	for (const char *at = NULL; config->path && (at = config_next_directory(config, at));) {
		/* In C23, musl 1.2.3 cannot declare dirname(): its <libgen.h> contradicts its <string.h>. */
		const size_t size = (size_t)((const char *)path_last_component(at).data - at);
		char *parent = access(at, F_OK) < 0 ? strndup(at, size) : NULL;
		const bool is_empty = parent && is_empty_directory(size ? parent : ".");

		free(parent);
		if (is_empty)
			return at;
	}
	return NULL;
}
