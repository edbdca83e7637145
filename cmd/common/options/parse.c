/* SPDX-License-Identifier: Apache-2.0 */
/* parse.c: parses the command line with the table of options. */
#include <assert.h>
#include <ctype.h>
#include <getopt.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "../command.h"
#include "core/base/near.h"
#include "core/base/quote.h"
#include "core/base/typed.h"

/*
 * getopt_long() returns a letter, a number from FIRST_NUMBER on for a long name, or OPERAND.
 * "-@500" is standard input up to a point, and "-/data" a directory in its archive: operands too.
 */
enum { FIRST_NUMBER = UCHAR_MAX + 1, OPERAND = 1 };

/* The table in the form for getopt_long(), and the options that were given. */
struct parse {
	const struct command_option *options[OPTIONS_LIMIT];
	/* Only the name in the current word, since getopt_long() would accept prefixes of others. */
	struct option longs[2];
	const char *alias_value; /* that the current word implies; NULL: none */
	char letters[2 * OPTIONS_LIMIT + 12];
	size_t count;
	bool given[OPTIONS_LIMIT];
	const char *lists[OPTIONS_LIMIT]; /* the values of each list so far; NULL: none */
};

static void list_options(struct parse *p, const struct command *command)
{
	const struct command_option *o;
	size_t at = (size_t)snprintf(p->letters, sizeof(p->letters), "-:@::/::");

	for (; (o = command_option_at(command, p->count)); p->count++) {
		assert(p->count < OPTIONS_LIMIT);
		p->options[p->count] = o;
		if (o->letter)
			p->letters[at++] = o->letter;
		if (o->letter && o->argument)
			p->letters[at++] = ':';
	}
}

/* ---- values ---- */

/* Writes "a, b or c". */
static void join_words(const struct command_option *option, char *text, size_t size)
{
	struct option_word word = option_word(option, 0);
	size_t at = 0;

	*text = '\0';
	for (size_t i = 0; *word.word; i++) {
		const struct option_word next = option_word(option, i + 1);
		const int n = snprintf(text + at, size - at, "%s%s",
		                       !i           ? ""
		                       : *next.word ? ", "
		                                    : " or ",
		                       word.word);

		at += n > 0 && (size_t)n < size - at ? (size_t)n : 0;
		word = next;
	}
}

/* The number of the word, or -1. */
static int find_word(const struct command_option *option, const char *text, size_t size)
{
	struct option_word word;

	for (size_t i = 0; *(word = option_word(option, i)).word; i++)
		if (strlen(word.word) == size && !strncasecmp(word.word, text, size))
			return (int)i;
	return option->find ? option->find(text, size) : -1;
}

static int option_choice(const struct common *c, const struct command_option *option,
                         const char *value)
{
	const int number = find_word(option, value, strlen(value));
	char all[512];

	if (number >= 0)
		return number;
	if (!strcmp(option->name, "output") && strpbrk(value, "./"))
		common_usage(c, "-o sets the format; to write to a file, use %s%s",
		             command_writes(c->command) ? "--out="
		             : find_word(option, "json", strlen("json")) >= 0 &&
		                             strstr(value, ".json")
		                     ? "-o json >"
		                     : ">",
		             quote_path(value).at);
	join_words(option, all, sizeof(all));
	if (c->command->csv_example && !strcmp(option->name, "output") && !strcasecmp(value, "csv"))
		common_usage(c, "--output: expected %s, got '%s'. For CSV, run: %s", all, value,
		             c->command->csv_example);
	common_usage(c, "--%s: expected %s, got '%s'", option->name, all, value);
}

static _Noreturn void refuse_item(const struct common *c, const struct command_option *option,
                                  struct kmeta_bytes item)
{
	char all[1024];

	join_words(option, all, sizeof(all));
	common_usage(c, "--%s: '%.*s' is not a valid %s: use %s", option->name, BYTES_ARGS(item),
	             option->value, all);
}

void option_choose(const struct common *c, const struct command_option *option, const char *value,
                   bool *chosen)
{
	bool any = false;

	for (struct kmeta_bytes list = bytes_of(value), item; typed_item(&list, &item);) {
		const int number = find_word(option, (const char *)item.data, item.size);

		if (number < 0)
			refuse_item(c, option, item);
		any = chosen[number] = true;
	}
	if (!any)
		refuse_item(c, option, bytes_of(value));
}

unsigned option_set(const struct common *c, const struct command_option *option, const char *value)
{
	bool chosen[sizeof(unsigned) * CHAR_BIT] = { 0 };
	unsigned set = 0;

	option_choose(c, option, value, chosen);
	for (size_t number = 0; number < sizeof(chosen); number++)
		set |= (unsigned)chosen[number] << number;
	return set;
}

