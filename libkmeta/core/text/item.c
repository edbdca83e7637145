/* SPDX-License-Identifier: Apache-2.0 */
/* item.c: understands one line of kafka-dump-log, or one object of kmeta's JSON. */
#include "core/text/item.h"

#include <stdio.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/base/entity_path.h"
#include "core/base/finding.h"
#include "core/base/typed.h"

#define WRONG_ITEM(why, ...) finding_refuse(why, KMETA_BAD_FIELD, NULL, __VA_ARGS__)

/* Returns what follows the first such word; without data if there is none. */
static struct kmeta_bytes text_after(struct kmeta_bytes text, const char *word)
{
	const uint8_t *at = bytes_find(text, word);

	return at ? bytes_from(text, at + strlen(word)) : (struct kmeta_bytes){ 0 };
}

/* A manifest in JSON may have the same keys, but not such a type. */
static bool has_record_object(struct kmeta_bytes start)
{
	static const char *const types[] = { "_RECORD\"", "\"LEADER_CHANGE\"", "\"SNAPSHOT_",
		                             "\"KRAFT_V", "\"UNKNOWN(" };
	bool has_type = false;

	for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++)
		has_type = has_type || bytes_find(start, types[i]);
	return has_type && bytes_find(start, "\"type\"") &&
	       (bytes_find(start, "\"data\"") || bytes_find(start, "\"offset\""));
}

/* What kmeta dump --pretty prints without a match. */
static bool is_empty_array(struct kmeta_bytes text)
{
	return bytes_are(typed_trim(text), "[]");
}

bool text_has_items(struct kmeta_bytes start)
{
	return (bytes_find(start, "| offset: ") && bytes_find(start, " headerKeys: ")) ||
	       (bytes_find(start, "Dumping ") && bytes_find(start, " offset: ")) ||
	       has_record_object(start) || is_empty_array(start);
}

void text_file_name(char name[LOGDIR_NAME_SIZE], struct kmeta_bytes path)
{
	static const char *const forms[] = { "####################.log",
		                             "####################-##########.checkpoint",
		                             "bootstrap.checkpoint" };
	size_t start = path.size;

	while (start && path.data[start - 1] != '/' && path.data[start - 1] != '\\')
		start--;
	for (size_t n = 0; n < sizeof(forms) / sizeof(forms[0]); n++) {
		const char *form = forms[n];
		size_t size = 0;

		for (const uint8_t *at = path.data + start; form[size] && start + size < path.size;
		     size++)
			if (form[size] == '#' ? at[size] < '0' || at[size] > '9'
			                      : at[size] != (uint8_t)form[size])
				break;
		if (!form[size]) {
			snprintf(name, LOGDIR_NAME_SIZE, "%.*s", (int)size,
			         (const char *)path.data + start);
			return;
		}
	}
	*name = '\0';
}

/* ---- lines of kafka-dump-log ---- */

/* -1: the line has no such number, or a negative one. */
static int64_t number_after(struct kmeta_bytes line, const char *word)
{
	enum { MOST_DIGITS = 18 };
	const struct kmeta_bytes rest = text_after(line, word);
	int64_t number = 0;
	size_t at = 0;

	for (; at < rest.size && rest.data[at] >= '0' && rest.data[at] <= '9'; at++) {
		if (at == MOST_DIGITS)
			return -1;
		number = 10 * number + (rest.data[at] - '0');
	}
	return at ? number : -1;
}

/* No checksum covers the magic byte. */
static bool reports_corrupt_batch(struct kmeta_bytes line)
{
	return bytes_find(line, " isvalid: false") ||
	       (bytes_find(line, " isvalid: ") && bytes_find(line, " magic: ") &&
	        number_after(line, " magic: ") != 2);
}

static void take_batch_line(struct text_item *item, struct kmeta_bytes line)
{
	item->has_batch = true;
	item->is_short_batch =
		!bytes_find(line, " isvalid: true") && !bytes_find(line, " isvalid: false");
	item->epoch = number_after(line, " partitionLeaderEpoch: ");
	item->batch = (struct told_batch){
		.base_offset = number_after(line, "baseOffset: "),
		.count = number_after(line, " count: "),
		.position = number_after(line, " position: "),
		.time = number_after(line, "Time: "),
		.crc = number_after(line, " crc: "),
		.is_corrupt = reports_corrupt_batch(line),
		.is_control = bytes_find(line, " isControl: true"),
		.is_unusual = !bytes_find(line, " producerId: -1 ") ||
		              !(bytes_find(line, "codec: none") || bytes_find(line, "codec: NONE")),
	};
	if (item->batch.base_offset >= 0 && item->batch.count >= 0 && item->batch.crc >= 0 &&
	    item->batch.crc <= UINT32_MAX && item->epoch <= INT32_MAX &&
	    bytes_find(line, " isvalid: "))
		return;
	/* A complete line has an impossible header. The records of a truncated one are still valid. */
	item->is_failure = bytes_find(line, " isvalid: ");
	item->batch = TOLD_NOTHING;
	item->epoch = -1;
}

