/* SPDX-License-Identifier: Apache-2.0 */
/* applying.c: finds the ACLs and quotas that apply to a name although they do not carry it. */
#include <strings.h>

#include "cluster/effect/effect.h"
#include "cluster/state/walk.h"
#include "core/print/text_words.h"
#include "core/record/decode.h"
#include "core/select/entity_words.h"

/* ---- ACLs ---- */

bool resource_of_word(const char *word, struct acl_resource *resource)
{
	const char *slash = strchr(word, '/');

	*resource = (struct acl_resource){ ON_TOPIC, bytes_of(word) };
	for (int type = ON_TOPIC; slash && type < RESOURCE_TYPES; type++) {
		const char *name = text_word(ACL_RECORD, "resourceType", type);
		const size_t size = strlen(name);

		if (strncasecmp(word, name, size) != 0 ||
		    word + size + (word[size] == 's') != slash)
			continue;
		*resource = (struct acl_resource){
			type, bytes_of(type == ON_CLUSTER && !slash[1] ? ACL_CLUSTER : slash + 1)
		};
		return true;
	}
	return false;
}

static struct acl_entry acl_of_entity(const struct kmeta_image *image,
                                      const struct kmeta_entity *entity)
{
	const struct item *item = image_item(image, KMETA_ACL, entity->key);

	return acl_read(value_of_item(item));
}

static struct kmeta_bytes without_user(struct kmeta_bytes name)
{
	bytes_skip(&name, ACL_USER);
	return name;
}

/* A bare name stands for all that the state has by that name. */
static void learn_from_acl(struct applying *a, const struct kmeta_entity *entity)
{
	const struct acl_entry acl = acl_of_entity(a->image, entity);

	a->is_principal |= !kmeta_bytes_compare(without_user(acl.principal), a->resource.name);
	if (!bytes_are(acl.resource.name, "*") &&
	    acl_covers(acl.pattern, acl.resource.name, a->resource.name))
		a->types |= 1u << acl.resource.type;
}

/* ---- quotas ---- */

enum { OF_USER, OF_CLIENT, OF_ADDRESS, QUOTA_PARTS };
enum { PART_NAMED, PART_DEFAULT, PART_ABSENT, PART_FORMS };

struct quota_facts {
	int forms[QUOTA_PARTS];
	bool has_name[QUOTA_PARTS];
	int rank; /* of those that match a client, Kafka takes the highest */
	size_t kind;
};

static struct quota_facts facts_of_quota(const struct applying *a, const struct kmeta_entity *quota)
{
	static const char *const parts[] = { "user", "client-id", "ip" };
	static const char *const kinds[QUOTA_KINDS] = { "",
		                                        "producer_byte_rate",
		                                        "consumer_byte_rate",
		                                        "request_percentage",
		                                        "controller_mutation_rate",
		                                        "connection_creation_rate" };
	const struct kmeta_field *entity = fields_must_have(quota->fields, "entity");
	struct quota_facts f = { .forms = { PART_ABSENT, PART_ABSENT, PART_ABSENT },
		                 .kind = QUOTA_KINDS - 1 };

	for (int part = 0; part < QUOTA_PARTS; part++) {
		FOR_EACH_ELEMENT (p, entity)
			if (bytes_are(p[1].value.bytes, parts[part])) {
				f.forms[part] =
					p[2].flags & KMETA_VALUE_NULL ? PART_DEFAULT : PART_NAMED;
				f.has_name[part] = !kmeta_bytes_compare(
					p[2].value.bytes, without_user(a->resource.name));
			}
		f.rank = f.rank * PART_FORMS + PART_ABSENT - f.forms[part];
	}
	while (f.kind && !bytes_are(fields_bytes(quota->fields, "key"), kinds[f.kind]))
		f.kind--;
	return f;
}

/* True if it matches every connection with the name. */
static bool always_applies(const struct applying *a, const struct quota_facts *f)
{
	for (int part = 0; part < QUOTA_PARTS; part++)
		if (f->forms[part] == PART_NAMED && !(part == a->part && f->has_name[part]))
			return false;
	return (a->part == OF_ADDRESS) == (f->forms[OF_ADDRESS] != PART_ABSENT);
}

static void learn_part(struct applying *a, const struct kmeta_entity *entity)
{
	const struct quota_facts f = facts_of_quota(a, entity);

	a->is_key |= !kmeta_bytes_compare(fields_bytes(entity->fields, "key"), a->resource.name) ||
	             entity_is_printed_quota(entity, (const char *)a->resource.name.data);
	a->is_principal |= f.has_name[OF_USER];
	if (a->is_principal || f.has_name[OF_CLIENT])
		a->part = a->is_principal ? OF_USER : OF_CLIENT;
}

static void learn_rank(struct applying *a, const struct kmeta_entity *entity)
{
	const struct quota_facts f = facts_of_quota(a, entity);

	if (f.kind && always_applies(a, &f) && f.rank > a->least_ranks[f.kind])
		a->least_ranks[f.kind] = f.rank;
}

/* ---- both ---- */

enum kmeta_status applying_find(struct applying *a, const struct kmeta_image *image,
                                enum kmeta_entity_kind kind, const char *word,
                                struct kmeta_finding *why)
{
	struct acl_network address;
	enum kmeta_status status;

	*a = (struct applying){ .image = image,
		                .resource.name = bytes_of(word),
		                .is_principal = !strncmp(word, ACL_USER, strlen(ACL_USER)) };
	if (kind == KMETA_QUOTA) {
		a->part = acl_parse_address(word, &address) ? OF_ADDRESS : OF_USER;
		FOR_EACH_ENTITY (quota, image, kind, &status, why)
			learn_part(a, &quota);
		if (status == KMETA_OK)
			FOR_EACH_ENTITY (quota, image, kind, &status, why)
				learn_rank(a, &quota);
		return status;
	}
	if (resource_of_word(word, &a->resource)) {
		a->types = 1u << a->resource.type;
		a->is_known = true;
		return KMETA_OK;
	}
	FOR_EACH_ENTITY (acl, image, kind, &status, why)
		learn_from_acl(a, &acl);
	if (image_topic_named(image, a->resource.name))
		a->types |= 1u << ON_TOPIC;
	/* An ACL with unknown values has type 0 and covers any name, but does not tell what that is. */
	a->is_unknown = !(a->types & ~1u) && !a->is_principal;
	a->is_known = a->types >> ON_TOPIC || a->is_principal;
	if (!a->is_principal && strcmp(word, ACL_CLUSTER) != 0)
		a->types |= 1u << ON_TOPIC |
		            (a->is_unknown ? 1u << ON_GROUP | 1u << ON_TRANSACTION : 0);
	return status;
}

bool applying_has(const struct applying *a, const struct kmeta_entity *entity)
{
	struct quota_facts f;

	if (entity->kind == KMETA_ACL) {
		const struct acl_entry acl = acl_of_entity(a->image, entity);

		return (a->is_principal && bytes_are(acl.principal, ACL_EVERYBODY)) ||
		       (a->types >> acl.resource.type & 1 &&
		        acl_covers(acl.pattern, acl.resource.name, a->resource.name));
	}
	f = facts_of_quota(a, entity);
	return !a->is_key && (f.forms[a->part] == PART_DEFAULT || always_applies(a, &f)) &&
	       f.rank >= a->least_ranks[f.kind];
}

bool applying_is_overridden(const struct applying *a, const struct kmeta_entity *quota)
{
	const struct quota_facts f = facts_of_quota(a, quota);

	return f.has_name[a->part] && f.rank < a->least_ranks[f.kind];
}
