/* SPDX-License-Identifier: Apache-2.0 */
/* types.c: short names for the types of records, for narrow columns. */
#include "types.h"

#include "base/buffer.h"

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
		if (bytes_are(name, short_types[i][form]))
			return short_types[i][!form];
	return NULL;
}

struct kmeta_bytes types_fit(struct kmeta_bytes name, size_t width)
{
	const char *shorter = name.size > width ? other_name(name, WHOLE) : NULL;

	return shorter ? bytes_of(shorter) : name;
}

char *types_spell_out(const char *text, bool is_expression)
{
	struct kmeta_buffer out = { 0 };
	bool is_type = is_expression;

	for (bool goes_on = true; goes_on; goes_on = *text++) {
		const size_t size = strcspn(text, is_expression ? " " : " =,");
		const struct kmeta_bytes word = { (const uint8_t *)text, size };
		const char *whole = is_type ? other_name(word, SHORT) : NULL;

		if (whole && is_expression)
			buffer_format(&out, "(?:%.*s|%s)%s", (int)size, text, whole,
			              text[size] ? " *" : "");
		else
			buffer_add(&out, whole ? whole : text, whole ? strlen(whole) : size);
		text += size;
		buffer_char(&out, *text);
		if (*text == '=')
			is_type = bytes_are(word, "type") || bytes_are(word, "not-type");
		else if (*text == ' ' && size)
			is_type = is_expression;
	}
	if (out.failed)
		kmeta_buffer_release(&out);
	return out.at;
}
