/* SPDX-License-Identifier: Apache-2.0 */
/* quorum_state.c: parses quorum-state. */
#include "cluster/state/quorum_state.h"

#include <stdio.h>

#include <jansson.h>

#include "core/base/buffer.h"
#include "core/base/chars.h"

/* The fields that each data_version must have. */
static const struct {
	const char *name;
	json_type type;
	int first, last; /* data_versions */
} quorum_fields[] = {
	{ "clusterId", JSON_STRING, 0, 0 },        { "leaderId", JSON_INTEGER, 0, 1 },
	{ "leaderEpoch", JSON_INTEGER, 0, 1 },     { "votedId", JSON_INTEGER, 0, 1 },
	{ "votedDirectoryId", JSON_STRING, 1, 1 }, { "appliedOffset", JSON_INTEGER, 0, 0 },
	{ "currentVoters", JSON_ARRAY, 0, 0 },
};

static const char *type_name(json_type type)
{
	return type == JSON_INTEGER ? "number" : type == JSON_ARRAY ? "array" : "string";
}

static bool is_type(const json_t *value, json_type type)
{
	return value && (json_typeof(value) == type || (type == JSON_ARRAY && json_is_null(value)));
}

static int32_t json_id(const json_t *object, const char *name)
{
	const json_t *value = json_object_get(object, name);
	const json_int_t number = json_is_integer(value) ? json_integer_value(value) : -1;

	return number >= INT32_MIN && number <= INT32_MAX ? (int32_t)number : -1;
}

static void find_field_fault(struct quorum_state *state, const json_t *object)
{
	if (state->version < 0 || state->version > 1)
		snprintf(state->fault, sizeof(state->fault), "data_version must be 0 or 1");
	for (size_t i = 0; !*state->fault && i < COUNT(quorum_fields); i++)
		if (state->version >= quorum_fields[i].first &&
		    state->version <= quorum_fields[i].last &&
		    !is_type(json_object_get(object, quorum_fields[i].name), quorum_fields[i].type))
			snprintf(state->fault, sizeof(state->fault), "%s is not a valid %s",
			         quorum_fields[i].name, type_name(quorum_fields[i].type));
}

static void take_quorum_fields(struct quorum_state *state, const json_t *object)
{
	const json_t *voters = json_object_get(object, "currentVoters");
	const char *voted = json_string_value(json_object_get(object, "votedDirectoryId"));

	state->version = json_id(object, "data_version");
	state->leader = json_id(object, "leaderId");
	state->epoch = json_id(object, "leaderEpoch");
	state->voted = json_id(object, "votedId");
	snprintf(state->voted_directory, sizeof(state->voted_directory), "%s", voted ? voted : "");
	state->lists_voters = json_is_array(voters);
	for (size_t i = 0; i < json_array_size(voters); i++)
		buffer_add(&state->voters,
		           &(int32_t){ json_id(json_array_get(voters, i), "voterId") },
		           sizeof(int32_t));
}

/* Kafka reads only the first JSON value of the first line. */
bool quorum_state_parse(struct quorum_state *state, const struct side_text *text)
{
	struct kmeta_bytes left = side_text_bytes(text), line;
	json_error_t error = { 0 };
	json_t *object = side_text_line(&left, &line) && utf8_is_valid(side_text_bytes(text))
	                         ? json_loadb((const char *)line.data, line.size,
	                                      JSON_DISABLE_EOF_CHECK, &error)
	                         : NULL;

	*state = (struct quorum_state){ .is_object = json_is_object(object) };
	take_quorum_fields(state, object);
	if (state->is_object)
		find_field_fault(state, object);
	else
		snprintf(state->fault, sizeof(state->fault),
		         text->size ? "not a JSON object" : "the file is empty");
	json_decref(object);
	return !state->voters.failed && json_error_code(&error) != json_error_out_of_memory;
}

void quorum_state_release(struct quorum_state *state)
{
	kmeta_buffer_release(&state->voters);
}
