/* SPDX-License-Identifier: Apache-2.0 */
/* effect.c: the tables of what is in effect: kmeta configs --all, and kmeta access. */
#include <stdlib.h>
#include <unistd.h>

#include "../common/output/absent.h"
#include "cluster/problems/rule.h"
#include "cluster/state/walk.h"
#include "core/base/entity_path.h"
#include "core/print/text_strings.h"
#include "core/record/decode.h"
#include "core/record/settings.h"
#include "core/select/filter.h"
#include "sheet.h"

struct effect_sheet {
	struct sheet sheet;
	struct inherited settings;
	enum setting_source last;
	struct access access;
	struct kmeta_buffer resources; /* of struct acl_resource */
	struct node_set brokers;
	bool names_resources, names_settings; /* some word does */
	size_t longest[ACCESS_CELLS];
};

/* ---- rows ---- */

struct effect_row {
	struct table_row row;
	const struct kmeta_bytes *cells;
	bool is_for_people, has_units;
};

static enum value_kind cell_of_effect(const struct table_cell *c)
{
	const struct effect_row *r = (const struct effect_row *)c->row;
	const struct kmeta_bytes cell = r->cells[c->column->number];

	if (!cell.data)
		return VALUE_NONE;
	if (!r->is_for_people || (!(c->column->flags & COLUMN_KEY) && text_is_tame(cell)) ||
	    bytes_are(cell, SECRET_HIDDEN))
		buffer_add(c->text, cell.data, cell.size);
	else
		text_string(c->text, cell);
	return VALUE_TEXT;
}

static enum value_kind cell_of_config(const struct table_cell *c)
{
	const struct effect_row *r = (const struct effect_row *)c->row;
	const size_t start = c->text->size;
	const enum value_kind kind = cell_of_effect(c);

	if (r->has_units)
		form_add_unit(c->text, start, r->cells[SETTINGS_NAME]);
	return kind;
}

/* What users have named is quoted unless it is one word. */
#define NAMED(name, cell) \
	{ name, cell_of_effect, NULL, cell, 0, COLUMN_TEXT | COLUMN_KEY | COLUMN_NAME, 0, NULL }
#define WORDED(name, cell) { name, cell_of_effect, NULL, cell, 0, COLUMN_TEXT, 0, NULL }

static const struct column setting_columns[] = {
	WORDED("type", SETTINGS_TYPE),
	NAMED("resource", SETTINGS_RESOURCE),
	{ "name", cell_of_effect, NULL, SETTINGS_NAME, 0, COLUMN_TEXT | COLUMN_KEY | COLUMN_ANSWER,
	  0, NULL },
	{ "value", cell_of_config, NULL, SETTINGS_VALUE, 0,
	  COLUMN_TEXT | COLUMN_KEY | COLUMN_ANSWER, 0, NULL },
	WORDED("source", SETTINGS_SOURCE),
};

static const struct column access_columns[] = {
	NAMED("principal", ACCESS_PRINCIPAL), WORDED("type", ACCESS_TYPE),
	NAMED("resource", ACCESS_RESOURCE),   WORDED("operation", ACCESS_OPERATION),
	WORDED("decision", ACCESS_DECISION),  WORDED("by", ACCESS_BY),
};

static const struct table_kind setting_table = { .columns = setting_columns,
	                                         .count = SETTINGS_CELLS };
const struct table_kind access_table = { .columns = access_columns, .count = ACCESS_CELLS };

static bool is_left_out_row(const struct effect_sheet *s, const struct kmeta_bytes *cells)
{
	const struct image *i = s->sheet.i;
	const struct kmeta_bytes name = cells[i->access ? ACCESS_RESOURCE : SETTINGS_RESOURCE];
	const struct subject topic = subject_of_topic(name, NULL);
	bool is_named = !s->names_settings;

	for (size_t w = 0; !is_named && w < i->words.count; w++)
		is_named = bytes_are(cells[SETTINGS_NAME], i->words.at[w].text);
	if (!bytes_are(cells[i->access ? ACCESS_TYPE : SETTINGS_TYPE], "topic"))
		return !is_named || i->common.filter->topics.count;
	return !is_named || (i->excludes_internal && topic_is_internal(name)) ||
	       !filter_judge(i->common.filter, &topic, image_topic_names(i->state));
}

