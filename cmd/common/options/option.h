/* SPDX-License-Identifier: Apache-2.0 */
/*
 * option.h: the table of a command's options. The command line is parsed with it, and --help
 * printed from it. tools/generate writes the shell completions and the OPTIONS sections of the
 * manual from it.
 */
#ifndef COMMON_OPTION_H
#define COMMON_OPTION_H

#include <stdint.h>

#include "words.h"

struct common;
struct command_option;

/*
 * What to do with the value of an option. All except TAKE write to a member of the command's
 * struct.
 */
enum option_target {
	OPTION_TAKE,    /* call a function of the command */
	OPTION_FLAG,    /* bool: true */
	OPTION_BITS,    /* unsigned: set these bits */
	OPTION_NUMBER,  /* an integer of any size, between "least" and "most" */
	OPTION_WORD,    /* an enum: set it to the number of the word */
	OPTION_SET,     /* unsigned: a bit for each word of a list */
	OPTION_TEXT,    /* const char *: a text */
	OPTION_LIST,    /* struct option_list: append it there */
	OPTION_ADDRESS, /* no member: addresses, which come before the other operands */
	OPTION_HOST, /* no member: an operand, which comes before the words of a command that takes some */
};

/* In the order in which --help and the manual print them. */
enum option_group {
	GROUP_OWN,
	GROUP_READING,
	GROUP_OUTPUT,
	GROUP_KAFKA,
	GROUP_GENERAL,
	OPTION_GROUPS
};

/* The most options of a command. */
enum { OPTIONS_LIMIT = 80 };

/* Options with their values in the order of the command line. NULL: no value. */
struct option_list {
	struct option_value {
		const struct command_option *option;
		const char *value;
	} *at;
	size_t count;
};

typedef void option_take(struct common *c, const struct command_option *option, const char *value);

struct command_option {
	char letter;          /* 0: none */
	const char *name;     /* without dashes */
	const char *argument; /* "TYPE,..."; NULL: the option takes no value */
	bool is_optional;     /* the value may be left out; only after "=" is it one */
	enum option_group group;
	const char *help; /* a few words, for --help and the shells */
	/*
	 * Sentences for the manual. `x` is literal text, *X* the name of a value, [X] a section,
	 * {words} the list of words below, name(1) a page. An empty line begins a paragraph.
	 */
	const char *manual;

	enum option_target target;
	size_t at, size; /* offset of the member in the command's struct, and its size */
	unsigned bits;
	int64_t least, most; /* most 0: no limit */
	option_take *take;

	/* The possible words: a list that ends with an empty word, or a function. */
	const struct option_word *words;
	option_words *vocabulary;
	option_find *find;    /* for more forms of the words; may be NULL */
	const char *value;    /* describes a value: "class of checks", "offsets (A..B)" */
	bool is_list;         /* several, between commas */
	bool any_case;        /* ignore case */
	const char *excludes; /* options that cannot be combined with it, between blanks */
	const char *format;   /* it has no target, but stands for --output with this word */
};

/* Targets. A member with a wrong type causes a compiler error: an array with -1 elements. */
#define OPTION_REQUIRE(condition) (0 * sizeof(char[(condition) ? 1 : -1]))
#define OPTION_MEMBER(type, member, wanted) \
	(offsetof(type, member) +           \
	 OPTION_REQUIRE(_Generic(((type *)0)->member, wanted: 1, default: 0)))

#define TO_FLAG(type, member) .target = OPTION_FLAG, .at = OPTION_MEMBER(type, member, bool)
#define TO_BITS(type, member, mask) \
	.target = OPTION_BITS, .at = OPTION_MEMBER(type, member, unsigned), .bits = (mask)
#define TO_NUMBER(type, member, from, to)                      \
	.target = OPTION_NUMBER, .at = offsetof(type, member), \
	.size = sizeof(((type *)0)->member), .least = (from), .most = (to)
#define TO_WORD(type, member)  \
	.target = OPTION_WORD, \
	.at = offsetof(type, member) + OPTION_REQUIRE(sizeof(((type *)0)->member) == sizeof(int))