int64_t option_number(const struct common *c, const struct command_option *option,
                      const char *value)
{
	const int64_t most = option->most ? option->most : INT64_MAX;
	/* Numbers with a limit are mostly ids, so 101,102 is meant as a list. */
	const struct kmeta_bytes text = typed_trim(bytes_of(value));
	const bool is_list = option->most && strcspn((const char *)text.data, ", ") < text.size;
	int64_t number;

	if (!is_list && typed_number(text, &number) && number >= option->least && number <= most)
		return number;
	if (option->most)
		common_usage(c, "--%s: expected a number from %lld to %lld, got '%s'", option->name,
		             (long long)option->least, (long long)most, value);
	common_usage(c, "--%s: expected a %s, got '%s'", option->name, option->value, value);
}

const char *option_join(struct common *c, const char *earlier, const char *value)
{
	size_t size;
	char *both;

	if (!earlier || !value)
		return earlier ? earlier : value;
	size = strlen(earlier) + strlen(value) + sizeof(",");
	both = common_memory(c, size);
	snprintf(both, size, "%s,%s", earlier, value);
	return both;
}

/* ---- targets ---- */

static void store_number(void *target, size_t size, int64_t number)
{
	const int32_t small = (int32_t)number;

	assert(size == sizeof(small) || size == sizeof(number));
	memcpy(target, size == sizeof(small) ? (const void *)&small : &number, size);
}

static void append_value(const struct common *c, struct option_list *list,
                         const struct command_option *option, const char *value)
{
	list->at = common_allocated(c, realloc(list->at, (list->count + 1) * sizeof(*list->at)));
	list->at[list->count++] = (struct option_value){ option, value };
}

static void store_value(struct common *c, const struct command_option *option, const char *value)
{
	void *target = (char *)c + option->at;

	switch (option->target) {
	case OPTION_TAKE:
		option->take(c, option, value);
		break;
	case OPTION_FLAG:
		*(bool *)target = true;
		break;
	case OPTION_BITS:
		*(unsigned *)target |= option->bits;
		break;
	case OPTION_NUMBER:
		store_number(target, option->size, option_number(c, option, value));
		break;
	case OPTION_WORD:
		store_number(target, sizeof(int), option_choice(c, option, value));
		break;
	case OPTION_SET:
		*(unsigned *)target = option_set(c, option, value);
		break;
	case OPTION_TEXT:
		*(const char **)target = value;
		break;
	case OPTION_LIST:
		append_value(c, target, option, value);
		break;
	case OPTION_ADDRESS:
	case OPTION_HOST:
		assert(false); /* take_option() has the list for them */
	}
}

/* ---- the command line ---- */

/* NULL: the command has none of this name. */
static const struct command_option *option_named(const struct parse *p, const char *name)
{
	for (size_t i = 0; i < p->count; i++)
		if (!strcmp(p->options[i]->name, name))
			return p->options[i];
	return NULL;
}

/* For an unknown option that people expect: returns what does the same in this command, or NULL. */
static const char *same_elsewhere(const struct common *c, const struct parse *p, const char *word)
{
	static const struct {
		const char *words, *here, *hint;
	} others[] = {
		{ " time from ", "since", "; did you mean --since?" },
		{ " to at ", "until", "; did you mean --until?" },
		{ " time since until from at ", "[@POINT]",
		  "; append the offset or time to the input, as in DIR@14:05" },
		{ " time ", "partitions",
		  "; for an earlier time, use kmeta image --problems with --until=TIME or INPUT@TIME" },
		{ " top ", "sort",
		  "; use --limit=N (-n N) for the first rows; --sort=-partitions puts the largest topics first" },
		{ " top ", "limit", "; did you mean --limit?" },
		{ " topics ", "topic", "; did you mean --topic?" },
		{ " leader ", "leaderless",
		  "; use --broker=ID to select a broker's partitions, or --sort=leader to sort by leader" },
		{ " skip ", "not-type", "; use --not-type=TYPE to exclude records" },
		{ " principal ", "access",
		  "; name it after the input, as in kmeta acls DIR User:bob" },
		{ " exclude ", "not-type", "; did you mean --not-type or --not-topic?" },
		{ " exclude ", "not-topic", "; did you mean --not-topic?" },
		{ " skip-noop skip-noops skip-no-op skip-no-ops no-noop no-noops no-no-ops no-op no-ops noop noops "
		  "hide-noop hide-noops hide-no-ops exclude-noop exclude-noops ignore-noop ignore-noops without-noops ",
		  "fold",
		  "; use --fold to print each run of no-ops as one line, or --not-type=NO_OP to omit them" },
		{ " pretty ", "json", "; for indented JSON, use --json | jq ." },
		{ " count ", "no-headers",
		  "; to count the rows of a table, use --no-headers | wc -l" },
		{ " count ", "json", "; to count lines, use | wc -l" },
		{ " grep ", "json", "; to search the output, use | grep" },
		{ " pretty count grep ", "help", "; it is an option of kmeta dump" },
		{ " describe list ", "PATH-GLOB",
		  ": use kmeta topics DIR to list topics, or kmeta topics DIR NAME to describe "
		  "one" },
		{ " index-sanity-check verify-index-only ", "files",
		  ": use kmeta verify DIR to check the indexes" },
		{ " offsets-decoder transaction-log-decoder share-group-state-decoder remote-log-metadata-decoder key-decoder-class value-decoder-class ",
		  "files",
		  ": kmeta reads only the metadata log; use kafka-dump-log for other topics" },
	};
	char name[40];

	snprintf(name, sizeof(name), " %.*s ", (int)strcspn(word + 2, "="), word + 2);
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		if (strstr(others[i].words, name) && (option_named(p, others[i].here) ||
		                                      strstr(c->command->synopsis, others[i].here)))
			return others[i].hint;
	return NULL;
}