static bool has_longest_cell(struct effect_sheet *s, const struct kmeta_bytes *cells)
{
	bool has = false;

	for (size_t c = 0; c < s->sheet.count; c++) {
		const unsigned cell = s->sheet.columns[c]->number;

		if (cells[cell].size > s->longest[cell]) {
			s->longest[cell] = cells[cell].size;
			has = true;
		}
	}
	return has;
}

static bool take_effect_row(void *context, const struct kmeta_bytes *cells)
{
	struct effect_sheet *s = context;
	struct image *i = s->sheet.i;
	const struct effect_row row = { .cells = cells,
		                        .is_for_people = i->format == IMAGE_TABLE,
		                        .has_units = i->common.flags & SHOW_FORMS && !i->sort };

	if (is_left_out_row(s, cells) ||
	    (sheet_has_measured_many(&s->sheet) && !has_longest_cell(s, cells)))
		return true;
	i->matches = true;
	sheet_take(&s->sheet, &row.row);
	return output_drain(&i->common.out);
}

static enum kmeta_status each_effect_row(struct sheet *sheet, struct kmeta_finding *why)
{
	struct effect_sheet *s = (struct effect_sheet *)sheet;
	const struct acl_resource *resources = (const void *)s->resources.at;
	const struct row_taker to = { take_effect_row, s };
	bool goes_on = true;

	if (sheet->i->access && !s->names_resources)
		access_all_rows(&s->access, to);
	for (size_t n = 0; goes_on && n < s->resources.size / sizeof(*resources); n++)
		goes_on = sheet->i->access
		                  ? access_rows(&s->access, resources[n], to)
		                  : inherited_rows(&s->settings, resources[n].name, s->last, to);
	for (size_t n = 0; goes_on && n < node_set_count(&s->brokers); n++)
		goes_on = !filter_wants_broker(sheet->i->common.filter,
		                               node_set_ids(&s->brokers)[n]) ||
		          inherited_broker_rows(&s->settings, node_set_ids(&s->brokers)[n], to);
	if (s->access.by.failed || s->settings.failed || s->resources.failed ||
	    s->brokers.ids.failed)
		return finding_memory(why);
	return KMETA_OK;
}

/* ---- words ---- */

static void add_asked(struct effect_sheet *s, struct acl_resource resource)
{
	buffer_add(&s->resources, &resource, sizeof(resource));
}

/* "text" is a name, an id or a pattern. False: no topic has it. */
static bool add_asked_topics(struct effect_sheet *s, const char *text)
{
	const struct kmeta_image *state = s->sheet.i->state;
	const struct topic *one = NULL, **all = NULL;
	struct topic_word word;
	size_t count = 0;

	s->resources.failed |= !topic_word_parse(&word, bytes_of(text));
	if (word.text && !word.partition)
		one = image_topic_of_word(state, &word);
	if (one && word.is_glob && !bytes_are(topic_name(one), word.text)) {
		all = walk_topics(state, &count);
		s->resources.failed |= !all;
	} else if (one) {
		add_asked(s, (struct acl_resource){ ON_TOPIC, topic_name(one) });
	}
	for (size_t t = 0; all && t < count; t++)
		if (topic_word_has_topic(&word, topic_name(all[t]), all[t]->id,
		                         (struct topic_names){ 0 }))
			add_asked(s, (struct acl_resource){ ON_TOPIC, topic_name(all[t]) });
	free(all);
	free(word.text);
	return one;
}

