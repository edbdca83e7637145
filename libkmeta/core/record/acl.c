/* SPDX-License-Identifier: Apache-2.0 */
/* acl.c: says which resources, hosts and operations an ACL is for, as Kafka's StandardAuthorizer does. */
#include "core/record/acl.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "core/base/buffer.h"
#include "core/base/wire.h"

struct acl_entry acl_read(struct kmeta_bytes value)
{
	enum { FRAME_AND_ID = 3 + 16 };
	struct wire w = wire_over(value.data + FRAME_AND_ID, value.size - FRAME_AND_ID);
	struct acl_entry acl = { .resource.type = (uint8_t)wire_int8(&w) };

	acl.resource.name = wire_compact(&w);
	acl.pattern = (uint8_t)wire_int8(&w);
	acl.principal = wire_compact(&w);
	acl.host = wire_compact(&w);
	acl.operation = (uint8_t)wire_int8(&w);
	acl.permission = (uint8_t)wire_int8(&w);
	return acl;
}

/* As AclEntry.supportedOperations(). */
unsigned acl_operations(int64_t type, release_set releases)
{
	const unsigned configs = OP(DESCRIBE_CONFIGS) | OP(ALTER_CONFIGS);
	const unsigned of_type[RESOURCE_TYPES] = {
		[ON_TOPIC] = OP(READ) | OP(WRITE) | OP(CREATE) | OP(DELETE) | OP(ALTER) |
		             OP(DESCRIBE) | configs,
		[ON_GROUP] = OP(READ) | OP(DELETE) | OP(DESCRIBE) |
		             (releases & RELEASES_FROM(KAFKA_4_0) ? configs : 0),
		[ON_CLUSTER] = OP(CREATE) | OP(ALTER) | OP(DESCRIBE) | OP(CLUSTER_ACTION) |
		               OP(IDEMPOTENT_WRITE) | configs,
		[ON_TRANSACTION] = OP(WRITE) | OP(DESCRIBE) |
		                   (releases & RELEASES_FROM(KAFKA_4_1) ? OP(TWO_PHASE_COMMIT) : 0),
		[ON_TOKEN] = OP(DESCRIBE),
		[ON_USER] = OP(CREATE_TOKENS) | OP(DESCRIBE_TOKENS),
	};

	return type >= 0 && type < RESOURCE_TYPES ? of_type[type] : 0;
}

bool acl_covers(int pattern, struct kmeta_bytes own, struct kmeta_bytes name)
{
	if (pattern == ACL_LITERAL)
		return bytes_are(own, "*") || !kmeta_bytes_compare(own, name);
	return bytes_begin_with(name, own);
}

unsigned acl_decided_operations(const struct acl_entry *acl)
{
	const unsigned own = acl->operation < OPERATIONS ? 1u << acl->operation : 0;

	if (acl->operation == OP_ALL)
		return ~0u;
	if (acl->permission != ACL_ALLOW)
		return own;
	return own | (own & (OP(READ) | OP(WRITE) | OP(DELETE) | OP(ALTER)) ? OP(DESCRIBE) : 0) |
	       (own & OP(ALTER_CONFIGS) ? OP(DESCRIBE_CONFIGS) : 0);
}

/* ---- hosts ---- */

bool acl_parse_address(const char *text, struct acl_network *address)
{
	/* Java takes such an address as one of IPv4. */
	static const char mapped[] = "::ffff:";
	bool is_long;

	if (!strncmp(text, mapped, strlen(mapped)) && strchr(text, '.'))
		text += strlen(mapped);
	is_long = strchr(text, ':') != NULL;
	*address = (struct acl_network){ .size = is_long ? 16 : 4, .bits = is_long ? 128 : 32 };
	return inet_pton(is_long ? AF_INET6 : AF_INET, text, address->bytes) == 1;
}

/* Kafka compares texts, and Java prints 0:0:0:0:0:0:0:1 for ::1. */
static bool is_spelled_as_in_java(const char *text, const struct acl_network *address)
{
	char own[sizeof(":ffff") * 8] = "";

	if (address->size == 4)
		return !strchr(text, ':');
	for (size_t i = 0; i < address->size; i += 2)
		snprintf(own + strlen(own), sizeof(":ffff"), ":%x",
		         (uint16_t)(address->bytes[i] << 8 | address->bytes[i + 1]));
	return !strcmp(own + 1, text);
}

bool acl_parse_host(struct kmeta_bytes host, release_set releases, struct acl_network *network)
{
	char text[64] = "", *bits, *end;

	*network = (struct acl_network){ 0 };
	if (bytes_are(host, "*"))
		return true;
	if (!host.size || host.size >= sizeof(text) || memchr(host.data, '\0', host.size))
		return false;
	bits = strchr(memcpy(text, host.data, host.size), '/');
	if (!bits)
		return acl_parse_address(text, network) && is_spelled_as_in_java(text, network);
	*bits++ = '\0';
	if (!(releases & RELEASES_FROM(KAFKA_4_4)) || !acl_parse_address(text, network))
		return false;
	network->bits = strtoul(bits, &end, 10);
	return end > bits && !*end && network->bits <= 8 * network->size;
}

bool acl_network_has(const struct acl_network *outer, const struct acl_network *inner)
{
	const size_t whole = outer->bits / 8, rest = outer->bits % 8;

	if (!outer->size)
		return true;
	return outer->size == inner->size && outer->bits <= inner->bits &&
	       !memcmp(outer->bytes, inner->bytes, whole) &&
	       (!rest || !((outer->bytes[whole] ^ inner->bytes[whole]) >> (8 - rest)));
}
