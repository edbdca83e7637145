/* SPDX-License-Identifier: Apache-2.0 */
/* parts.h: what the files that write the script of alter.h share. */
#ifndef KMETA_ALTER_PARTS_H
#define KMETA_ALTER_PARTS_H

#include "cluster/alter/alter.h"
#include "cluster/state/image.h"
#include "core/base/buffer.h"
#include "core/base/byte_set.h"
#include "core/base/map.h"

enum alter_tool { ALTER_TOPICS, ALTER_CONFIGS, ALTER_ACLS, ALTER_TOOLS };

struct alter {
	const struct kmeta_image *from, *to;
	const struct alter_options *options;
	struct alter_script *script;
	struct kmeta_buffer calls, checks; /* the bodies of the script's two functions */
	struct kmeta_buffer summary;       /* the list of changes in its head */
	struct map times;                  /* of the changes that it takes back, by path */
	struct kmeta_buffer scratch;
	struct pool texts;
	struct byte_set touched; /* the names of the existing topics that calls change */
	struct byte_set of_single_brokers, changed_defaults; /* names of the brokers' settings */
	bool uses[ALTER_TOOLS];
	bool changes_min_isr, needs_utf8, failed; /* failed: out of memory */
};

struct alter_comparison {
	struct alter a;
};

/* ---- calls.c ---- */

extern const char *const alter_tool_names[ALTER_TOOLS];

static inline struct kmeta_bytes alter_text(const struct kmeta_entity *entity, const char *field)
{
	return kmeta_fields_find(entity->fields, field)->value.bytes;
}

static inline int64_t alter_number(const struct kmeta_entity *entity, const char *field)
{
	return kmeta_fields_find(entity->fields, field)->value.integer;
}

static inline bool alter_has_kind(const struct alter *a, enum kmeta_entity_kind kind)
{
	return !a->options->kinds || a->options->kinds >> kind & 1;
}

static inline bool alter_wants(const struct alter *a, const struct kmeta_entity *entity)
{
	return !a->options->wanted || a->options->wanted(a->options->context, entity);
}

/* Returns a copy that lives until the script is written. */
struct kmeta_bytes alter_keep(struct alter *a, struct kmeta_bytes text);

/* Returns the line of kmeta-diff for a change, kept. */
struct kmeta_bytes alter_describe(struct alter *a, const struct kmeta_change *change);

/* Calls "seen" for each key that a state has for this kind, also if both have the same entity. */
typedef void alter_seen(struct alter *a, const struct kmeta_change *pair, void *context);
void alter_pairs(struct alter *a, enum kmeta_entity_kind kind, alter_seen *seen, void *context);

/* Returns the pair without the entities that are not wanted. */
struct kmeta_change alter_narrow(const struct alter *a, const struct kmeta_change *pair);

/* False for two equal entities, and for none. */
bool alter_differs(const struct kmeta_change *pair);

/* Notes something that the script does not do, and why. */
__attribute__((format(printf, 3, 4))) void alter_limit(struct alter *a, struct kmeta_bytes what,
                                                       const char *format, ...);

/* Writes a comment above the next change. */
void alter_comment(struct alter *a, struct kmeta_bytes change);

/* Returns the path of an entity, kept. */
struct kmeta_bytes alter_path(struct alter *a, const struct kmeta_entity *entity);

/* What follows in the script may depend on the calls before. */
void alter_stage(struct alter *a);

/* Begins the line with the call that makes the changes above it. The caller ends it. */
void alter_call(struct alter *a, enum alter_tool tool, const char *words);

/* Appends a blank, "lead", and a text as one word of the shell. */
void alter_word(struct alter *a, struct kmeta_buffer *out, const char *lead,
                struct kmeta_bytes text);

/* The same without the blank, to go on with a word. */
void alter_join(struct alter *a, struct kmeta_buffer *out, const char *lead,
                struct kmeta_bytes text);

/* True if the text can be an argument of a Java program: UTF-8 without NUL, and not empty. */
bool alter_is_word(struct kmeta_bytes text);

/* True if the text has only letters, digits, and ".-_", as names of topics and settings do. */
bool alter_is_name(struct kmeta_bytes text);

/* ---- summary.c ---- */

/* Finds when the log changed each entity between the two states. */
void alter_find_times(struct alter *a);

/* Lists a change by the call that would make it alone. "widening" says how it gives more, or is NULL. */
void alter_summarize(struct alter *a, struct kmeta_bytes path, struct kmeta_bytes call,
                     const char *widening);

/* ---- classes.c ---- */

/* Which new values are harmless. A negative number is the largest. */
enum alter_order {
	ORDER_ANY,
	ORDER_LARGER,
	ORDER_SMALLER,
	ORDER_FALSE,
	ORDER_SAME,
	ORDER_NONE,
	ORDER_TOGETHER /* none, and all such settings of a resource change together or not at all */
};

#define ROLLS_SOONER "segments may roll and be deleted sooner"

struct alter_class {
	const char *of_topic;
	enum alter_order order;
	const char *risk; /* of the other values */
	bool deletes;     /* the risk is for the records that are there */
};

/* The classes of single settings. */
extern const struct alter_class alter_classes[];
extern const size_t alter_classes_count;

/* Returns the dynamic setting of brokers that a topic inherits. NULL: it has "false" then. */
const char *alter_synonym(const struct alter_class *class);

/* A setting that is not known has ORDER_NONE. */
const struct alter_class *alter_class_of(int64_t type, struct kmeta_bytes name);

/* ---- risks.c ---- */

/* A change of a setting. A value without "data" is not set. */
struct alter_setting {
	int64_t type; /* RESOURCE_TOPIC and so on */
	struct kmeta_bytes resource, name, before, after;
	const struct alter_class *class;
};

/* True if the change is harmless, whatever an unset value inherits. */
bool alter_is_harmless(const struct alter_setting *s);

/* Must have seen all pairs of settings, wanted or not, before the next is called. */
alter_seen alter_note_default;

/* True if the setting protects records, is removed, and the value that it then inherits changes too. */
bool alter_waits_for_default(struct alter *a, const struct alter_setting *s);

/* ---- topics.c ---- */

enum alter_fate { FATE_LEFT, FATE_CHANGED, FATE_CREATED };

/* What the script may do to a topic. */
enum alter_fate alter_fate(struct alter *a, struct kmeta_bytes topic);

/* True if kafka-topics can give a new topic this setting. */
bool alter_is_given_at_creation(const struct alter *a, const struct kmeta_entity *setting);

/* True if the running cluster is of a release that has dropped this setting. */
bool alter_is_obsolete(const struct alter *a, const struct kmeta_entity *setting);

void alter_topics(struct alter *a);

/* Writes what the script must know of the topics of the state "from". */
void alter_check_topics(struct alter *a);

/* ---- settings.c, acls.c ---- */

void alter_settings(struct alter *a);
void alter_acls(struct alter *a);

#endif
