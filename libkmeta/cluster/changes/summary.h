/* SPDX-License-Identifier: Apache-2.0 */
/* summary.h: groups the changes between two states by name, into one entry per operation. */
#ifndef KMETA_CHANGES_SUMMARY_H
#define KMETA_CHANGES_SUMMARY_H

#include "cluster/changes/difference.h"
#include "cluster/changes/group.h"
#include "cluster/state/lag.h"
#include "core/base/map.h"

/* The first three match enum kmeta_change_kind. */
enum summary_sign {
	SIGN_ADDED,
	SIGN_REMOVED,
	SIGN_CHANGED,
	SIGN_RECREATED,
	SIGN_DEGRADED,
	SIGN_COUNTED /* routine changes, of which only the number is shown */
};

/* A clause of an entry, one of the changes behind it, or a member of a group. */
struct summary_item {
	struct summary_item *next;
	const char *text;           /* empty if the clause is only in JSON */
	const char *data;           /* the JSON members of a clause; the path of a change */
	const char *shape;          /* what clauses must share to form a group; NULL: their text */
	struct summary_moves *sum;  /* of all clauses with this shape; may be NULL */
	const char *family;         /* see group.h; NULL: it has none */
	const char *value, *former; /* of a config or quota; otherwise NULL */
	enum change_risk risk;
	uint32_t value_at;           /* of a change; see change_value_at() */
	struct summary_entry *entry; /* the shape of a clause; a member itself */
};

struct summary_items {
	struct summary_item *first, *last;
	size_t count;
};

struct summary_entry {
	enum kmeta_entity_kind kind;
	enum summary_sign sign;
	const char *key, *name;
	size_t number;  /* in order of creation */
	size_t changes; /* each change counts in exactly one entry */
	size_t related; /* also those that count in another entry */
	struct summary_items clauses, details;
	struct summary_items members; /* only a group has any */
	const struct summary_entry
		*group;              /* that shows its details, if it has no line of its own */
	const struct acl_entry *acl; /* the first ACL of the entry, or NULL */
	unsigned operations;         /* of all its ACLs, as bits */
	int64_t partitions;          /* that a topic had before */
	bool hides_configs, is_unnamed;
	bool lacks_topic; /* of its configs, which may be an unnamed one */
	bool is_marked;   /* for the caller */
};

/* Returns true to keep the change among the details of the entry. */
typedef bool summary_wants(void *context, struct summary_entry *entry,
                           const struct kmeta_change *change);

enum summary_count {
	COUNT_LEADER,
	COUNT_ISR,
	COUNT_EPOCHS,
	COUNT_ACL_RECREATED,
	COUNT_ACL_DUPLICATE,
	COUNT_PRODUCER_IDS,
	COUNT_UNKNOWN,
	COUNT_DIRECTORIES,
	SUMMARY_COUNTS
};
enum summary_move {
	MOVE_DONE,
	MOVE_RUNNING,
	MOVE_CANCELLED,
	MOVE_ORDER,
	MOVE_DIRECTORY,
	SUMMARY_MOVES
};
enum summary_health {
	WENT_UNCLEAN,
	WENT_OFFLINE,
	WENT_UNDER_REPLICATED,
	CAME_BACK,
	SUMMARY_HEALTHS
};

/* The partitions with one kind of move. */
struct summary_moves {
	enum summary_move move;
	size_t partitions, unsure;  /* "unsure": their previous replicas are unknown */
	struct node_set brokers[2]; /* that lost and gained replicas */
};

/* Set the first group of members, and zero the rest. */
struct summary {
	const struct kmeta_image *images[2];
	const char *ignored;   /* as for kmeta_change_shows() */
	unsigned flags;        /* KMETA_SHOW_ */
	bool by_name;          /* two clusters, whose IDs and salts always differ */
	bool omits_partitions; /* it gets only the partitions that change their topic */
	bool is_for_json;
	config_may_delete *may_delete; /* NULL: equal changes form no groups */
	summary_wants *wants_details;  /* may be NULL */
	void *context;
	kmeta_wanted *wants_unchanged; /* chooses among partitions that did not change; NULL: all */
	void *wanted_context;

	struct summary_entry **entries; /* sorted by summary_finish() */
	size_t count, capacity, name_width;
	size_t with_sign[SIGN_COUNTED + 1]; /* entries, before any are grouped */

	struct table by_key;
	struct pool pool;
	struct kmeta_buffer text, data,
		values[2]; /* scratch; text.failed stands for all failures */
	struct map acls;   /* all ACLs by content, once one has changed */
	struct summary_entry *counts[SUMMARY_COUNTS];
	struct summary_topic {
		struct summary_entry *entry;
		const struct topic *sides[2];
		struct summary_moves moves[SUMMARY_MOVES];
		bool is_resized;
	} topic;                                   /* whose partitions are being added */
	struct summary_moves moves[SUMMARY_MOVES]; /* of all topics */
	struct summary_partitions {
		struct summary_entry *entry;
		struct node_set brokers;         /* whose replicas are affected */
		struct node_set blamed, leaders; /* of these, or instead of them: see lag.h */
		size_t unsure;                   /* partitions with unknown values */
		int64_t under_min_isr, led_again;
		struct roll roll;
	} health[SUMMARY_HEALTHS];
	struct lag lags[2]; /* of the images, once they are needed */
	bool has_lag[2];
	bool may_lack_partitions; /* unknown values may hide some of a line */
	bool has_partitions;      /* it got the change of one */
	bool has_new_minimum;     /* a listed change sets or removes min.insync.replicas */
};

/* Takes the changes in the order of kmeta_diff(). False: out of memory. */
bool summary_add(struct summary *s, const struct kmeta_change *change);
/* With "omits_partitions", takes one of the others, so that a line about health counts them all. */
bool summary_add_other_partition(struct summary *s, const struct kmeta_change *change);
KMETA_CHECKED enum kmeta_status summary_finish(struct summary *s, struct kmeta_finding *why);
void summary_release(struct summary *s);

/* True for a change of a partition or config that is shown on the line of its topic. */
bool summary_is_of_topic(const struct summary *s, const struct kmeta_change *change);

/* Returns the heading above the entry at this index, or NULL if its section continues. */
const char *summary_heading(const struct summary *s, size_t index);

void summary_entry_text(struct kmeta_buffer *out, const struct summary *s,
                        const struct summary_entry *entry);
void summary_entry_json(struct kmeta_buffer *out, const struct summary_entry *entry);

#endif
