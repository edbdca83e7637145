/* SPDX-License-Identifier: Apache-2.0 */
/* image.h: the options and the state of kmeta-image. */
#ifndef IMAGE_IMAGE_H
#define IMAGE_IMAGE_H

#include "../common.h"
#include "cluster/effect/effect.h"
#include "cluster/state/query.h"
#include "core/select/filter.h"
#include "core/select/targets.h"

enum image_format {
	IMAGE_TEXT,
	IMAGE_JSON,
	IMAGE_RECORDS,
	IMAGE_HASH,
	IMAGE_ARROW,
	IMAGE_TABLE,
	IMAGE_CSV
};

struct image {
	struct common common;
	struct input *input; /* the current one; there are several only for the hash */
	enum image_format format;
	unsigned walk_flags, kinds; /* bits 1 << enum kmeta_entity_kind; 0: all kinds */
	struct kmeta_arrow *arrow;  /* of IMAGE_ARROW */
	struct kmeta_printer *printer;
	struct kmeta_query query;
	bool under_min_isr, at_min_isr, not_preferred, with_overrides, excludes_internal;
	bool checkpoints;           /* list these, and load no state */
	bool takes_names;           /* words are names, as in kmeta brokers DIR 11 */
	const char *sort, *columns; /* may be NULL */
	bool no_headers;
	bool all, access; /* the tables of what is in effect */
	const char *host; /* may be NULL */
	struct kmeta_load_options load;
	struct targets words;
	struct applying *applying; /* for each word, if they are names of ACLs or quotas; or NULL */
	int64_t undecided; /* partitions that a filter on min.insync.replicas cannot evaluate */
	bool has_walked;   /* a table and a document go through the entities twice */
	bool matches;      /* an entity matched */
	int64_t limit, printed; /* entities; no limit: -1 */
	struct kmeta_image *state;
	struct kmeta_buffer path;
	const char *without, *restarted; /* who leaves, and who restarts; may be NULL */
	bool restart;
	int32_t min_isr; /* of server.properties */
			 /* --problems */
	bool problems, strict, verbose;
	bool has_codes, codes[KMETA_PROBLEM_COUNT]; /* to list; without any: all */
	enum kmeta_severity severity;               /* the lowest to print */
	size_t counts[KMETA_PROBLEM_COUNT];
	int group;                /* the current enum kmeta_problem_code; -1: none */
	size_t shown;             /* how many problems of it were printed */
	struct kmeta_buffer next; /* the command for the first of them */
};

bool image_chooses_partitions(const struct image *i);
bool image_chooses_entities(const struct image *i);

static inline bool image_arranges_table(const struct image *i)
{
	return i->sort || i->columns || i->no_headers;
}

/* A kmeta_wanted for struct image: true for the chosen entities. */
bool image_wants(void *context, const struct kmeta_entity *entity);

/* Names the values of --topic that the state does not have. True: there was one. */
bool image_say_absent_topics(struct image *i);

/* Says which of the words matched nothing. */
void image_say_absent(struct image *i);

/* Prints the state, or the chosen entities. */
enum kmeta_status image_print(struct image *i, struct kmeta_finding *why);

/* KMETA_ENTITY_KINDS unless exactly one kind is chosen. */
enum kmeta_entity_kind image_the_kind(const struct image *i);

/* Parses the words of the command line. A mistake ends the process. */
void image_take_words(struct image *i, const char *const *texts, size_t count);
void image_release_words(struct image *i);

/* Returns the topic that the only word or --topic names without a wildcard. NULL: there is none. */
const struct topic *image_named_topic(const struct image *i);

/* Sets the kinds for tables from the other options and words, unless --kind is given. */
void image_choose_tables(struct image *i);

/* Prints the formats table and csv, and the rows of JSON. */
enum kmeta_status image_print_tables(struct image *i, struct kmeta_finding *why);

/* Answers --all and --access. */
enum kmeta_status image_print_effect(struct image *i, struct kmeta_finding *why);

/* Prints the settings of a topic that are not Kafka's defaults. */
enum kmeta_status image_print_topic_settings(struct image *i, struct kmeta_bytes topic,
                                             struct kmeta_finding *why);

/* Names --all for the words of kmeta configs that have more settings than their own. */
void image_note_inherited(struct image *i);

/* Names the quotas of the words of kmeta quotas that others override. */
enum kmeta_status image_note_overridden(struct image *i, struct kmeta_finding *why);

/* Makes the words of kmeta acls and kmeta quotas match all that applies to them. */
enum kmeta_status image_find_applying(struct image *i, struct kmeta_finding *why);

/* Answers --checkpoints. */
enum kmeta_status image_print_checkpoints(struct image *i, struct kmeta_finding *why);

/* Prints --help: that of a table, if the options so far choose one. */
void image_print_help(const struct common *c);

/* Begins the Arrow table. Ends the process if other options exclude it. */
void image_begin_arrow(struct image *i);

/* True if the user has chosen no entities, so that only counts are printed. */
bool image_is_overview(const struct image *i);
void image_print_overview(struct image *i);

/* Applies --min-isr and --without to the state. */
enum kmeta_status image_suppose(struct image *i, struct kmeta_finding *why);

/* Answers --restart. */
enum kmeta_status image_print_restarts(struct image *i, struct kmeta_finding *why);

/* Prints the problems of the state. */
enum kmeta_status image_print_problems(struct image *i, struct kmeta_finding *why);

#endif