static bool add_asked_broker(struct effect_sheet *s, const char *word)
{
	const struct kmeta_image *state = s->sheet.i->state;
	const char *slash = strchr(word, '/');
	int64_t id;

	if (slash && kmeta_entity_kind_find(word, (size_t)(slash - word)) == KMETA_BROKER)
		word = slash + 1;
	if (!filter_decimal(word, strlen(word), &id) || id < 0 || id > INT32_MAX ||
	    !(image_has_node(state, KMETA_BROKER, (int32_t)id) ||
	      image_has_controller(state, (int32_t)id) ||
	      configs_of_node(state->files, (int32_t)id)))
		return false;
	node_set_add(&s->brokers, (int32_t)id);
	return true;
}

static void take_setting_word(struct effect_sheet *s, const char *word)
{
	struct acl_resource topic;
	bool is_found = add_asked_broker(s, word);

	resource_of_word(word, &topic);
	is_found |= topic.type == ON_TOPIC && add_asked_topics(s, (const char *)topic.name.data);
	if (!is_found && setting_find(SETTING_ANY, bytes_of(word))) {
		s->names_settings = true;
		return;
	}
	s->names_resources = true;
	if (!is_found && !word[strspn(word, "0123456789")])
		absent_name(&s->sheet.i->common, "broker or topic", word, "");
	else if (!is_found)
		absent_say(&s->sheet.i->common, s->sheet.i->state, word);
}

/* Returns what the rows assume, or NULL. */
static const char *choose_settings(struct effect_sheet *s)
{
	const struct image *i = s->sheet.i;
	const struct kmeta_filter *filter = i->common.filter;

	for (size_t w = 0; w < i->words.count; w++)
		take_setting_word(s, i->words.at[w].text);
	for (size_t n = 0;
	     !s->names_resources && filter->brokers.count && n < s->settings.scopes.count; n++)
		if (filter_wants_broker(filter, s->settings.scopes.at[n].broker))
			node_set_add(&s->brokers, s->settings.scopes.at[n].broker);
	if (!s->names_resources && !filter->brokers.count)
		add_asked_topics(s, filter->topics.count == 1 ? filter->topics.at[0]->text : "*");
	s->names_resources |= filter->topics.count > 0;
	image_say_absent_topics(s->sheet.i);
	node_set_sort(&s->brokers);
	for (size_t n = 0; n < node_set_count(&s->brokers); n++)
		if (!configs_of_node(i->state->files, node_set_ids(&s->brokers)[n]))
			return WITHOUT_FILE;
	return s->resources.size ? inherited_assumption(&s->settings) : NULL;
}

/* A right needs no topic: somebody may want to create it. */
static void take_resource_word(struct effect_sheet *s, const char *word)
{
	struct common *c = &s->sheet.i->common;
	struct acl_resource resource;

	s->names_resources = true;
	if ((!resource_of_word(word, &resource) && strpbrk(word, "/:")) || !resource.name.size ||
	    (resource.type == ON_CLUSTER && !bytes_are(resource.name, ACL_CLUSTER)))
		common_usage(
			c,
			"invalid resource '%s': use topic/NAME, group/NAME, "
			"transactional-id/NAME, delegation-token/ID, user/PRINCIPAL or cluster/" ACL_CLUSTER,
			word);
	if (resource.type == ON_TOPIC && add_asked_topics(s, (const char *)resource.name.data))
		return;
	if (resource.type == ON_TOPIC)
		common_note(c,
		            "topic '%s' does not exist; showing the access that would apply if "
		            "it did. If you meant a principal, use User:NAME",
		            (const char *)resource.name.data);
	add_asked(s, resource);
}

/* A pattern is not refused, since CN=*.example.com is a real name. */
static void note_literal_principal(struct common *c, const char *principal)
{
	if (principal && strpbrk(principal, "*?[") && strcmp(principal, ACL_EVERYBODY) != 0)
		common_note(
			c,
			"the principal '%s' is taken literally, not as a pattern; use kmeta acls to find the principals that match it",
			principal);
}

static bool names_principal(const struct image *i)
{
	FOR_EACH_IN (const struct target, word, &i->words)
		if (word->text[strcspn(word->text, ":/")] == ':')
			return true;
	return false;
}

