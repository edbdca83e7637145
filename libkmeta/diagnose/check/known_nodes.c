/* SPDX-License-Identifier: Apache-2.0 */
/* known_nodes.c: a set of node ids, and of pairs of a node and one of its log directories. */
#include "diagnose/check/known_nodes.h"

#include <string.h>

#include "cluster/state/walk.h"
#include "core/base/buffer.h"

enum { DIRECTORY = 16 };

struct known {
	int64_t id_and_flag; /* one word, as the hash reads it; the lowest bit: it has a directory */
	uint8_t directory[DIRECTORY];
};

static struct known known_of(int32_t id, const uint8_t *directory)
{
	struct known k = { .id_and_flag = (int64_t)id * 2 + (directory != NULL) };

	if (directory)
		memcpy(k.directory, directory, DIRECTORY);
	return k;
}

bool known_nodes_has(const struct known_nodes *k, int32_t id, const uint8_t *directory)
{
	const struct known key = known_of(id, directory);

	return byte_set_has(&k->keys, bytes_at(&key, sizeof(key)));
}

bool known_nodes_add(struct known_nodes *k, int32_t id, const uint8_t *directory)
{
	const struct known key = known_of(id, directory);

	byte_set_add(&k->keys, bytes_at(&key, sizeof(key)));
	return !k->keys.failed;
}

bool known_nodes_learn(struct known_nodes *k, const struct kmeta_fields *fields)
{
	static const char *const ids[] = { "brokerId", "controllerId", "voterId" };
	const struct kmeta_field *dirs = kmeta_fields_find(fields, "logDirs"), *id = NULL;
	const struct kmeta_field *own = kmeta_fields_find(fields, "voterDirectoryId");
	bool added;

	for (size_t i = 0; !id && i < sizeof(ids) / sizeof(ids[0]); i++)
		id = kmeta_fields_find(fields, ids[i]);
	if (!id)
		return true;
	added = known_nodes_add(k, (int32_t)id->value.integer, NULL);
	if (own)
		added = added &&
		        known_nodes_add(k, (int32_t)id->value.integer, own->value.bytes.data);
	for (size_t at = 0; added && dirs && at + DIRECTORY <= dirs->value.bytes.size;
	     at += DIRECTORY)
		added = known_nodes_add(k, (int32_t)id->value.integer, dirs->value.bytes.data + at);
	return added;
}

bool known_nodes_begin(struct known_nodes *k, const struct kmeta_image *image)
{
	static const enum kmeta_entity_kind nodes[] = { KMETA_BROKER, KMETA_CONTROLLER,
		                                        KMETA_VOTER };
	struct kmeta_finding why;
	enum kmeta_status status = KMETA_OK;

	known_nodes_release(k);
	for (size_t i = 0; status == KMETA_OK && i < COUNT(nodes); i++)
		FOR_EACH_ENTITY (node, image, nodes[i], &status, &why)
			if (!known_nodes_learn(k, node.fields))
				status = KMETA_FAILED;
	return status == KMETA_OK;
}

void known_nodes_release(struct known_nodes *k)
{
	byte_set_release(&k->keys);
	*k = (struct known_nodes){ 0 };
}