#define TO_SET(type, member) \
	.target = OPTION_SET, .at = OPTION_MEMBER(type, member, unsigned), .is_list = true
#define TO_TEXT(type, member) .target = OPTION_TEXT, .at = OPTION_MEMBER(type, member, const char *)
#define TO_LIST(type, member) \
	.target = OPTION_LIST, .at = OPTION_MEMBER(type, member, struct option_list)
#define TO_FUNCTION(function) .target = OPTION_TAKE, .take = (function)

/* The row of --output. "section" of the manual describes the formats. */
#define OUTPUT_OPTION(type, member, formats, section)          \
	{ .letter = 'o',                                       \
	  .name = "output",                                    \
	  .argument = "FORMAT",                                \
	  .group = GROUP_OUTPUT,                               \
	  .help = "output format",                             \
	  .manual = "The format: {words}. See [" section "].", \
	  TO_WORD(type, member),                               \
	  .words = (formats),                                  \
	  .value = "format" }

/* The row of --accept-unknown. */
#define ACCEPT_UNKNOWN_OPTION                                                                  \
	{ .name = "accept-unknown",                                                            \
	  .group = GROUP_READING,                                                              \
	  .help = "do not fail on records from a newer Kafka release or another distribution", \
	  .manual = "Do not let records from a newer release or another distribution "         \
		    "affect the exit status. Corruption is still an error. "                   \
		    "`KMETA_ACCEPT_UNKNOWN=1` has the same effect. See OTHER SOFTWARE in "     \
		    "kmeta(7).",                                                               \
	  TO_FLAG(struct common, accepts_unknown) }

/* The row of --schemas. */
#define SCHEMAS_OPTION                                                                                                                        \
	{ .name = "schemas",                                                                                                                  \
	  .argument = "DIR",                                                                                                                  \
	  .group = GROUP_READING,                                                                                                             \
	  .help = "decode unknown records with the Kafka message definitions (JSON) in DIR",                                                  \
	  .manual =                                                                                                                           \
		  "Decode unknown record types and versions with the message definitions in this directory. The default is `KMETA_SCHEMAS`. " \
		  "See OTHER SOFTWARE in kmeta(7).",                                                                                          \
	  TO_TEXT(struct common, schemas),                                                                                                    \
	  .value = "directory" }

/* The row of --config. */
#define CONFIG_OPTION                                                                        \
	{ .name = "config",                                                                  \
	  .argument = "FILE",                                                                \
	  .group = GROUP_READING,                                                            \
	  .help = "also read this server.properties",                                        \
	  .manual = "Read a node's static configs from its `server.properties`, since they " \
		    "are not stored in the log. Repeat the option for several nodes. See "   \
		    "SERVER CONFIGURATION in kmeta(7).",                                     \
	  TO_FUNCTION(common_take_config),                                                   \
	  .value = "file" }

/* The row of --without. */
#define WITHOUT_OPTION(type, member)                                                                          \
	{ .name = "without",                                                                                  \
	  .argument = "WHO,...",                                                                              \
	  .group = GROUP_READING,                                                                             \
	  .help = "simulate the loss of these brokers, racks or log directories: 3, rack:NAME, directory:ID", \
	  .manual = "Simulate the loss of these brokers, racks (`rack:NAME`) or log "                         \
		    "directories (`directory:ID`). See WHAT IF in the kmeta-image manual.",                   \
	  TO_TEXT(type, member),                                                                              \
	  .value = "brokers, racks or directories" }

/* Returns a possible word by its number. Empty after the last, or if the option takes any text. */
struct option_word option_word(const struct command_option *option, size_t number);

/*
 * Parse values like the targets, for OPTION_TAKE functions. An invalid value ends the process with
 * a message.
 */
int64_t option_number(const struct common *c, const struct command_option *option,
                      const char *value);
unsigned option_set(const struct common *c, const struct command_option *option, const char *value);

/* Returns two lists as one, which lives as long as the command. Either may be NULL. */
const char *option_join(struct common *c, const char *earlier, const char *value);

/* As option_set(), for any number of words: sets the element of "chosen" for each. */
void option_choose(const struct common *c, const struct command_option *option, const char *value,
                   bool *chosen);

#endif