/* Returns the principal of a bare name that an ACL has as a user, and no topic has. Otherwise NULL. */
static const char *principal_of_name(struct image *i, const char *word)
{
	struct kmeta_finding ignored; /* listing the access runs out of memory too */
	char *principal = common_allocated(&i->common, string_format("User:%s", word));
	const char *found = NULL;
	enum kmeta_status status;

	if (!image_topic_named(i->state, bytes_of(word)))
		FOR_EACH_ENTITY (acl, i->state, KMETA_ACL, &status, &ignored)
			if (!found && !kmeta_bytes_compare(fields_bytes(acl.fields, "principal"),
			                                   bytes_of(principal)))
				found = common_text(&i->common, principal);
	free(principal);
	return found;
}

static enum kmeta_status choose_access(struct effect_sheet *s, struct kmeta_finding *why)
{
	const struct image *i = s->sheet.i;
	const struct topic_words *topics = &i->common.filter->topics;
	const char *principal = NULL;
	bool names_resources;

	for (size_t w = 0; w < i->words.count; w++) {
		const char *word = i->words.at[w].text;

		if (!principal && word[strcspn(word, ":/")] == ':')
			principal = word;
		else if (principal || names_principal(i) ||
		         !(principal = principal_of_name(s->sheet.i, word)))
			take_resource_word(s, word);
	}
	note_literal_principal(&s->sheet.i->common, principal);
	names_resources = s->names_resources;
	for (size_t w = 0; w < topics->count && !names_resources; w++)
		take_resource_word(s, topics->at[w]->text);
	return access_open(&s->access, i->state, principal, i->host, why);
}

/* ---- the sheets ---- */

#define SETTINGS_OF_ONE "name value source"
#define ACCESS_OF_ONE   "principal operation decision by"

/* A terminal has no room to repeat the one resource that was asked for. */
static void choose_effect_columns(struct effect_sheet *s)
{
	const struct image *i = s->sheet.i;
	const size_t count =
		s->resources.size / sizeof(struct acl_resource) + node_set_count(&s->brokers);
	const bool is_brief = count == 1 && s->names_resources && i->format == IMAGE_TABLE &&
	                      !i->common.wide && isatty(STDOUT_FILENO);

	if (i->access)
		sheet_choose(&s->sheet, &access_table, is_brief ? ACCESS_OF_ONE : NULL);
	else
		sheet_choose(&s->sheet, &setting_table, is_brief ? SETTINGS_OF_ONE : NULL);
}

static void note_old_settings(const struct effect_sheet *s)
{
	const struct acl_resource *topics = (const void *)s->resources.at;
	const struct kmeta_image *old = s->sheet.i->state->old_settings;

	for (size_t n = 0; old && s->settings.scopes.releases & RELEASES_KEEPING_SETTINGS &&
	                   n < s->resources.size / sizeof(*topics);
	     n++)
		if (image_resource(old, RESOURCE_TOPIC, topics[n].name))
			common_note(&s->sheet.i->common,
			            "a broker may apply a deleted topic's configs to %.*s: see "
			            "kmeta image --problems",
			            BYTES_ARGS(topics[n].name));
}

/* The rows have what a running broker applies. */
static enum kmeta_status note_dynamic_settings(struct image *i, struct kmeta_finding *why)
{
	struct kmeta_causes *causes = NULL;
	const enum kmeta_status status = problems_of_start(i->state, &causes, why);
	const struct kmeta_problem_cause *cause;

	for (size_t n = 0; (cause = kmeta_causes_at(causes, n)); n++)
		if (cause->counts[KMETA_PROBLEM_SETTING_IGNORED])
			common_note(&i->common, "%s", cause->message);
		else if (cause->counts[KMETA_PROBLEM_START_DROPS_DEFAULTS])
			common_note(&i->common, "%s; %s", cause->message, cause->next);
	kmeta_causes_free(causes);
	return status;
}

