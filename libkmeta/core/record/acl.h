/* SPDX-License-Identifier: Apache-2.0 */
/* acl.h: says which resources, hosts and operations an ACL is for, as Kafka's StandardAuthorizer does. */
#ifndef KMETA_RECORD_ACL_H
#define KMETA_RECORD_ACL_H

#include "core/record/releases.h"

/* Kafka's AclPermissionType, PatternType and ResourceType. */
enum { ACL_DENY = 2, ACL_ALLOW = 3, ACL_LITERAL = 3, ACL_PREFIXED = 4 };
enum { ON_TOPIC = 2, ON_GROUP, ON_CLUSTER, ON_TRANSACTION, ON_TOKEN, ON_USER, RESOURCE_TYPES };

/* Kafka's AclOperation. */
enum {
	OP_ALL = 2,
	OP_READ,
	OP_WRITE,
	OP_CREATE,
	OP_DELETE,
	OP_ALTER,
	OP_DESCRIBE,
	OP_CLUSTER_ACTION,
	OP_DESCRIBE_CONFIGS,
	OP_ALTER_CONFIGS,
	OP_IDEMPOTENT_WRITE,
	OP_CREATE_TOKENS,
	OP_DESCRIBE_TOKENS,
	OP_TWO_PHASE_COMMIT,
	OPERATIONS
};

#define OP(name)      (1u << OP_##name)
#define ACL_RECORD    "ACCESS_CONTROL_ENTRY_RECORD"
#define ACL_CLUSTER   "kafka-cluster"
#define ACL_USER      "User:"
#define ACL_EVERYBODY "User:*"

struct acl_resource {
	int type;
	struct kmeta_bytes name;
};

struct acl_entry {
	struct acl_resource resource;
	struct kmeta_bytes principal, host;
	int pattern, operation, permission;
};

/* Reads the value of a sound ACCESS_CONTROL_ENTRY_RECORD, which it borrows. */
struct acl_entry acl_read(struct kmeta_bytes value);

/* The operations that these releases ask about for a type of resource, as bits. */
unsigned acl_operations(int64_t type, release_set releases);

/* True if the pattern and name of an ACL match the name of a resource. */
bool acl_covers(int pattern, struct kmeta_bytes own, struct kmeta_bytes name);

/* The operations that an ACL decides, as bits: its own, and those that allowing it implies. */
unsigned acl_decided_operations(const struct acl_entry *acl);

/* An address, or a range of them. */
struct acl_network {
	uint8_t bytes[16];
	size_t size; /* 4 or 16; 0: all of both families */
	size_t bits;
};

/* False: the text is no IP address. */
bool acl_parse_address(const char *text, struct acl_network *address);

/* False: the host of an ACL matches no client in these releases. */
bool acl_parse_host(struct kmeta_bytes host, release_set releases, struct acl_network *network);

bool acl_network_has(const struct acl_network *outer, const struct acl_network *inner);

#endif