/* Older tools print only the type of a control record. Its place is kept by one that says nothing. */
static const struct control_line {
	const char *title, *type, *empty;
} control_lines[] = {
	{ "LeaderChange", "LEADER_CHANGE",
	  "{\"version\":0,\"leaderId\":-1,\"voters\":[],\"grantingVoters\":[]}" },
	{ "SnapshotHeader", "SNAPSHOT_HEADER", "{\"version\":0,\"lastContainedLogTimestamp\":0}" },
	{ "SnapshotFooter", "SNAPSHOT_FOOTER", "{\"version\":0}" },
	{ "KRaftVersion", "KRAFT_VERSION", NULL },
	{ "KRaftVoters", "KRAFT_VOTERS", NULL },
};

static enum kmeta_status take_control_data(struct text_item *item, const char *type,
                                           struct kmeta_bytes json, struct kmeta_finding *why)
{
	json_t *data = NULL;

	if (json_record_parse(&data, json, why) != KMETA_OK)
		return KMETA_FAILED;
	item->record = json_pack("{sssO*sO}", "type", type, "version",
	                         json_object_get(data, "version"), "data", data);
	json_decref(data);
	return item->record ? KMETA_OK : finding_memory(why);
}

static enum kmeta_status take_record_line(struct text_item *item, struct kmeta_bytes head,
                                          struct kmeta_bytes json, struct kmeta_finding *why)
{
	item->offset = number_after(head, "| offset: ");
	item->time = number_after(head, "Time: ");
	item->size = number_after(head, " valueSize: ");
	/* Metadata records have neither, and the tool does not print their bytes. */
	item->is_partial = item->size >= 0 && !bytes_find(head, " headerKeys: []");
	if (bytes_find(head, "payload: ") && json.size && !bytes_find(head, "Error at")) {
		item->is_partial |= number_after(head, " keySize: ") >= 0;
		return json_record_parse(&item->record, json, why);
	}
	for (size_t i = 0; i < sizeof(control_lines) / sizeof(control_lines[0]); i++) {
		const struct control_line *kind = &control_lines[i];

		if (json.size && bytes_find(head, kind->title))
			return take_control_data(item, kind->type, json, why);
		if (kind->empty && bytes_find(head, kind->type)) {
			item->is_partial = true;
			return take_control_data(item, kind->type, bytes_of(kind->empty), why);
		}
	}
	item->is_left_out = true;
	if (bytes_find(head, "Error at") || bytes_find(head, " controlType: ") ||
	    bytes_find(head, " endTxnMarker: "))
		return KMETA_OK;
	return WRONG_ITEM(
		why,
		"the line has no decoded record: run kafka-dump-log with --cluster-metadata-decoder");
}

/* The words may stand anywhere, since grep, kubectl and mail put something before each line. */
static enum kmeta_status take_tool_line(struct text_item *item, struct kmeta_bytes line,
                                        struct kmeta_finding *why)
{
	const uint8_t *brace = memchr(line.data, '{', line.size);
	const struct kmeta_bytes head = { line.data,
		                          brace ? (size_t)(brace - line.data) : line.size };
	const struct kmeta_bytes path = text_after(head, "Dumping ");

	/* An exception may interrupt any line. A missing file is no corruption. */
	item->is_failure = bytes_find(head, " invalid bytes at the end of ") ||
	                   (bytes_find(head, "Exception in thread \"main\"") &&
	                    !bytes_find(head, "java.nio.file."));
	if (item->is_failure)
		return KMETA_OK;
	item->json_start = head.size;
	if (bytes_find(head, "| offset: ") ||
	    (bytes_find(head, "payload: ") &&
	     (bytes_find(line, "{\"type\"") || bytes_find(head, "Error at"))))
		return take_record_line(item, head,
		                        (struct kmeta_bytes){ brace, line.size - head.size }, why);
	if (bytes_find(head, "baseOffset: "))
		take_batch_line(item, head);
	else
		item->is_failure = reports_corrupt_batch(head);
	if (bytes_find(line, "\"data\":") || bytes_find(line, "\"type\":"))
		return WRONG_ITEM(why, "incomplete record: is the line truncated or wrapped?");
	if (path.data) {
		text_file_name(item->file, path);
		item->has_file = *item->file;
	}
	return KMETA_OK;
}

bool text_line_is_begun(struct kmeta_bytes line)
{
	static const char *const beginnings[] = { "baseOffset: ", "| offset: ", "Dumping " };

	for (size_t at = 0; at < line.size; at++) {
		if (at && !strchr(" \t:", line.data[at - 1]))
			continue;
		for (size_t i = 0; i < sizeof(beginnings) / sizeof(beginnings[0]); i++)
			if (!memcmp(line.data + at, beginnings[i],
			            MIN(line.size - at, strlen(beginnings[i]))))
				return true;
	}
	return false;
}