static _Noreturn void refuse_name(const struct common *c, const struct parse *p, const char *word)
{
	const char *same = same_elsewhere(c, p, word);
	struct kmeta_buffer nearest = { 0 };
	struct near near;
	char name[64];

	if (same)
		common_usage(c, "unknown option '%s'%s", word, same);
	near_begin(&near, word, strcspn(word, "="));
	for (size_t i = 0; i < p->count; i++) {
		snprintf(name, sizeof(name), "--%s", p->options[i]->name);
		near_add(&near, name, strlen(name));
	}
	near_put(&near, &nearest);
	common_usage(c, "unknown option '%s'%s", word, buffer_string(&nearest));
}

static _Noreturn void refuse_option(const struct common *c, const char *word)
{
	if (optopt < FIRST_NUMBER)
		common_usage(c, "unknown option -%c", optopt);
	common_usage(c, "'%s' does not take a value", word);
}

static size_t option_index(const struct parse *p, int id)
{
	size_t i = 0;

	if (id >= FIRST_NUMBER)
		return (size_t)(id - FIRST_NUMBER);
	while (p->options[i]->letter != id)
		i++;
	return i;
}

static bool option_is_given(const struct parse *p, const char *name, size_t size)
{
	for (size_t i = 0; i < p->count; i++)
		if (strlen(p->options[i]->name) == size &&
		    !strncmp(p->options[i]->name, name, size))
			return p->given[i];
	assert(false); /* "excludes" has an unknown option */
	return false;
}

static void check_excluded(const struct common *c, const struct parse *p,
                           const struct command_option *option)
{
	for (struct kmeta_bytes names = bytes_of(option->excludes); names.size;) {
		const struct kmeta_bytes name = bytes_take_until(&names, ' ');

		if (option_is_given(p, (const char *)name.data, name.size))
			common_usage(c, "--%s and --%.*s cannot be combined", option->name,
			             BYTES_ARGS(name));
	}
}

/* Words that people type for an option. */
static const struct {
	const char *word, *option, *value;
} option_aliases[] = {
	{ "format", "output", NULL },         { "csv", "output", "csv" },
	{ "batches", "batch", NULL },         { "exclude-type", "not-type", NULL },
	{ "kafka-version", "release", NULL }, { "html", "output", "html" },
};

/* Gives getopt_long() the option that a word such as --name=value names in full. */
static void offer_name(const struct common *c, struct parse *p, const char *word)
{
	const struct kmeta_bytes typed = bytes_at(word + 2, strcspn(word + 2, "="));
	const char *alias = NULL, *meant = NULL;

	for (size_t i = 0; i < sizeof(option_aliases) / sizeof(option_aliases[0]); i++)
		if (bytes_are(typed, option_aliases[i].word)) {
			alias = option_aliases[i].word;
			meant = option_aliases[i].option;
			p->alias_value = option_aliases[i].value;
		}
	for (size_t i = 0; i < p->count; i++) {
		const struct command_option *o = p->options[i];

		if (!bytes_are(meant ? bytes_of(meant) : typed, o->name))
			continue;
		p->longs[0] = (struct option){ alias ? alias : o->name,
			                       p->alias_value || !o->argument ? no_argument
			                       : o->is_optional               ? optional_argument
			                                                      : required_argument,
			                       NULL, FIRST_NUMBER + (int)i };
		return;
	}
	refuse_name(c, p, word);
}

