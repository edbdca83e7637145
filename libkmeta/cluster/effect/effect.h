/* SPDX-License-Identifier: Apache-2.0 */
/* effect.h: what is in effect in a state, as rows for the tables, SQL and the browser. */
#ifndef KMETA_EFFECT_EFFECT_H
#define KMETA_EFFECT_EFFECT_H

#include "cluster/state/settings.h"
#include "core/record/acl.h"

enum {
	SETTINGS_TYPE,
	SETTINGS_RESOURCE,
	SETTINGS_NAME,
	SETTINGS_VALUE,
	SETTINGS_SOURCE,
	SETTINGS_CELLS
};
enum {
	ACCESS_PRINCIPAL,
	ACCESS_TYPE,
	ACCESS_RESOURCE,
	ACCESS_OPERATION,
	ACCESS_DECISION,
	ACCESS_BY,
	ACCESS_CELLS
};

/* Gets the cells of each row, which are not escaped. One without "data" is null. */
struct row_taker {
	bool (*take)(void *context, const struct kmeta_bytes *cells); /* false: no more */
	void *context;
};

/* ---- scopes.c ---- */

/* Each registered broker, with each file and release that it may have. There is at least one. */
struct scopes {
	struct setting_scope *at; /* by broker; the caller frees it in any case */
	size_t count, capacity;
	release_set releases;
};

/* "only" -1: all brokers. Else that node, and only with its own file. False: out of memory. */
KMETA_CHECKED bool scopes_list(struct scopes *scopes, const struct kmeta_image *image,
                               int32_t only);

/* Adds the controllers whose files are given, unless all files have both roles. False: out of memory. */
KMETA_CHECKED bool scopes_of_controllers(struct scopes *scopes, const struct kmeta_image *image,
                                         release_set releases);

/* ---- inherited.c ---- */

/* The settings of a broker, or those that all topics inherit: a row for each value that some scope has. */
struct inherited {
	const struct kmeta_image *image;
	int32_t broker; /* -1: topics */
	unsigned flags; /* KMETA_SHOW_ */
	struct scopes scopes, controllers;
	struct inherited_row *rows; /* by name */
	size_t count, capacity;
	struct pool pool;
	bool failed;
};

/* Release it in any case. False: out of memory. */
KMETA_CHECKED bool inherited_open(struct inherited *all, const struct kmeta_image *image,
                                  unsigned flags);

/* Passes the settings of a topic, except those of sources after "last". False: no more. */
bool inherited_rows(const struct inherited *all, struct kmeta_bytes resource,
                    enum setting_source last, struct row_taker to);

/* Passes those of a node, for which only its own file counts. False: no more, or "failed" is set. */
bool inherited_broker_rows(struct inherited *all, int32_t broker, struct row_taker to);

#define WITHOUT_FILE                                                                      \
	"the broker's server.properties may override the defaults; use --config=FILE to " \
	"include it"

/* Returns a sentence about what the rows assume. NULL: nothing. */
const char *inherited_assumption(const struct inherited *all);

void inherited_release(struct inherited *all);

/* ---- access.c ---- */

enum access_result { ACCESS_DENIED, ACCESS_ALLOWED, ACCESS_BY_HOST, ACCESS_INDIRECTLY };

/* Returns the text of a result in the cell ACCESS_DECISION. */
const char *access_result_word(enum access_result result);

/* The cell ACCESS_BY of an operation that no ACL decides. */
#define WITHOUT_ACL "no ACL allows it"

/* What the files of one role say. */
struct authorizer {
	bool is_off, allows_everyone;
	struct kmeta_bytes super_users;
};

struct access {
	const struct kmeta_image *image;
	struct kmeta_bytes principal; /* without "data": everybody */
	struct acl_network client;    /* without a size: any */
	release_set releases;
	struct authorizer of_brokers, of_controllers;

	struct access_entry *entries;
	size_t count;
	struct table patterns;  /* the first entry of each */
	bool prefix_sizes[256]; /* modulo its length */

	const struct access_entry **matched; /* room for all */
	const struct topic **topics;         /* sorted; NULL: not yet */
	size_t topics_count;
	const struct text_words *types, *operations;
	struct kmeta_buffer by; /* "failed" is set if memory ran out for any rows */
	size_t longest_named;   /* "by" omits a longer principal, which is the row's; 0: none */
	const struct access_entry *described; /* what "by" has */
};

/*
 * "principal" and "host" may be NULL, and are borrowed. Release it in any case. FAILED: the host is no
 * address, the state has neither an ACL nor a file, or its files do not say that Kafka's own
 * authorizer decides, and how.
 */
KMETA_CHECKED enum kmeta_status access_open(struct access *a, const struct kmeta_image *image,
                                            const char *principal, const char *host,
                                            struct kmeta_finding *why);

/* Passes a row for each principal and operation. False: no more. */
bool access_rows(struct access *a, struct acl_resource resource, struct row_taker to);

/* The same for all topics, and the other resources that ACLs name. One principal gets no denied rows of topics. */
bool access_all_rows(struct access *a, struct row_taker to);

/* Returns a sentence about what the rows assume. NULL: nothing. */
const char *access_assumption(const struct access *a);

void access_release(struct access *a);

/* ---- applying.c ---- */

/* Reads "group/billing". A word without a type is a topic, and false is returned. */
bool resource_of_word(const char *word, struct acl_resource *resource);

enum { QUOTA_KINDS = 6 };

/* Which ACLs or quotas apply to a name, beside those that carry it. */
struct applying {
	const struct kmeta_image *image;
	struct acl_resource resource;
	unsigned types; /* of resources, as bits */
	bool is_principal;
	bool is_unknown; /* no topic or ACL has it, so it may be misspelled */
	bool is_known; /* neither this nor "is_unknown": only an ACL of unknown content may have it */
	bool is_key;   /* it is the key or entity of a quota, to which nothing applies */
	int part;      /* of a quota's entity */
	int least_ranks[QUOTA_KINDS]; /* quotas of a lower rank never count */
};

/* "kind" is KMETA_ACL or KMETA_QUOTA, and "word" is borrowed. */
KMETA_CHECKED enum kmeta_status applying_find(struct applying *a, const struct kmeta_image *image,
                                              enum kmeta_entity_kind kind, const char *word,
                                              struct kmeta_finding *why);

bool applying_has(const struct applying *a, const struct kmeta_entity *entity);

/* True for a quota with the name that never counts, since one of a higher rank always matches too. */
bool applying_is_overridden(const struct applying *a, const struct kmeta_entity *quota);

#endif