/* ---- objects of kmeta ---- */

static enum kmeta_status take_json_number(int64_t *number, const json_t *object, const char *name,
                                          int64_t most, struct kmeta_finding *why)
{
	const json_t *value = json_object_get(object, name);

	*number = value ? json_integer_value(value) : -1;
	if (value && (!json_is_integer(value) || *number < -1 || *number > most))
		return WRONG_ITEM(why, "'%s' must be an integer from -1 to %lld", name,
		                  (long long)most);
	return KMETA_OK;
}

static enum kmeta_status take_json_batch(struct text_item *item, const json_t *batch,
                                         struct kmeta_finding *why)
{
	const json_t *file = json_object_get(batch, "file"),
		     *codec = json_object_get(batch, "codec");
	struct told_batch *told = &item->batch;

	if (!json_is_object(batch))
		return WRONG_ITEM(why, "'batch' must be an object");
	if (json_is_string(file))
		text_file_name(item->file, bytes_of(json_string_value(file)));
	item->has_file = *item->file;
	item->has_batch = true;
	told->time = -1;
	told->is_corrupt = json_is_false(json_object_get(batch, "valid"));
	told->is_unusual = !json_text_is(codec, "none") ||
	                   json_integer_value(json_object_get(batch, "producerId")) != -1;
	if (take_json_number(&told->base_offset, batch, "baseOffset", INT64_MAX, why) != KMETA_OK ||
	    take_json_number(&told->count, batch, "count", INT32_MAX, why) != KMETA_OK ||
	    take_json_number(&told->position, batch, "position", INT64_MAX, why) != KMETA_OK)
		return KMETA_FAILED;
	return take_json_number(&told->crc, batch, "crc", UINT32_MAX, why);
}

static enum kmeta_status check_json_members(json_t *object, struct kmeta_finding *why)
{
	static const char *const known[] = {
		"offset",    "timestamp",   "epoch",    "type",    "version", "data",  "batch",
		"topic",     "unknownTags", "key",      "headers", "error",   "code",  "value",
		"headerHex", "keyHex",      "valueHex", "time",    "acl",     "names", NULL
	};
	const char *name;
	json_t *value;

	json_object_foreach(object, name, value)
	{
		const char *const *same = known;

		while (*same && strcmp(*same, name) != 0)
			same++;
		if (!*same)
			return WRONG_ITEM(why, "unknown record key '%.100s'", name);
	}
	return KMETA_OK;
}

static enum kmeta_status take_record_object(struct text_item *item, struct kmeta_bytes piece,
                                            struct kmeta_finding *why)
{
	const json_t *object, *batch, *value;

	if (json_record_parse(&item->record, piece, why) != KMETA_OK ||
	    check_json_members(item->record, why) != KMETA_OK)
		return KMETA_FAILED;
	object = item->record;
	batch = json_object_get(object, "batch");
	value = json_object_get(object, "value");
	if (take_json_number(&item->offset, object, "offset", INT64_MAX / 2, why) != KMETA_OK ||
	    take_json_number(&item->time, object, "timestamp", INT64_MAX, why) != KMETA_OK ||
	    take_json_number(&item->epoch, object, "epoch", INT32_MAX, why) != KMETA_OK)
		return KMETA_FAILED;
	item->is_partial = json_object_get(object, "key") || json_object_get(object, "headers") ||
	                   json_object_get(object, "unknownTags");
	item->is_hidden = json_record_is_lost(object);
	/* --salvage prints the records of a corrupt batch, which must not become sound ones. */
	item->is_failure = json_text_is(json_object_get(object, "code"), "crc-mismatch");
	item->is_left_out = item->is_hidden || json_is_null(value) || item->is_failure ||
	                    (json_object_get(object, "error") && !value);
	return batch ? take_json_batch(item, batch, why) : KMETA_OK;
}

enum kmeta_status text_item_parse(struct text_item *item, struct kmeta_bytes piece,
                                  struct kmeta_finding *why)
{
	enum kmeta_status status;

	*item = (struct text_item){ .offset = -1, .time = -1, .epoch = -1, .size = -1 };
	status = *piece.data == '{' ? take_record_object(item, piece, why)
	                            : take_tool_line(item, piece, why);
	/* Bytes that are no UTF-8 were printed as this character. */
	item->is_partial |= bytes_find(piece, "\357\277\275") != NULL;
	if (status != KMETA_OK)
		item->has_file = item->has_batch = false;
	item->is_left_out |= status != KMETA_OK;
	if (item->is_left_out) {
		json_decref(item->record);
		item->record = NULL;
	}
	return status;
}