static void insert_operand(struct common *c, size_t at, char *word)
{
	if (!*word)
		common_usage(c, "an argument is empty; check for an unset shell variable");
	memmove(c->typed + at + 1, c->typed + at, (c->typed_count++ - at) * sizeof(*c->typed));
	c->typed[at] = word;
	append_value(c, &c->parsed, NULL, word);
}

/* A word may be a list of addresses. */
static void make_room_for_operands(struct common *c, int argc, char **argv)
{
	size_t room = (size_t)argc;

	for (int i = 1; i < argc; i++)
		for (const char *at = argv[i]; (at = strpbrk(at, ",\r\n")) != NULL; at++)
			room++;
	c->typed = common_allocated(c, calloc(room + 1, sizeof(*c->typed)));
}

/* Ends each item in place, when the next one has been found. */
static void insert_addresses(struct common *c, char *list)
{
	struct kmeta_bytes left = bytes_of(list), item, next = { 0 };
	bool has_item = typed_item(&left, &item);

	c->has_address_list = true;
	if (!has_item)
		common_usage(c, "empty file list; check for an unset shell variable");
	for (; has_item; item = next) {
		char *word = list + ((const char *)item.data - list);

		has_item = typed_item(&left, &next);
		word[item.size] = '\0';
		insert_operand(c, c->named_addresses++, word);
	}
}

/* A list that is given again adds to the earlier ones. The other targets collect by themselves. */
static const char *join_list(struct common *c, struct parse *p, size_t number, const char *value)
{
	const struct command_option *o = p->options[number];

	if ((o->target != OPTION_SET && o->target != OPTION_TEXT) || !strchr(o->argument, ','))
		return value;
	return p->lists[number] = option_join(c, p->lists[number], value);
}

static void take_option(struct common *c, struct parse *p, size_t number, char *value)
{
	const struct command_option *option = p->options[number];

	append_value(c, &c->parsed, option, p->alias_value ? p->alias_value : value);
	p->given[number] = true;
	if (option->target == OPTION_ADDRESS && value[0] == '-' &&
	    (value[1] == '-' || isalpha((uint8_t)value[1])))
		common_usage(c, "--%s needs a value, but is followed by %s", option->name, value);
	if (p->alias_value)
		store_value(c, option, p->alias_value);
	else if (option->format)
		store_value(c, option_named(p, "output"), option->format);
	else if (option->target == OPTION_HOST)
		insert_operand(c, c->command->takes_words ? c->named_addresses++ : c->typed_count,
		               value);
	else if (option->target != OPTION_ADDRESS)
		store_value(c, option, join_list(c, p, number, value));
	else if (strchr(option->argument, ','))
		insert_addresses(c, common_text(c, value));
	else
		insert_operand(c, c->named_addresses++, value);
}

static int next_option(const struct common *c, struct parse *p, int argc, char **argv)
{
	const char *word = optind < argc ? argv[optind] : "";

	p->alias_value = NULL;
	if (text_starts_with(word, "--") && word[2])
		offer_name(c, p, word);
	return getopt_long(argc, argv, p->letters, p->longs, NULL);
}

void command_parse(struct common *c, int argc, char **argv)
{
	struct parse p = { 0 };
	int id;

	list_options(&p, c->command);
	make_room_for_operands(c, argc, argv);
	while ((id = next_option(c, &p, argc, argv)) != -1) {
		const bool is_of_stdin = id == '@' || id == '/';

		if (id == OPERAND || (is_of_stdin && argv[optind - 1][1] == id)) {
			insert_operand(c, c->typed_count, argv[optind - 1]);
			continue;
		}
		if (is_of_stdin)
			common_usage(c, "unknown option -%c", id);
		/* Only the last word can lack its value. musl has then moved optind past the end. */
		if (id == ':')
			common_usage(c, "%s needs a value", argv[argc - 1]);
		if (id == '?')
			refuse_option(c, argv[optind - 1]);
		c->wants_short_help = id == 'h';
		take_option(c, &p, option_index(&p, id), optarg);
		if (c->wants_help || c->wants_version)
			command_exit_after_help(c);
	}
	for (size_t i = 0; i < p.count; i++)
		if (p.given[i] && p.options[i]->excludes)
			check_excluded(c, &p, p.options[i]);
	while (optind < argc)
		insert_operand(c, c->typed_count, argv[optind++]);
}
