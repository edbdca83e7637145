/* SPDX-License-Identifier: Apache-2.0 */
/* tables.h: the words that are short for kmeta image with one table, as rpk and kubectl have them. */
#ifndef COMMON_TABLES_H
#define COMMON_TABLES_H

#include <kmeta.h>
#include <string.h>

struct named_table {
	const char *name, *option;
	const char *rows;    /* what it lists */
	const char *names;   /* what a NAME is; NULL: it takes none */
	const char *example; /* arguments, for the help */
};

static const struct named_table named_tables[] = {
	{ "topics", "--kind=topic", "topics",
	  "a topic name or ID. For a single topic, its configs and partitions are also shown",
	  "--sort=-partitions DIR" },
	{ "partitions", "--kind=partition", "partitions",
	  "a topic, or a partition such as orders/3", "--under-replicated DIR orders" },
	{ "brokers", "--kind=broker", "registered brokers", "a broker ID or a rack", "DIR 11" },
	{ "controllers", "--kind=controller", "registered controllers", "a controller ID",
	  "DIR 1" },
	{ "voters", "--kind=voter", "voters of a dynamic quorum", "a voter ID", "DIR@snapshot" },
	{ "features", "--kind=feature", "features and their levels", "a feature",
	  "DIR metadata.version" },
	{ "acls", "--kind=acl", "ACLs", "a principal or a resource. All applicable ACLs are listed",
	  "DIR User:alice" },
	{ "access", "--access", "operations allowed for each principal, and the matching ACL",
	  "a topic, one principal (User:alice), or another resource (group/billing, cluster/kafka-cluster)",
	  "DIR User:alice orders" },
	{ "configs", "--kind=config", "dynamic configs or, with --all, all effective configs",
	  "a config name, or a resource such as a topic or broker",
	  "--all DIR orders retention.ms" },
	{ "quotas", "--kind=quota", "quotas",
	  "a user, client ID, IP address or quota; applicable defaults are included",
	  "DIR 10.1.2.3" },
	{ "users", "--kind=scram", "SCRAM credentials", "a user", "DIR carol" },
	{ "snapshots", "--checkpoints", "snapshots in a directory, with their integrity status",
	  NULL, "--json DIR" },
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