static void release_effect_sheet(struct effect_sheet *s)
{
	inherited_release(&s->settings);
	access_release(&s->access);
	kmeta_buffer_release(&s->resources);
	node_set_release(&s->brokers);
}

enum kmeta_status image_print_effect(struct image *i, struct kmeta_finding *why)
{
	struct common *c = &i->common;
	struct effect_sheet s = { .sheet = { .i = i, .each_row = each_effect_row },
		                  .last = SOURCE_DEFAULT };
	enum kmeta_status status = KMETA_OK;

	if (i->access)
		status = choose_access(&s, why);
	else if (!inherited_open(&s.settings, i->state, c->flags))
		status = finding_memory(why);
	if (status == KMETA_OK) {
		const char *assumption =
			i->access ? access_assumption(&s.access) : choose_settings(&s);

		choose_effect_columns(&s);
		buffer_text(&c->out.buffer, i->format == IMAGE_JSON ? "{" : "");
		status = sheet_print(&s.sheet, why);
		output_flush(&c->out);
		if (!i->matches && !c->different)
			absent_nothing(c, s.access.principal.data
			                          ? "the principal has no access to any topic, and "
			                            "no ACLs on other resources"
			                          : "nothing matches");
		if (assumption)
			common_note(c, "%s", assumption);
		note_old_settings(&s);
	}
	if (status == KMETA_OK && !i->access)
		status = note_dynamic_settings(i, why);
	release_effect_sheet(&s);
	return status;
}

enum kmeta_status image_print_topic_settings(struct image *i, struct kmeta_bytes topic,
                                             struct kmeta_finding *why)
{
	struct effect_sheet s = { .sheet = { .i = i, .each_row = each_effect_row },
		                  .last = SOURCE_FILE };
	enum kmeta_status status;

	add_asked(&s, (struct acl_resource){ ON_TOPIC, topic });
	sheet_choose(&s.sheet, &setting_table, SETTINGS_OF_ONE);
	status = inherited_open(&s.settings, i->state, i->common.flags) ? sheet_print(&s.sheet, why)
	                                                                : finding_memory(why);
	note_old_settings(&s);
	release_effect_sheet(&s);
	return status;
}

static bool is_own_setting(void *context, const struct kmeta_bytes *cells)
{
	(void)context;
	return bytes_are(cells[SETTINGS_SOURCE], "topic");
}

void image_note_inherited(struct image *i)
{
	struct effect_sheet s = { .sheet.i = i };
	const bool room = inherited_open(&s.settings, i->state, 0);
	const bool brokers_inherit =
		i->state->files || image_resource(i->state, RESOURCE_BROKER, bytes_of(""));

	i->common.out.buffer.failed |= !room;
	for (size_t n = 0; room && n < i->words.count; n++) {
		const struct target *w = &i->words.at[n];
		const bool inherits =
			add_asked_topics(&s, w->text)
				? !w->found || !inherited_rows(
						       &s.settings, bytes_of(w->text), SOURCE_FILE,
						       (struct row_taker){ is_own_setting, NULL })
				: add_asked_broker(&s, w->text) && (!w->found || brokers_inherit);

		if (inherits)
			common_note(&i->common,
			            "'%s' has inherited configs; use --all to list them with "
			            "their sources",
			            w->text);
	}
	release_effect_sheet(&s);
}

enum kmeta_status image_note_overridden(struct image *i, struct kmeta_finding *why)
{
	enum kmeta_status status;

	FOR_EACH_ENTITY (quota, i->state, KMETA_QUOTA, &status, why)
		for (size_t w = 0; i->applying && w < i->words.count; w++) {
			if (!i->applying[w].image ||
			    !applying_is_overridden(&i->applying[w], &quota))
				continue;
			names_set_path(&i->path, &quota, 0);
			common_note(&i->common,
			            "%.*s never applies, because a user or (user, client-id) "
			            "quota takes precedence",
			            (int)i->path.size, i->path.at);
		}
	return status;
}
