/* SPDX-License-Identifier: Apache-2.0 */
/* quick_json.c: prints the fields of common records like json.c, but without decoding them. */
#include "core/print/quick.h"
#include "core/print/scalar.h"
#include "core/record/schema.h"

/* The closing bracket replaces the last comma. */
static inline char *close_json_array(char *at, bool is_empty)
{
	at -= !is_empty;
	*at = ']';
	return at + 1;
}

static inline char *put_number_array(char *at, struct kmeta_bytes numbers)
{
	const uint8_t *from = numbers.data, *const end = from + numbers.size;

	*at++ = '[';
	for (; from < end; from += sizeof(int32_t)) {
		at = digits_small(at, (int32_t)wire_get32(from));
		*at++ = ',';
	}
	return close_json_array(at, !numbers.size);
}

static inline char *put_id_array(char *at, struct kmeta_bytes ids)
{
	const uint8_t *from = ids.data, *const end = from + ids.size;

	*at++ = '[';
	for (; from < end; from += SCAN_ID_SIZE) {
		at = uuid_print_quoted(at, from);
		*at++ = ',';
	}
	return close_json_array(at, !ids.size);
}

static inline char *put_simple_string(char *at, struct kmeta_bytes text)
{
	if (!scalar_is_simple(text))
		return NULL;
	*at = '"';
	memcpy(at + 1, text.data, text.size);
	at[text.size + 1] = '"';
	return at + text.size + 2;
}

static inline char *put_json_value(char *at, const struct scan_step *step, struct kmeta_bytes value)
{
	switch ((enum scan_form)step->form) {
	case SCAN_INT32:
		return digits_small(at, (int32_t)wire_get32(value.data));
	case SCAN_ID:
		return uuid_print_quoted(at, value.data);
	case SCAN_NUMBERS:
		return put_number_array(at, value);
	case SCAN_IDS:
		return put_id_array(at, value);
	case SCAN_TEXT:
		return put_simple_string(at, value);
	case SCAN_BOOL:
		return *value.data ? PUT(at, "true") : PUT(at, "false");
	case SCAN_NUMBER:
	case SCAN_NONE:
		break;
	}
	return digits_small(at, scan_number(step, value.data));
}

/* Each key begins with a comma; the first one becomes the brace. */
char *quick_json(char *at, const struct scan_plan *plan, const struct scanned *scanned)
{
	char *const start = at;

	for (uint64_t left = scanned->present; left; left &= left - 1) {
		const size_t i = (size_t)__builtin_ctzll(left);
		const struct scan_step *step = &plan->steps[i];

		at = quick_copy(at, step->key, step->key_size);
		at = put_json_value(at, step, scanned->values[i]);
		if (!at)
			return NULL;
	}
	*start = '{';
	at += at == start;
	*at = '}';
	return at + 1;
}

bool quick_json_says(const struct scan_plan *plan, struct kmeta_bytes part)
{
	for (size_t i = 0; i < plan->count; i++) {
		const struct schema_key *key = schema_key(&plan->schema->fields[i]);

		if (memmem(key->key, key->size, part.data, part.size))
			return true;
	}
	return memmem("true", 4, part.data, part.size) || memmem("false", 5, part.data, part.size);
}
