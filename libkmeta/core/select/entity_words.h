/* SPDX-License-Identifier: Apache-2.0 */
/* entity_words.h: understands the words that users type for entities: principals and names. */
#ifndef KMETA_SELECT_ENTITY_WORDS_H
#define KMETA_SELECT_ENTITY_WORDS_H

#include "kmeta/select.h"

/* True for * and User:*, which are names in an ACL, and not globs. */
bool entity_word_is_acl_wildcard(const char *word);

/* True for the ACLs, quotas, credentials and tokens of a principal, which may be a glob. */
bool entity_is_of_principal(const struct kmeta_entity *entity, const char *principal);

/* True if a glob matches one of the entity's names, such as the resource of an ACL, or its user. */
bool entity_is_called(const struct kmeta_entity *entity, const char *glob);

/* True if the word is the entity of a quota as tables print it: client-id:app,user:alice. */
bool entity_is_printed_quota(const struct kmeta_entity *quota, const char *word);

#endif
