/* SPDX-License-Identifier: Apache-2.0 */
/* tables.h: the words that are short for kmeta image with one table, as rpk and kubectl have them. */
#ifndef COMMON_TABLES_H
#define COMMON_TABLES_H

#include <kmeta.h>
#include <string.h>

struct named_table {
	const char *name, *option;
	const char *rows;  /* what it lists */
	const char *names; /* what a NAME is; NULL: it takes none */
};

static const struct named_table named_tables[] = {
	{ "topics", "--kind=topic", "topics",
	  "a topic or its id; one alone is shown with its settings and partitions" },
	{ "partitions", "--kind=partition", "partitions",
	  "a topic, or a partition as in orders/3" },
	{ "brokers", "--kind=broker", "registered brokers", "the id of a broker, or a rack" },
	{ "controllers", "--kind=controller", "registered controllers", "the id of a controller" },
	{ "voters", "--kind=voter", "voters of a dynamic quorum", "the id of a voter" },
	{ "features", "--kind=feature", "features and their levels", "a feature" },
	{ "acls", "--kind=acl", "ACLs",
	  "a principal or a resource, and gets all ACLs that apply to it" },
	{ "access", "--access", "rights of principals, and the ACL or setting that decides each",
	  "a topic; or it is one principal, as User:alice, or a resource, as group/billing or cluster/kafka-cluster" },
	{ "configs", "--kind=config", "dynamic settings, or with --all those in effect",
	  "a resource or a setting" },
	{ "quotas", "--kind=quota", "quotas",
	  "a user, a client, an address or a quota; the defaults that apply are added" },
	{ "users", "--kind=scram", "SCRAM credentials", "a user" },
	{ "snapshots", "--checkpoints", "snapshots of a directory, and whether each is whole",
	  NULL },
};

enum { NAMED_TABLES = sizeof(named_tables) / sizeof(named_tables[0]) };

/* As kmeta_entity_kind_find(), but also by the name of a table. */
static inline enum kmeta_entity_kind named_table_kind(const char *word, size_t size)
{
	for (size_t i = 0; i < NAMED_TABLES; i++) {
		const char *name = named_tables[i].name,
			   *kind = strchr(named_tables[i].option, '=');

		if (kind && strlen(name) == size && !strncmp(name, word, size))
			return kmeta_entity_kind_find(kind + 1, strlen(kind + 1));
	}
	return kmeta_entity_kind_find(word, size);
}

#endif
