/* SPDX-License-Identifier: Apache-2.0 */
/* acl_text.c: describes an ACL by its content instead of its ID. */
#include "core/print/acl_text.h"

#include "core/print/json_writer.h"
#include "core/print/line_parts.h"
#include "core/print/text_strings.h"
#include "core/print/text_words.h"
#include "core/record/decode.h"

struct acl_entry acl_of_fields(const struct kmeta_fields *fields)
{
	return (struct acl_entry){ .resource = { (int)fields_integer(fields, "resourceType", 0),
		                                 fields_bytes(fields, "resourceName") },
		                   .principal = fields_bytes(fields, "principal"),
		                   .host = fields_bytes(fields, "host"),
		                   .pattern = (int)fields_integer(fields, "patternType", 0),
		                   .operation = (int)fields_integer(fields, "operation", 0),
		                   .permission = (int)fields_integer(fields, "permissionType", 0) };
}

static const char *acl_enum_name(const char *field, int value)
{
	const char *word = text_word(ACL_RECORD, field, value);

	return word ? word : "unknown";
}

static void put_marked_rule(struct kmeta_buffer *out, const struct acl_entry *acl,
                            unsigned operations, unsigned flags)
{
	buffer_text(out, acl_enum_name("permissionType", acl->permission));
	for (unsigned left = operations; left; left &= left - 1)
		buffer_format(out, "%s %s", left == operations ? "" : ",",
		              acl_enum_name("operation", __builtin_ctz(left)));
	buffer_format(out, " on %s ", acl_enum_name("resourceType", acl->resource.type));
	line_mark(out, flags, LINE_NAME);
	text_string(out, acl->resource.name);
	line_mark(out, flags, LINE_PADDING);
	if (acl->pattern != ACL_LITERAL)
		buffer_format(out, " (%s)", acl_enum_name("patternType", acl->pattern));
	if (!bytes_are(acl->host, "*")) {
		buffer_text(out, " from ");
		text_string(out, acl->host);
	}
}

void acl_put_rule(struct kmeta_buffer *out, const struct acl_entry *acl, unsigned operations)
{
	put_marked_rule(out, acl, operations, 0);
}

void acl_put_record(struct kmeta_buffer *out, const struct kmeta_fields *fields, unsigned flags)
{
	const struct acl_entry acl = acl_of_fields(fields);

	line_mark(out, flags, LINE_PRINCIPAL);
	text_string(out, acl.principal);
	line_mark(out, flags, LINE_PADDING);
	buffer_char(out, ' ');
	put_marked_rule(out, &acl, acl_operation_bit(&acl), flags);
}

void acl_put_json(struct kmeta_buffer *out, const struct acl_entry *acl, unsigned operations)
{
	member_bytes(out, "principal", acl->principal);
	member_text(out, "permissionType", acl_enum_name("permissionType", acl->permission));
	IN_ARRAY (out, "operations")
		for (unsigned left = operations; left; left &= left - 1)
			member_text(out, NULL, acl_enum_name("operation", __builtin_ctz(left)));
	member_text(out, "resourceType", acl_enum_name("resourceType", acl->resource.type));
	member_text(out, "patternType", acl_enum_name("patternType", acl->pattern));
	member_bytes(out, "resourceName", acl->resource.name);
	member_bytes(out, "host", acl->host);
}
