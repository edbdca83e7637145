/* SPDX-License-Identifier: Apache-2.0 */
/* vocabulary.c: searches the constant words of text output. */
#include <string.h>
#include <strings.h>

#include "core/print/text_words.h"
#include "core/record/defined.h"
#include "core/record/kind.h"
#include "core/record/schema.h"

/* Searches a layout, and the older layouts of the same version. */
static bool schema_holds(const struct kmeta_schema *schema, const char *part)
{
	for (; schema; schema = schema->older)
		for (size_t i = 0; i < schema->count; i++)
			if (strcasestr(schema->name, part) ||
			    strcasestr(schema->fields[i].name, part))
				return true;
	return false;
}

/* Searches the name of a type, its lead, and the names of its fields in all versions. */
static bool type_holds(const struct schema_type *type, const struct record_kind *kind,
                       const char *part)
{
	if (!type->name)
		return false;
	if (strcasestr(type->name, part) || (kind && kind->lead && strcasestr(kind->lead, part)))
		return true;
	for (size_t i = 0; i < type->versions_count; i++)
		if (schema_holds(type->versions[i], part))
			return true;
	return false;
}

/* True for a part of tag1=, tag2= and so on, which stand before unknown tagged fields. */
static bool is_of_tag(const char *part)
{
	static const char tag[] = "tag";
	const size_t letters = strcspn(part, "0123456789");
	const size_t digits = strspn(part + letters, "0123456789");

	return letters < sizeof(tag) && digits && !part[letters + digits] &&
	       !strncasecmp(part, tag + sizeof(tag) - 1 - letters, letters);
}

bool kmeta_text_has_word(const char *part)
{
	const char *level;

	if (defined_any() || text_any_word_holds(part) || is_of_tag(part))
		return true;
	for (size_t i = 0; i < schema_metadata_count; i++)
		if (type_holds(&schema_metadata[i], record_kind(false, (int32_t)i), part))
			return true;
	for (size_t i = 0; i < schema_control_count; i++)
		if (type_holds(&schema_control[i], NULL, part))
			return true;
	for (int64_t i = 1; (level = kmeta_metadata_version_name(i)) != NULL; i++)
		if (strcasestr(level, part))
			return true;
	return false;
}
