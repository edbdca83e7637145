/* SPDX-License-Identifier: Apache-2.0 */
/* kind.h: constant tables of the kinds of entities and of the types of records. */
#ifndef KMETA_RECORD_KIND_H
#define KMETA_RECORD_KIND_H

#include "kmeta/record.h"

enum { KIND_KEYS = 3, KIND_MEMBERS = 4, KIND_VERSIONS = 5 };

/* A kind of entity. Slots like {name} in path and document are fields of its snapshot record. */
struct kind {
	const char *name;       /* "partition" */
	const char *one, *many; /* in a sentence; NULL: "name", and "group" */
	int16_t type;           /* the snapshot record of the entity: an enum kmeta_record_type */
	bool control;           /* "type" is an enum kmeta_control_type; not in Kafka's image */
	/*
	 * The fields that identify the entity, in the order of its key, and their names in JSON.
	 * "topic" stands for the topic's name, which is no field of a partition's record.
	 */
	struct {
		const char *field, *name;
	} keys[KIND_KEYS];
	const char *group;    /* the first word of its path: "topics" */
	const char *path;     /* the path: "topics/{topic}/{partitionId}" */
	const char *document; /* its place in a state as JSON; NULL: "path" */
	/*
	 * The fields that the JSON document has. If there is only one, its value stands there
	 * without an object. None: all fields.
	 */
	const char *members[KIND_MEMBERS];
};

extern const struct kind kinds[KMETA_ENTITY_KINDS];

/* A type of metadata record. */
struct record_kind {
	enum kmeta_entity_kind entity; /* the kind of entity that it adds, changes or removes */
	bool has_entity;               /* otherwise "entity" means nothing */
	const char *number; /* the field with the entity's number; NULL: the keys of the kind */
	const char *lead;   /* what text output prints first, with slots; NULL: nothing */
	/*
	 * The metadata.version from which Kafka writes version 0, 1, ... of the record (Kafka's
	 * MetadataVersion). 0 means always for version 0, and never for later ones.
	 */
	int16_t levels[KIND_VERSIONS];
};

/* NULL: a control record, or a type that no release knows. */
const struct record_kind *record_kind(bool control, int32_t type);

/*
 * True if a word means this type of record, in any case, with or without _RECORD, singular or
 * plural.
 */
bool kind_word_is_type(const char *word, size_t size, bool control, int32_t type);

/* Returns the place of a kind in the JSON document of a state. */
const char *kind_document(enum kmeta_entity_kind kind);

/* The kind whose snapshot record has this type. KMETA_ENTITY_KINDS: none. */
enum kmeta_entity_kind kind_of_snapshot_record(int32_t type);

/* The newest layout of a kind's snapshot record. */
const struct kmeta_schema *kind_newest_schema(enum kmeta_entity_kind kind);

/*
 * The bit of a field in the newest layout of a kind, and the bits of all fields. 0: there is no
 * field of this name.
 */
uint64_t kind_field_bit(enum kmeta_entity_kind kind, const char *name);
uint64_t kind_field_bits(enum kmeta_entity_kind kind);

/*
 * Returns a value as Kafka keeps it in memory: if the field is an enumeration, an unknown value
 * becomes 0 (UNKNOWN).
 */
int64_t kind_known_value(enum kmeta_entity_kind kind, const char *field, int64_t value);

/* The layout that Kafka writes at a metadata.version. NULL: it does not write this kind then. */
const struct kmeta_schema *kind_schema_at(enum kmeta_entity_kind kind, int64_t level);

/* The metadata.version from which Kafka writes a version of a record; 0: always. */
int64_t record_level(int32_t type, int32_t version);

/* ConfigResource.Type */
enum {
	RESOURCE_TOPIC = 2,
	RESOURCE_BROKER = 4,
	RESOURCE_BROKER_LOGGER = 8,
	RESOURCE_CLIENT_METRICS = 16,
	RESOURCE_GROUP = 32
};

/* A controller gives out so many producer ids at a time. */
enum { PRODUCER_IDS_BLOCK = 1000 };

/* AclOperation, from release 4.1 on */
enum { ACL_TWO_PHASE_COMMIT = 15 };

/* Returns the size of a type's name without _RECORD, which nearly all names end with. */
size_t kind_type_size(const char *name);

#endif
