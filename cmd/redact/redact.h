/* SPDX-License-Identifier: Apache-2.0 */
/* redact.h: the options and the state of kmeta-redact. */
#ifndef REDACT_REDACT_H
#define REDACT_REDACT_H

#include "../common.h"
#include "../common/open_place.h"
#include "core/base/buffer.h"

/* ---- names.c: pseudonyms ---- */

/* Classes of values to replace. The user may keep those before CLASS_SECRET. */
enum name_class {
	CLASS_TOPIC,
	CLASS_USER,
	CLASS_GROUP,
	CLASS_CLIENT,
	CLASS_HOST,
	CLASS_RACK,
	CLASS_LISTENER,
	CLASS_TRANSACTION,
	CLASS_VALUE,
	CLASS_SECRET,
	CLASS_ID,
	CLASS_PRINCIPAL_TYPE, /* Group in Group:staff; it is kept with the users */
	CLASS_TEXT,           /* free text, and unknown fields */
	CLASS_RAW,            /* bytes that cannot be decoded */
	CLASSES
};

extern const struct option_word name_classes[];

enum { KEY_SIZE = 32 };

struct names {
	uint8_t *key;
	size_t key_size;
	void *by_name, *by_pseudonym; /* trees */
	struct name *last;            /* the last name in the order of occurrence */
	int64_t places[CLASSES];      /* how many places were replaced */
	int64_t distinct[CLASSES];
	const char *fault; /* NULL: none */
};

/*
 * Overwrites a name with its pseudonym, which has the same size. The same name always gets the same
 * pseudonym, and different names get different ones. False: there are no more pseudonyms, or memory
 * ran out. A secret is not remembered, so two short ones may get the same replacement.
 */
bool names_replace(struct names *n, enum name_class class, uint8_t *at, size_t size);

/* Overwrites other bytes with bytes derived from them and the key. */
bool names_replace_bytes(struct names *n, enum name_class class, uint8_t *at, size_t size);

/* Calls the function for each name that has a pseudonym. */
typedef void name_seen(void *context, enum name_class class, struct kmeta_bytes name,
                       struct kmeta_bytes pseudonym);
void names_each(const struct names *n, name_seen *seen, void *context);
void names_release(struct names *n);

/* ---- the command ---- */

/* What kmeta-verify finds in a log. */
struct diagnosis {
	bool has[KMETA_CODE_COUNT], has_error;
};

struct redact {
	struct common common;

	/* what was asked for */
	const char *out, *mode_text, *key_file, *map;
	unsigned kept; /* bits of classes */
	bool is_file, hide_ids, dry_run, no_verify;
	mode_t mode;

	const char *path;
	struct names names;
	struct place place;
	struct kmeta_dialect dialect;
	struct kmeta_fields fields;
	struct kmeta_buffer records, buffer; /* the records of a batch, and output to write */
	int64_t files, batches, bytes, bytes_raw, bytes_total;
	int64_t left_out; /* files of the directory that were not copied */
	struct diagnosis original, copy;
};

/* ---- rules.c: the content of each field ---- */

/* Replaces the names in a record. "value" is the copy to change. */
bool rules_redact(struct redact *r, const struct kmeta_fields *fields, uint8_t *value,
                  const uint8_t *original);

/* ---- configs.c ---- */

/* True for a number, a boolean or allowed words in a config that Kafka defines with such values. */
bool config_is_plain(struct kmeta_bytes name, struct kmeta_bytes value);

/* ---- batch.c ---- */

/* Appends a copy of a batch, with everything replaced that must not be shown. */
enum kmeta_status batch_redact(struct redact *r, const struct kmeta_batch *batch,
                               struct kmeta_finding *why);

/* ---- damage.c ---- */

/* Overwrites bytes that cannot be decoded with a text that says so. */
void redact_fill(struct redact *r, uint8_t *at, size_t size);

/* The same, but keeps long runs of zeros, which preallocation and power failures leave. */
void damage_fill(struct redact *r, uint8_t *at, size_t size);

/* Overwrites the CRC and the implausible fields. False: it is no batch header, and is unchanged. */
bool damage_keep_header(struct redact *r, uint8_t *header);

/* Damage may reach into the offset and epoch of the next batch, which no CRC covers. Overwrites implausible ones. */
void damage_check_next_header(struct redact *r, uint8_t *header);

/* Overwrites all of a batch but its header, and gives it the right CRC. */
void damage_fill_payload(struct redact *r, uint8_t *batch, size_t size);

/* ---- diagnose.c ---- */

void diagnose_original(struct redact *r, const char *path);

/* Also verifies the original, unless that is a pipe. FAILED: the copy was written wrongly. */
enum kmeta_status diagnose_copy(struct redact *r, struct kmeta_finding *why);

/* Names the codes that only one of the two logs has. */
void diagnose_compare(struct redact *r);

/* ---- files.c ---- */

enum kmeta_status files_redact(struct redact *r, struct kmeta_finding *why);

/* ---- report.c ---- */

void redact_report(struct redact *r);
enum kmeta_status redact_write_map(struct redact *r, struct place *place,
                                   struct kmeta_finding *why);

#endif
