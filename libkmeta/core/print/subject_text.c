/* SPDX-License-Identifier: Apache-2.0 */
/* subject_text.c: prints the topic that a record is about. */
#include "core/print/scalar.h"
#include "core/select/subject.h"

bool kmeta_fields_topic(const struct kmeta_fields *fields, const struct kmeta_topics *topics,
                        struct kmeta_buffer *out)
{
	const struct kmeta_field *id = subject_field(fields, KMETA_ROLE_TOPIC_ID);
	struct kmeta_bytes text;
	char printed[UUID_TEXT];

	subject_topic(fields, topics, &text);
	if (!text.data && id)
		text = bytes_at(printed,
		                (size_t)(uuid_print(printed, id->value.bytes.data) - printed));
	if (text.data)
		scalar_utf8(out, text);
	return text.data != NULL;
}
