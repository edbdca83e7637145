/* SPDX-License-Identifier: Apache-2.0 */
/* short_types.c: short names of record types, for narrow columns. */
#include "core/record/short_types.h"

#include <string.h>
#include <strings.h>

enum { WHOLE, SHORT };

static const char *const short_types[][2] = {
	{ "ABORT_TRANSACTION", "ABORT_TXN" },
	{ "ACCESS_CONTROL", "OLD_ACL" },
	{ "ACCESS_CONTROL_ENTRY", "ACL" },
	{ "BEGIN_TRANSACTION", "BEGIN_TXN" },
	{ "BROKER_REGISTRATION_CHANGE", "BROKER_CHANGE" },
	{ "DELEGATION_TOKEN", "TOKEN" },
	{ "END_TRANSACTION", "END_TXN" },
	{ "PARTITION_CHANGE", "PART_CHANGE" },
	{ "REGISTER_BROKER", "REG_BROKER" },
	{ "REGISTER_CONTROLLER", "REG_CTRL" },
	{ "REMOVE_ACCESS_CONTROL_ENTRY", "REMOVE_ACL" },
	{ "REMOVE_DELEGATION_TOKEN", "REMOVE_TOKEN" },
	{ "REMOVE_FEATURE_LEVEL", "REMOVE_LEVEL" },
	{ "REMOVE_USER_SCRAM_CREDENTIAL", "REMOVE_SCRAM" },
	{ "SNAPSHOT_FOOTER", "SNAP_FOOTER" },
	{ "SNAPSHOT_HEADER", "SNAP_HEADER" },
	{ "UNFENCE_BROKER", "UNFENCE" },
	{ "UNREGISTER_BROKER", "UNREG_BROKER" },
	{ "UNREGISTER_CONTROLLER", "UNREG_CTRL" },
	{ "USER_SCRAM_CREDENTIAL", "SCRAM" },
	{ "ZK_MIGRATION_STATE", "ZK_MIGRATION" },
};

static const char *other_name(struct kmeta_bytes name, int form)
{
	for (size_t i = 0; i < sizeof(short_types) / sizeof(short_types[0]); i++)
		if (name.size == strlen(short_types[i][form]) &&
		    !strncasecmp((const char *)name.data, short_types[i][form], name.size))
			return short_types[i][!form];
	return NULL;
}

const char *type_short_name(struct kmeta_bytes whole)
{
	return other_name(whole, WHOLE);
}

const char *type_whole_name(struct kmeta_bytes shorter)
{
	return other_name(shorter, SHORT);
}
