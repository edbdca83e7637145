/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta.h: the public headers of commit 5cc6050, preprocessed. Never change it. */
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

const char *kmeta_version(void);
enum kmeta_status { KMETA_OK, KMETA_END, KMETA_DAMAGED, KMETA_FAILED };
enum kmeta_severity { KMETA_NOTE, KMETA_WARNING, KMETA_ERROR };
enum kmeta_code {
	KMETA_SOUND,
	KMETA_CANNOT_READ,
	KMETA_CANNOT_WRITE,
	KMETA_NOT_A_LOG,
	KMETA_OUT_OF_MEMORY,
	KMETA_BAD_ARGUMENT,
	KMETA_STOPPED,
	KMETA_FILE_CHANGED,
	KMETA_CANNOT_CONNECT,
	KMETA_NOT_A_CONTROLLER,
	KMETA_ACCESS_REFUSED,
	KMETA_BAD_RESPONSE,
	KMETA_DIVERGING,
	KMETA_LOG_GONE,
	KMETA_TRUNCATED,
	KMETA_ZERO_TAIL,
	KMETA_BAD_LENGTH,
	KMETA_BAD_MAGIC,
	KMETA_CRC_MISMATCH,
	KMETA_BAD_CODEC,
	KMETA_BAD_PAYLOAD,
	KMETA_TOO_LARGE,
	KMETA_BAD_COUNT,
	KMETA_BAD_RECORD,
	KMETA_BAD_OFFSET,
	KMETA_SLACK,
	KMETA_BAD_CONTROL_KEY,
	KMETA_NO_VALUE,
	KMETA_BAD_FRAME,
	KMETA_UNKNOWN_FRAME,
	KMETA_UNKNOWN_RECORD,
	KMETA_UNKNOWN_VERSION,
	KMETA_LATER_VERSION,
	KMETA_BAD_FIELD,
	KMETA_TRAILING_BYTES,
	KMETA_UNKNOWN_TOPIC,
	KMETA_UNKNOWN_PARTITION,
	KMETA_UNKNOWN_BROKER,
	KMETA_STALE_EPOCH,
	KMETA_UNKNOWN_ACL,
	KMETA_BAD_VALUE,
	KMETA_NO_TRANSACTION,
	KMETA_NESTED_TRANSACTION,
	KMETA_UNSUPPORTED,
	KMETA_DUPLICATE_TOPIC,
	KMETA_NOTHING_THERE,
	KMETA_OTHER_EPOCH,
	KMETA_MISSING_RECORDS,
	KMETA_UNUSABLE_CHECKPOINT,
	KMETA_PRODUCER_IDS_BACK,
	KMETA_ODD_VALUE,
	KMETA_TAGS_UNSORTED,
	KMETA_TAG_REPEATED,
	KMETA_TAG_DEFAULT,
	KMETA_BAD_BOOLEAN,
	KMETA_BAD_UTF8,
	KMETA_BAD_ATTRIBUTES,
	KMETA_BAD_TIME,
	KMETA_NO_HEADER,
	KMETA_NO_FOOTER,
	KMETA_SECOND_HEADER,
	KMETA_BEHIND_FOOTER,
	KMETA_OTHER_NAME,
	KMETA_ODD_NAME,
	KMETA_NOT_FOR_SNAPSHOT,
	KMETA_PAST_LOG,
	KMETA_LOG_BEHIND,
	KMETA_CHECKPOINT_DIFFERS,
	KMETA_LEFT_BEHIND,
	KMETA_BAD_INDEX,
	KMETA_OTHER_EPOCHS,
	KMETA_BAD_EPOCHS,
	KMETA_BAD_QUORUM_STATE,
	KMETA_BAD_PROPERTIES,
	KMETA_WAS_LONGER,
	KMETA_BAD_PRODUCERS,
	KMETA_LEFTOVER,
	KMETA_NOT_CHECKED,
	KMETA_OPEN_TRANSACTION,
	KMETA_NO_CHECKPOINT,
	KMETA_INSIDE_BATCH,
	KMETA_WRONG_RELEASE,
	KMETA_NO_VOTERS,
	KMETA_NEVER_LEADS,
	KMETA_OTHER_VOTERS,
	KMETA_NO_PROPERTIES,
	KMETA_STRAY_FOLDER,
	KMETA_NODES_DIFFER,
	KMETA_STATES_DIFFER,
	KMETA_OTHER_CLUSTER,
	KMETA_SAME_NODE,
	KMETA_SAME_DIRECTORY,
	KMETA_OTHER_DIRECTORY,
	KMETA_EPOCH_BACK,
	KMETA_BAD_BASE,
	KMETA_BAD_DELTA,
	KMETA_OFFSET_GAP,
	KMETA_GAP_AT_END,
	KMETA_OFFSET_OVERLAP,
	KMETA_INSIDE_TRANSACTION,
	KMETA_UNREADABLE,
	KMETA_CODE_COUNT
};
struct kmeta_finding {
	enum kmeta_code code;
	const char *file;
	int64_t position;
	int64_t size;
	int64_t offset;
	int system_error;
	char message[480];
};
const char *kmeta_code_name(enum kmeta_code code);
const char *kmeta_code_meaning(enum kmeta_code code);
const char *kmeta_code_cause(enum kmeta_code code);
const char *kmeta_code_advice(enum kmeta_code code);
enum kmeta_severity kmeta_code_severity(enum kmeta_code code);
const char *kmeta_severity_name(enum kmeta_severity severity);
typedef bool kmeta_report(void *context, const struct kmeta_finding *finding);
typedef bool kmeta_progress(void *context, int64_t done, int64_t total);
struct kmeta_bytes {
	const uint8_t *data;
	size_t size;
};
int kmeta_bytes_compare(struct kmeta_bytes a, struct kmeta_bytes b);
struct kmeta_buffer {
	char *at;
	size_t size, capacity;
	bool failed;
};
void kmeta_buffer_release(struct kmeta_buffer *buffer);
struct kmeta_bytes kmeta_buffer_bytes(const struct kmeta_buffer *buffer);
void kmeta_buffer_add(struct kmeta_buffer *buffer, const void *data, size_t size);
void kmeta_buffer_format(struct kmeta_buffer *buffer, const char *format, ...)
	__attribute__((format(printf, 2, 3)));
enum kmeta_record_type {
	KMETA_REGISTER_BROKER_RECORD = 0,
	KMETA_UNREGISTER_BROKER_RECORD = 1,
	KMETA_TOPIC_RECORD = 2,
	KMETA_PARTITION_RECORD = 3,
	KMETA_CONFIG_RECORD = 4,
	KMETA_PARTITION_CHANGE_RECORD = 5,
	KMETA_ACCESS_CONTROL_RECORD = 6,
	KMETA_FENCE_BROKER_RECORD = 7,
	KMETA_UNFENCE_BROKER_RECORD = 8,
	KMETA_REMOVE_TOPIC_RECORD = 9,
	KMETA_DELEGATION_TOKEN_RECORD = 10,
	KMETA_USER_SCRAM_CREDENTIAL_RECORD = 11,
	KMETA_FEATURE_LEVEL_RECORD = 12,
	KMETA_CLIENT_QUOTA_RECORD = 14,
	KMETA_PRODUCER_IDS_RECORD = 15,
	KMETA_REMOVE_FEATURE_LEVEL_RECORD = 16,
	KMETA_BROKER_REGISTRATION_CHANGE_RECORD = 17,
	KMETA_ACCESS_CONTROL_ENTRY_RECORD = 18,
	KMETA_REMOVE_ACCESS_CONTROL_ENTRY_RECORD = 19,
	KMETA_NO_OP_RECORD = 20,
	KMETA_ZK_MIGRATION_STATE_RECORD = 21,
	KMETA_REMOVE_USER_SCRAM_CREDENTIAL_RECORD = 22,
	KMETA_BEGIN_TRANSACTION_RECORD = 23,
	KMETA_END_TRANSACTION_RECORD = 24,
	KMETA_ABORT_TRANSACTION_RECORD = 25,
	KMETA_REMOVE_DELEGATION_TOKEN_RECORD = 26,
	KMETA_REGISTER_CONTROLLER_RECORD = 27,
	KMETA_CLEAR_ELR_RECORD = 28,
	KMETA_UNREGISTER_CONTROLLER_RECORD = 29
};
enum kmeta_control_type {
	KMETA_CONTROL_ABORT = 0,
	KMETA_CONTROL_COMMIT = 1,
	KMETA_CONTROL_LEADER_CHANGE = 2,
	KMETA_CONTROL_SNAPSHOT_HEADER = 3,
	KMETA_CONTROL_SNAPSHOT_FOOTER = 4,
	KMETA_CONTROL_KRAFT_VERSION = 5,
	KMETA_CONTROL_KRAFT_VOTERS = 6
};
enum kmeta_kind {
	KMETA_BOOL,
	KMETA_INT8,
	KMETA_INT16,
	KMETA_UINT16,
	KMETA_INT32,
	KMETA_UINT32,
	KMETA_INT64,
	KMETA_FLOAT64,
	KMETA_UUID,
	KMETA_STRING,
	KMETA_BYTES,
	KMETA_STRUCT
};
enum {
	KMETA_FIELD_ARRAY = 1,
	KMETA_FIELD_NULLABLE = 2,
	KMETA_FIELD_TAGGED = 4,
	KMETA_FIELD_DEFAULT_NULL = 8
};
enum kmeta_role {
	KMETA_ROLE_NONE,
	KMETA_ROLE_TOPIC_ID,
	KMETA_ROLE_TOPIC_NAME,
	KMETA_ROLE_PARTITION,
	KMETA_ROLE_BROKER,
	KMETA_ROLE_SECRET
};
struct kmeta_schema_field {
	const char *name;
	uint8_t kind;
	uint8_t flags;
	uint8_t tag;
	uint8_t role;
	uint8_t depth;
	uint16_t span;
	int64_t default_value;
};
struct kmeta_schema {
	const char *name;
	int16_t type, version;
	bool control;
	bool flexible;
	uint8_t first_release;
	uint8_t last_release;
	uint16_t count;
	const struct kmeta_schema_field *fields;
	const struct kmeta_schema *older;
};
const struct kmeta_schema *kmeta_schema_find(bool control, int32_t type, int32_t version);
const char *kmeta_type_name(bool control, int32_t type);
const char *kmeta_type_about(bool control, int32_t type);
const char *kmeta_release_name(size_t release);
const char *kmeta_metadata_version_name(int64_t level);
enum kmeta_entity_kind {
	KMETA_VOTER,
	KMETA_FEATURE,
	KMETA_ZK_MIGRATION,
	KMETA_BROKER,
	KMETA_CONTROLLER,
	KMETA_TOPIC,
	KMETA_PARTITION,
	KMETA_CONFIG,
	KMETA_QUOTA,
	KMETA_PRODUCER_IDS,
	KMETA_ACL,
	KMETA_SCRAM,
	KMETA_TOKEN,
	KMETA_ENTITY_KINDS
};
const char *kmeta_entity_kind_name(enum kmeta_entity_kind kind);
const char *kmeta_entity_kind_group(enum kmeta_entity_kind kind);
const struct kmeta_schema *kmeta_entity_kind_schema(enum kmeta_entity_kind kind);
enum kmeta_entity_kind kmeta_entity_kind_find(const char *word, size_t size);
bool kmeta_entity_kind_is_single(enum kmeta_entity_kind kind);
enum kmeta_codec { KMETA_NONE, KMETA_GZIP, KMETA_SNAPPY, KMETA_LZ4, KMETA_ZSTD };
struct kmeta_batch {
	const char *file;
	int64_t position, size;
	int64_t skipped;
	int64_t base_offset, last_offset;
	int64_t base_timestamp, max_timestamp;
	int64_t producer_id;
	int32_t last_offset_delta;
	int32_t epoch;
	int32_t count;
	int32_t base_sequence;
	int16_t producer_epoch;
	int8_t magic;
	bool valid;
	uint16_t attributes;
	uint32_t crc, computed_crc;
	struct kmeta_bytes records;
};
enum {
	KMETA_BATCH_CODEC = 0x07,
	KMETA_BATCH_LOG_APPEND_TIME = 0x08,
	KMETA_BATCH_TRANSACTIONAL = 0x10,
	KMETA_BATCH_CONTROL = 0x20,
	KMETA_BATCH_DELETE_HORIZON = 0x40
};
const char *kmeta_codec_name(unsigned codec);
bool kmeta_codec_is_built(unsigned codec);
struct kmeta_record {
	int64_t offset;
	int64_t timestamp;
	int64_t position;
	int64_t value_position;
	int32_t frame;
	int32_t type, version;
	bool control;
	uint32_t body;
	int32_t header_count;
	struct kmeta_bytes key, value, headers;
};
enum { KMETA_SNAPSHOT_HEADER_SIZE = 11 };
struct kmeta_cursor {
	size_t at;
	int32_t index;
	bool uncounted;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_batch_next(
	const struct kmeta_batch *batch, struct kmeta_cursor *cursor, struct kmeta_record *record,
	struct kmeta_finding *why);
bool kmeta_batch_is_footer(const struct kmeta_batch *batch);
enum kmeta_side { KMETA_SIDE_NONE, KMETA_SIDE_CHECKPOINT, KMETA_SIDE_CONTAINED, KMETA_SIDE_LOG };
struct kmeta_seam {
	enum kmeta_side side;
	bool is_whole;
	int32_t epoch;
	int64_t time;
	int64_t end_offset;
};
enum kmeta_side kmeta_seam_take(struct kmeta_seam *seam, const struct kmeta_batch *batch);
bool kmeta_header_next(struct kmeta_bytes *headers, struct kmeta_bytes *key,
                       struct kmeta_bytes *value);
enum { KMETA_VALUE_NULL = 1, KMETA_VALUE_ELEMENT = 2, KMETA_VALUE_DEFAULT = 4 };
struct kmeta_field {
	const struct kmeta_schema_field *schema;
	uint32_t at, size;
	uint32_t span;
	uint32_t flags;
	union {
		int64_t integer;
		double real;
		struct kmeta_bytes bytes;
	} value;
};
struct kmeta_unknown_tag {
	uint32_t tag;
	struct kmeta_bytes value;
};
struct kmeta_fields {
	const struct kmeta_schema *schema;
	struct kmeta_field *at;
	size_t count, capacity;
	struct kmeta_unknown_tag *unknown;
	size_t unknown_count, unknown_capacity;
	unsigned irregular;
};
enum {
	KMETA_IRREGULAR_ORDER = 1,
	KMETA_IRREGULAR_REPEAT = 2,
	KMETA_IRREGULAR_DEFAULT = 4,
	KMETA_IRREGULAR_BOOLEAN = 8,
	KMETA_IRREGULAR_UNKNOWN = 16
};
void kmeta_fields_release(struct kmeta_fields *fields);
const struct kmeta_field *kmeta_fields_find(const struct kmeta_fields *fields, const char *name);
struct kmeta_dialect {
	int release;
	int lowest, highest;
};
__attribute__((visibility("default"), warn_unused_result)) bool kmeta_dialect_init(
	struct kmeta_dialect *dialect, const char *release);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_decode(
	struct kmeta_dialect *dialect, const struct kmeta_record *record,
	struct kmeta_fields *fields, struct kmeta_finding *why);
struct kmeta_new_record {
	int64_t timestamp;
	struct kmeta_bytes key, value;
};
struct kmeta_new_batch {
	int64_t base_offset;
	int32_t epoch;
	enum kmeta_codec codec;
	bool control;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_write_batch(
	struct kmeta_buffer *out, const struct kmeta_new_batch *batch,
	const struct kmeta_new_record *records, size_t count, struct kmeta_finding *why);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_rewrite_batch(
	struct kmeta_buffer *out, const struct kmeta_batch *batch, struct kmeta_bytes records,
	struct kmeta_finding *why);
enum kmeta_point_kind { KMETA_POINT_END, KMETA_POINT_START, KMETA_POINT_OFFSET, KMETA_POINT_TIME };
struct kmeta_point {
	enum kmeta_point_kind kind;
	int64_t value;
	bool is_of_day;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_log_end(
	const char *address, int64_t *end_offset, int64_t *time, struct kmeta_finding *why);
struct kmeta_range {
	int64_t first, last;
};
struct kmeta_source;
struct kmeta_source_options {
	size_t size;
	const struct kmeta_range *offsets;
	const struct kmeta_range *times;
	const struct kmeta_range *epochs;
	const struct kmeta_point *until;
	bool reverse;
	bool follow;
	bool regular;
	void (*opened)(void *context, const char *file);
	void *context;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_source_open(
	struct kmeta_source **source, const char *address,
	const struct kmeta_source_options *options, struct kmeta_finding *why);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_source_next(
	struct kmeta_source *source, struct kmeta_batch *batch, struct kmeta_finding *why);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_source_wait(
	struct kmeta_source *source, int milliseconds, struct kmeta_finding *why);
void kmeta_source_progress(const struct kmeta_source *source, int64_t *done, int64_t *total);
void kmeta_source_close(struct kmeta_source *source);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status
kmeta_newest_checkpoint(const char *address, int64_t limit, char **path, int64_t *end_offset,
                        struct kmeta_finding *why);
enum kmeta_named { KMETA_NAMED_OTHERWISE, KMETA_NAMED_SEGMENT, KMETA_NAMED_CHECKPOINT };
enum kmeta_named kmeta_file_named(const char *path, int64_t *offset);
struct kmeta_place {
	size_t file;
	int64_t position;
	int32_t index;
};
struct kmeta_row {
	struct kmeta_place place;
	size_t batch;
	int32_t damage;
	struct kmeta_record record;
};
bool kmeta_row_is_no_op(const struct kmeta_row *row);
bool kmeta_row_is_leader_change(const struct kmeta_row *row);
struct kmeta_page_damage {
	size_t batch;
	struct kmeta_finding finding;
};
struct kmeta_page {
	size_t file;
	int64_t begin, end;
	const struct kmeta_batch *batches;
	const struct kmeta_page_damage *damage;
	const struct kmeta_row *rows;
	size_t batches_count, damage_count, rows_count;
	struct kmeta_page_memory *memory;
};
void kmeta_page_release(struct kmeta_page *page);
size_t kmeta_page_memory(const struct kmeta_page *page);
struct kmeta_pages;
struct kmeta_pages_file {
	const char *name;
	const char *path;
	int64_t size;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_pages_open(
	struct kmeta_pages **pages, const char *address, struct kmeta_finding *why);
void kmeta_pages_close(struct kmeta_pages *pages);
__attribute__((visibility("default"), warn_unused_result)) struct kmeta_pages *kmeta_pages_copy(
	const struct kmeta_pages *pages);
struct kmeta_pages_file kmeta_pages_file(const struct kmeta_pages *pages, size_t file);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_pages_read(
	struct kmeta_pages *pages, size_t file, int64_t position, int64_t end,
	struct kmeta_page *page, struct kmeta_finding *why);
int64_t kmeta_pages_find(struct kmeta_pages *pages, size_t file, int64_t position, int64_t end);
size_t kmeta_pages_bytes(struct kmeta_pages *pages, size_t file, int64_t position, void *at,
                         size_t size);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_pages_refresh(
	struct kmeta_pages *pages, struct kmeta_finding *why);
struct kmeta_quorum;
struct kmeta_quorum_options {
	size_t size;
	const char *properties;
	const char *cluster_id;
	int64_t timeout;
	int64_t most_per_second;
	bool endless;
	int stop;
	void (*note)(void *context, const char *message);
	void *context;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_quorum_open(
	struct kmeta_quorum **quorum, const char *addresses,
	const struct kmeta_quorum_options *options, struct kmeta_finding *why);
void kmeta_quorum_close(struct kmeta_quorum *quorum);
struct kmeta_quorum_info {
	const char *cluster_id;
	const char *leader_address;
	int32_t leader, epoch;
	int64_t high_watermark;
	int64_t log_start;
};
struct kmeta_quorum_info kmeta_quorum_about(const struct kmeta_quorum *quorum);
const char *kmeta_quorum_address(const struct kmeta_quorum *quorum, size_t number);
struct kmeta_checkpoint_id {
	int64_t end_offset;
	int32_t epoch;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_quorum_begin(
	struct kmeta_quorum *quorum, bool newest, struct kmeta_checkpoint_id *from,
	struct kmeta_finding *why);
typedef bool kmeta_checkpoint_write(void *context, int64_t position, struct kmeta_bytes bytes,
                                    int64_t total);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status
kmeta_quorum_checkpoint(struct kmeta_quorum *quorum, struct kmeta_checkpoint_id id,
                        kmeta_checkpoint_write *write, void *context, struct kmeta_finding *why);
void kmeta_quorum_seek(struct kmeta_quorum *quorum, int64_t offset, int32_t last_epoch);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_quorum_next(
	struct kmeta_quorum *quorum, int64_t wait, struct kmeta_batch *batch,
	struct kmeta_bytes *bytes, struct kmeta_finding *why);
struct kmeta_quorum_replica {
	int32_t id;
	bool is_voter;
	uint8_t directory[16];
	int64_t end_offset;
	int64_t last_fetch, last_caught_up;
	char endpoints[512];
};
struct kmeta_quorum_status {
	char cluster_id[64];
	int32_t leader, epoch;
	int64_t high_watermark;
	int64_t leader_time;
	struct kmeta_quorum_replica *replicas;
	size_t count;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_quorum_describe(
	struct kmeta_quorum *quorum, struct kmeta_quorum_status *status, struct kmeta_finding *why);
void kmeta_quorum_status_release(struct kmeta_quorum_status *status);
struct kmeta_topics;
__attribute__((visibility("default"), warn_unused_result)) struct kmeta_topics *kmeta_topics_new(
	void);
void kmeta_topics_free(struct kmeta_topics *topics);
__attribute__((visibility("default"), warn_unused_result)) bool kmeta_topics_learn(
	struct kmeta_topics *topics, const struct kmeta_record *record,
	const struct kmeta_fields *fields);
bool kmeta_topics_wants(const struct kmeta_record *record);
struct kmeta_bytes kmeta_topics_name(const struct kmeta_topics *topics, const uint8_t *id);
bool kmeta_topics_next(const struct kmeta_topics *topics, size_t *at, struct kmeta_bytes *id,
                       struct kmeta_bytes *name);
__attribute__((visibility("default"), warn_unused_result)) struct kmeta_topics *kmeta_topics_reader(
	const struct kmeta_topics *topics);
__attribute__((visibility("default"), warn_unused_result)) bool kmeta_topics_foresee(
	struct kmeta_topics *topics, const struct kmeta_record *record,
	const struct kmeta_fields *fields);
uint64_t kmeta_topics_end(const struct kmeta_topics *topics);
void kmeta_topics_go(struct kmeta_topics *topics, uint64_t place);
enum {
	KMETA_SHOW_SECRETS = 1,
	KMETA_SHOW_BATCH = 2,
	KMETA_SHOW_UTC = 4,
	KMETA_SHOW_COLOR = 8,
	KMETA_SHOW_NARROW = 16
};
struct kmeta_line {
	const struct kmeta_batch *batch;
	const struct kmeta_record *record;
	const struct kmeta_fields *fields;
	const struct kmeta_finding *error;
	const struct kmeta_topics *topics;
};
void kmeta_json(struct kmeta_buffer *out, const struct kmeta_line *line, unsigned flags);
void kmeta_json_finding(struct kmeta_buffer *out, const struct kmeta_finding *finding);
struct kmeta_text;
__attribute__((visibility("default"), warn_unused_result)) struct kmeta_text *kmeta_text_new(void);
void kmeta_text_free(struct kmeta_text *text);
void kmeta_text(struct kmeta_buffer *out, struct kmeta_text *text, const struct kmeta_line *line,
                unsigned flags);
void kmeta_text_head(struct kmeta_buffer *out, struct kmeta_text *text, int64_t offset,
                     int64_t timestamp, int32_t epoch, unsigned flags);
void kmeta_text_batch(struct kmeta_buffer *out, const struct kmeta_batch *batch, unsigned flags);
struct kmeta_fold {
	int64_t count, first_offset, last_offset;
	int64_t timestamp;
	int32_t epoch;
};
bool kmeta_text_has_word(const char *text);
void kmeta_text_fold(struct kmeta_buffer *out, struct kmeta_text *text,
                     const struct kmeta_fold *fold, unsigned flags);
void kmeta_dumplog_file(struct kmeta_buffer *out, const char *file);
void kmeta_dumplog_batch(struct kmeta_buffer *out, const struct kmeta_batch *batch);
void kmeta_dumplog_record(struct kmeta_buffer *out, const struct kmeta_line *line, unsigned flags);
void kmeta_dumplog_tail(struct kmeta_buffer *out, const char *file, int64_t bytes);
enum kmeta_line_format { KMETA_LINE_TEXT, KMETA_LINE_JSON, KMETA_LINE_KAFKA };
struct kmeta_printer;
struct kmeta_filter;
__attribute__((visibility("default"), warn_unused_result)) struct kmeta_printer *kmeta_printer_new(
	enum kmeta_line_format format, unsigned flags);
void kmeta_printer_free(struct kmeta_printer *printer);
__attribute__((visibility("default"), warn_unused_result)) bool kmeta_printer_record(
	struct kmeta_printer *printer, struct kmeta_buffer *out,
	const struct kmeta_dialect *dialect, const struct kmeta_batch *batch,
	const struct kmeta_record *record, const struct kmeta_topics *topics);
int64_t kmeta_printer_pass(struct kmeta_printer *printer, struct kmeta_buffer *out,
                           const struct kmeta_filter *filter, const struct kmeta_dialect *dialect,
                           const struct kmeta_batch *batch, struct kmeta_cursor *cursor, size_t end,
                           const struct kmeta_topics *topics);
__attribute__((visibility("default"), warn_unused_result)) bool kmeta_printer_fields(
	struct kmeta_printer *printer, struct kmeta_buffer *out,
	const struct kmeta_dialect *dialect, const struct kmeta_record *record);
struct kmeta_arrow;
struct kmeta_entity;
__attribute__((visibility("default"), warn_unused_result)) struct kmeta_arrow *kmeta_arrow_new(
	const struct kmeta_schema *type, unsigned flags);
__attribute__((visibility("default"), warn_unused_result)) struct kmeta_arrow *
kmeta_arrow_new_entities(enum kmeta_entity_kind kind, unsigned flags);
void kmeta_arrow_free(struct kmeta_arrow *arrow);
void kmeta_arrow_record(struct kmeta_arrow *arrow, struct kmeta_buffer *out,
                        const struct kmeta_line *line);
void kmeta_arrow_entity(struct kmeta_arrow *arrow, struct kmeta_buffer *out,
                        const struct kmeta_entity *entity);
void kmeta_arrow_flush(struct kmeta_arrow *arrow, struct kmeta_buffer *out);
void kmeta_arrow_end(struct kmeta_arrow *arrow, struct kmeta_buffer *out);
void kmeta_field_json(struct kmeta_buffer *out, const struct kmeta_fields *fields,
                      const struct kmeta_field *field, unsigned flags);
void kmeta_field_text(struct kmeta_buffer *out, const struct kmeta_fields *fields,
                      const struct kmeta_field *field, unsigned flags);
void kmeta_fields_json(struct kmeta_buffer *out, const struct kmeta_fields *fields, unsigned flags);
const char *kmeta_field_word(const struct kmeta_schema *schema,
                             const struct kmeta_schema_field *field, int64_t value);
bool kmeta_fields_topic(const struct kmeta_fields *fields, const struct kmeta_topics *topics,
                        struct kmeta_buffer *out);
bool kmeta_fields_partition(const struct kmeta_fields *fields, int64_t *partition);
bool kmeta_fields_broker(const struct kmeta_fields *fields, int64_t *broker);
bool kmeta_record_is_secret(const struct kmeta_batch *batch, const struct kmeta_record *record);
void kmeta_string_json(struct kmeta_buffer *out, const char *text);
void kmeta_base64(struct kmeta_buffer *out, struct kmeta_bytes bytes);
void kmeta_shell_word(struct kmeta_buffer *out, struct kmeta_bytes word);
void kmeta_print_time(struct kmeta_buffer *out, int64_t milliseconds, unsigned flags);
bool kmeta_uuid_parse(const char *text, uint8_t uuid[16]);
struct kmeta_clock {
	int64_t now;
	int64_t latest;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_address_parse(
	const char *address, int64_t now, char **path, struct kmeta_point *point,
	struct kmeta_finding *why);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_point_parse(
	const char *text, struct kmeta_clock clock, bool last, struct kmeta_point *point,
	struct kmeta_finding *why);
struct kmeta_entity {
	enum kmeta_entity_kind kind;
	struct kmeta_bytes key;
	struct kmeta_bytes topic_name;
	const struct kmeta_fields *fields;
	uint64_t unknown;
};
void kmeta_entity_path(struct kmeta_buffer *out, const struct kmeta_entity *entity, unsigned flags);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_entity_word(
	struct kmeta_buffer *out, const char *word, struct kmeta_finding *why);
void kmeta_entity_text(struct kmeta_buffer *out, const struct kmeta_entity *entity, unsigned flags);
void kmeta_printer_entity(struct kmeta_printer *printer, struct kmeta_buffer *out,
                          const struct kmeta_entity *entity, unsigned flags);
void kmeta_entity_json(struct kmeta_buffer *out, const struct kmeta_entity *entity, unsigned flags);
void kmeta_entity_key_json(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                           unsigned flags);
bool kmeta_entity_is_unknown(const struct kmeta_entity *entity, const char *name);
bool kmeta_entity_is_key(const struct kmeta_entity *entity, const struct kmeta_field *field);
struct kmeta_filter;
__attribute__((visibility("default"), warn_unused_result)) struct kmeta_filter *kmeta_filter_new(
	void);
void kmeta_filter_free(struct kmeta_filter *filter);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_filter_add(
	struct kmeta_filter *filter, const char *term, const char *value, struct kmeta_clock clock,
	struct kmeta_finding *why);
void kmeta_filter_window(const struct kmeta_filter *filter, struct kmeta_source_options *options);
bool kmeta_filter_needs_fields(const struct kmeta_filter *filter);
bool kmeta_filter_needs_topics(const struct kmeta_filter *filter);
bool kmeta_filter_needs_line(const struct kmeta_filter *filter);
bool kmeta_filter_is_empty(const struct kmeta_filter *filter);
bool kmeta_filter_record(const struct kmeta_filter *filter, const struct kmeta_batch *batch,
                         const struct kmeta_record *record);
bool kmeta_filter_fields(const struct kmeta_filter *filter, const struct kmeta_topics *topics,
                         const struct kmeta_fields *fields);
bool kmeta_filter_line(const struct kmeta_filter *filter, const char *line, size_t size);
struct kmeta_matcher;
enum kmeta_match { KMETA_MATCH_UNKNOWN, KMETA_MATCH_NO, KMETA_MATCH_FIELDS };
__attribute__((visibility("default"), warn_unused_result)) struct kmeta_matcher *kmeta_matcher_new(
	const struct kmeta_filter *filter, enum kmeta_line_format format, unsigned flags);
void kmeta_matcher_free(struct kmeta_matcher *matcher);
void kmeta_matcher_mark(const struct kmeta_matcher *matcher, struct kmeta_topics *topics);
void kmeta_matcher_begin(struct kmeta_matcher *matcher, struct kmeta_bytes records);
void kmeta_matcher_pass(struct kmeta_matcher *matcher, const struct kmeta_dialect *dialect,
                        const struct kmeta_batch *batch, struct kmeta_cursor *cursor, size_t end,
                        const struct kmeta_topics *topics);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_match kmeta_matcher_record(
	struct kmeta_matcher *matcher, const struct kmeta_dialect *dialect,
	const struct kmeta_batch *batch, const struct kmeta_record *record,
	const struct kmeta_topics *topics);
struct kmeta_image;
struct kmeta_moment {
	int64_t end_offset;
	int64_t timestamp;
	int32_t epoch;
	int64_t level;
};
struct kmeta_quorum {
	int32_t leader, leader_epoch;
	int32_t kraft_version;
};
__attribute__((visibility("default"), warn_unused_result)) struct kmeta_image *kmeta_image_new(
	void);
void kmeta_image_free(struct kmeta_image *image);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_image_apply(
	struct kmeta_image *image, const struct kmeta_batch *batch,
	const struct kmeta_record *record, const struct kmeta_fields *fields, kmeta_report *report,
	void *context, struct kmeta_finding *why);
void kmeta_image_reach(struct kmeta_image *image, const struct kmeta_batch *batch,
                       int64_t end_offset);
struct kmeta_moment kmeta_image_moment(const struct kmeta_image *image);
int64_t kmeta_image_partial_from(const struct kmeta_image *image);
struct kmeta_quorum kmeta_image_quorum(const struct kmeta_image *image);
size_t kmeta_image_count(const struct kmeta_image *image, enum kmeta_entity_kind kind);
int64_t kmeta_image_open_transaction(const struct kmeta_image *image);
bool kmeta_image_topic_id(const struct kmeta_image *image, struct kmeta_bytes name, uint8_t id[16]);
size_t kmeta_image_memory(const struct kmeta_image *image);
struct kmeta_load_options {
	size_t size;
	bool from_log;
	bool partial;
	bool strict;
	bool nearest;
	bool regular;
	const char *dialect;
	kmeta_report *report;
	kmeta_progress *progress;
	void *context;
	bool since;
	uint64_t walk_flags;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_image_load(
	struct kmeta_image **image, const char *path, struct kmeta_point point,
	const struct kmeta_load_options *options, struct kmeta_finding *why);
struct kmeta_walk;
enum { KMETA_WALK_NEWEST = 1, KMETA_WALK_ALL = 2 };
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_walk_open(
	struct kmeta_walk **walk, const struct kmeta_image *image, unsigned flags,
	struct kmeta_finding *why);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_walk_open_kind(
	struct kmeta_walk **walk, const struct kmeta_image *image, enum kmeta_entity_kind kind,
	const uint8_t *topic_id, unsigned flags, struct kmeta_finding *why);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_walk_next(
	struct kmeta_walk *walk, struct kmeta_entity *entity, struct kmeta_finding *why);
void kmeta_walk_close(struct kmeta_walk *walk);
struct kmeta_list;
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_list_open(
	struct kmeta_list **list, const struct kmeta_image *image, enum kmeta_entity_kind kind,
	unsigned flags, struct kmeta_finding *why);
size_t kmeta_list_count(const struct kmeta_list *list);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_list_entity(
	struct kmeta_list *list, size_t number, struct kmeta_entity *entity,
	struct kmeta_finding *why);
void kmeta_list_close(struct kmeta_list *list);
typedef bool kmeta_drain(void *context, struct kmeta_buffer *out);
typedef bool kmeta_wanted(void *context, const struct kmeta_entity *entity);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_image_json(
	const struct kmeta_image *image, kmeta_wanted *wanted, kmeta_drain *drain, void *context,
	struct kmeta_buffer *out, unsigned flags, struct kmeta_finding *why);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_image_hash(
	const struct kmeta_image *image, uint8_t hash[32], struct kmeta_finding *why);
struct kmeta_voter {
	int32_t id;
	uint8_t directory[16];
	const char *listener, *host;
	uint16_t port;
	int16_t least_version, most_version;
};
struct kmeta_checkpoint_options {
	size_t size;
	int32_t epoch;
	const struct kmeta_voter *voters;
	size_t voters_count;
	bool static_voters;
	enum kmeta_codec codec;
	kmeta_wanted *wanted;
	kmeta_progress *progress;
	void *context;
};
struct kmeta_checkpoint_totals {
	int64_t records, batches, bytes;
	int64_t entities[KMETA_ENTITY_KINDS];
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_write_checkpoint(
	const struct kmeta_image *image, const struct kmeta_checkpoint_options *options,
	kmeta_drain *drain, struct kmeta_buffer *out, struct kmeta_checkpoint_totals *totals,
	struct kmeta_finding *why);
struct kmeta_query {
	bool leaderless;
	bool under_replicated;
	bool under_min_isr;
	bool reassigning;
	bool on_broker;
	bool on_directory;
	int32_t broker;
	uint8_t directory[16];
};
bool kmeta_query_matches(const struct kmeta_query *query, const struct kmeta_image *image,
                         const struct kmeta_entity *entity);
struct kmeta_partition_counts {
	size_t leaderless, under_replicated, reassigning;
};
struct kmeta_partition_counts kmeta_image_partitions(const struct kmeta_image *image);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_image_offline(
	const struct kmeta_image *image, int64_t *count, struct kmeta_finding *why);
enum kmeta_problem_code {
	KMETA_PROBLEM_NO_LEADER,
	KMETA_PROBLEM_LEADER_OFFLINE,
	KMETA_PROBLEM_UNDER_MIN_ISR,
	KMETA_PROBLEM_LEVEL_UNSUPPORTED,
	KMETA_PROBLEM_OPEN_TRANSACTION,
	KMETA_PROBLEM_BROKER_FENCED,
	KMETA_PROBLEM_REPLICA_WITHOUT_BROKER,
	KMETA_PROBLEM_REPLICA_WITHOUT_DIRECTORY,
	KMETA_PROBLEM_UNDER_REPLICATED,
	KMETA_PROBLEM_REASSIGNMENT_STUCK,
	KMETA_PROBLEM_UNCLEAN_ELECTION,
	KMETA_PROBLEM_VOTER_NOT_REGISTERED,
	KMETA_PROBLEM_LEVEL_HELD_BACK,
	KMETA_PROBLEM_MIGRATION_UNFINISHED,
	KMETA_PROBLEM_BROKER_OF_ZOOKEEPER,
	KMETA_PROBLEM_CONTROLLER_NOT_READY,
	KMETA_PROBLEM_CONFIG_WITHOUT_TOPIC,
	KMETA_PROBLEM_SETTING_UNKNOWN,
	KMETA_PROBLEM_PRODUCER_IDS_END,
	KMETA_PROBLEM_CHECKPOINTS_STOPPED,
	KMETA_PROBLEM_REASSIGNING,
	KMETA_PROBLEM_BROKER_SHUTTING_DOWN,
	KMETA_PROBLEM_CONTROLLER_NO_VOTER,
	KMETA_PROBLEM_CONFIG_WITHOUT_BROKER,
	KMETA_PROBLEM_SETTING_REMOVED,
	KMETA_PROBLEM_NO_OP_RATE,
	KMETA_PROBLEM_OLD_METADATA_VERSION,
	KMETA_PROBLEM_LEVEL_CAN_RISE,
	KMETA_PROBLEM_CODES
};
const char *kmeta_problem_name(enum kmeta_problem_code code);
const char *kmeta_problem_meaning(enum kmeta_problem_code code);
enum kmeta_severity kmeta_problem_severity(enum kmeta_problem_code code);
struct kmeta_problem {
	enum kmeta_problem_code code;
	const char *path;
	const char *message;
	const char *command;
	int64_t since_offset, since_time;
	bool since_before;
};
typedef bool kmeta_problem_seen(void *context, const struct kmeta_problem *problem);
struct kmeta_problem_options {
	size_t size;
	size_t most;
	const char *address;
	bool checkpoints;
	kmeta_problem_seen *seen;
	void *context;
};
struct kmeta_problem_counts {
	size_t of[KMETA_PROBLEM_CODES];
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_problems(
	const struct kmeta_image *image, const struct kmeta_problem_options *options,
	struct kmeta_problem_counts *counts, struct kmeta_finding *why);
struct kmeta_change {
	const struct kmeta_entity *before, *after;
};
enum kmeta_change_kind { KMETA_ADDED, KMETA_REMOVED, KMETA_CHANGED };
enum kmeta_change_kind kmeta_change_kind(const struct kmeta_change *change);
const char *kmeta_change_kind_name(enum kmeta_change_kind kind);
const struct kmeta_entity *kmeta_change_entity(const struct kmeta_change *change);
bool kmeta_change_shows(const struct kmeta_change *change, const char *ignored);
void kmeta_change_text(struct kmeta_buffer *out, struct kmeta_printer *printer,
                       const struct kmeta_change *change, const char *ignored, unsigned flags);
void kmeta_change_json(struct kmeta_buffer *out, const struct kmeta_change *change,
                       const char *ignored, unsigned flags);
void kmeta_change_fields_json(struct kmeta_buffer *out, const struct kmeta_change *change,
                              const char *ignored, unsigned flags);
typedef bool kmeta_change_seen(void *context, const struct kmeta_change *change);
bool kmeta_entity_same(const struct kmeta_entity *a, const struct kmeta_entity *b);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_diff(
	const struct kmeta_image *before, const struct kmeta_image *after, kmeta_change_seen *seen,
	void *context, struct kmeta_finding *why);
struct kmeta_event {
	const struct kmeta_batch *batch;
	const struct kmeta_record *record;
	const char *by;
	struct kmeta_change change;
};
typedef bool kmeta_event_seen(void *context, const struct kmeta_event *event);
__attribute__((visibility("default"), warn_unused_result)) bool kmeta_image_watch(
	struct kmeta_image *image, kmeta_event_seen *seen, void *context);
struct kmeta_history_options {
	size_t size;
	const char *const *targets;
	size_t targets_count;
	bool *found;
	const char *dialect;
	struct kmeta_point until;
	bool partial;
	bool follow;
	kmeta_event_seen *seen;
	kmeta_report *report;
	bool (*idle)(void *context);
	kmeta_progress *progress;
	void *context;
	bool only_printed;
};
struct kmeta_history_span {
	int64_t first_offset, end_offset;
	int64_t first_time, last_time;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_history(
	const char *path, const struct kmeta_history_options *options,
	struct kmeta_history_span *span, struct kmeta_finding *why);
struct kmeta_timeline;
struct kmeta_timeline_options {
	size_t size;
	const char *dialect;
	size_t memory;
};
enum {
	KMETA_STRETCH_LEADER_CHANGE = 1,
	KMETA_STRETCH_DAMAGE = 2,
	KMETA_STRETCH_ONLY_NO_OPS = 4,
	KMETA_STRETCH_ENDS_IN_NO_OP = 8
};
struct kmeta_stretch {
	size_t file;
	int64_t begin, end;
	int64_t first_offset, last_offset, time;
	int64_t latest;
	uint32_t rows, leading_no_ops;
	unsigned flags;
	struct kmeta_dialect dialect;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_timeline_open(
	struct kmeta_timeline **timeline, const struct kmeta_pages *pages,
	const struct kmeta_timeline_options *options, struct kmeta_finding *why);
void kmeta_timeline_close(struct kmeta_timeline *timeline);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_timeline_scan(
	struct kmeta_timeline *timeline, kmeta_progress *progress, void *context,
	struct kmeta_finding *why);
__attribute__((visibility("default"), warn_unused_result)) bool kmeta_timeline_renew(
	struct kmeta_timeline *timeline, const struct kmeta_pages *pages, bool replaced);
size_t kmeta_timeline_count(struct kmeta_timeline *timeline);
bool kmeta_timeline_stretch(struct kmeta_timeline *timeline, size_t number,
                            struct kmeta_stretch *stretch);
bool kmeta_timeline_find_place(struct kmeta_timeline *timeline, size_t file, int64_t position,
                               size_t *number, struct kmeta_stretch *stretch);
bool kmeta_timeline_find_offset(struct kmeta_timeline *timeline, int64_t offset, size_t *number);
bool kmeta_timeline_find_time(struct kmeta_timeline *timeline, int64_t time, size_t *number);
struct kmeta_dialect kmeta_timeline_dialect(struct kmeta_timeline *timeline);
const struct kmeta_topics *kmeta_timeline_lock_topics(struct kmeta_timeline *timeline);
void kmeta_timeline_unlock_topics(struct kmeta_timeline *timeline);
size_t kmeta_timeline_memory(struct kmeta_timeline *timeline);
struct kmeta_reach_options {
	size_t size;
	kmeta_event_seen *seen;
	int64_t watched;
	kmeta_report *report;
	kmeta_progress *progress;
	void *context;
	uint64_t walk_flags;
	bool keeps_nothing;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_timeline_state(
	struct kmeta_timeline *timeline, struct kmeta_pages *pages, struct kmeta_point point,
	struct kmeta_image **image, const struct kmeta_reach_options *options,
	struct kmeta_finding *why);
struct kmeta_step {
	int64_t offset;
	size_t number, count;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status
kmeta_timeline_next_change(struct kmeta_timeline *timeline, const char *target, int64_t offset,
                           bool backwards, kmeta_progress *progress, void *context,
                           struct kmeta_step *step, struct kmeta_finding *why);
enum kmeta_cause {
	KMETA_CAUSE_CONTROLLER_ELECTED,
	KMETA_CAUSE_CONTROLLER_REGISTERED,
	KMETA_CAUSE_CONTROLLER_UNREGISTERED,
	KMETA_CAUSE_VOTERS_CHANGED,
	KMETA_CAUSE_KRAFT_VERSION,
	KMETA_CAUSE_BROKER_REGISTERED,
	KMETA_CAUSE_BROKER_RESTARTED,
	KMETA_CAUSE_BROKER_REGISTERED_AGAIN,
	KMETA_CAUSE_BROKER_UNFENCED,
	KMETA_CAUSE_BROKER_SHUTTING_DOWN,
	KMETA_CAUSE_BROKER_STOPPED,
	KMETA_CAUSE_BROKER_FENCED,
	KMETA_CAUSE_BROKER_UNREGISTERED,
	KMETA_CAUSE_DIRECTORY_LOST,
	KMETA_CAUSE_DIRECTORIES_CHANGED,
	KMETA_CAUSE_BROKER_CHANGED,
	KMETA_CAUSE_UNCLEAN_ELECTION,
	KMETA_CAUSE_LEADERS_LOST,
	KMETA_CAUSE_LEADERS_MOVED,
	KMETA_CAUSE_LEADERS_PREFERRED,
	KMETA_CAUSE_ISR_SHRUNK,
	KMETA_CAUSE_ISR_GROWN,
	KMETA_CAUSE_RECOVERED,
	KMETA_CAUSE_REASSIGNMENT_BEGUN,
	KMETA_CAUSE_REASSIGNMENT_CHANGED,
	KMETA_CAUSE_REASSIGNMENT_DONE,
	KMETA_CAUSE_REASSIGNMENT_CANCELLED,
	KMETA_CAUSE_DIRECTORIES_ASSIGNED,
	KMETA_CAUSE_EPOCHS_RAISED,
	KMETA_CAUSE_ELR_CHANGED,
	KMETA_CAUSE_ELR_CLEARED,
	KMETA_CAUSE_TOPIC_MADE,
	KMETA_CAUSE_TOPIC_MADE_AGAIN,
	KMETA_CAUSE_TOPIC_GROWN,
	KMETA_CAUSE_TOPIC_DELETED,
	KMETA_CAUSE_SETTING,
	KMETA_CAUSE_QUOTA,
	KMETA_CAUSE_ACL_ADDED,
	KMETA_CAUSE_ACL_REMOVED,
	KMETA_CAUSE_SCRAM_SET,
	KMETA_CAUSE_SCRAM_REMOVED,
	KMETA_CAUSE_TOKEN_SET,
	KMETA_CAUSE_TOKEN_REMOVED,
	KMETA_CAUSE_FEATURE,
	KMETA_CAUSE_MIGRATION,
	KMETA_CAUSE_TRANSACTION,
	KMETA_CAUSE_TRANSACTION_ABORTED,
	KMETA_CAUSE_PRODUCER_IDS,
	KMETA_CAUSE_NO_OP,
	KMETA_CAUSE_OTHER,
	KMETA_CAUSE_ISR_CHANGED,
	KMETA_CAUSE_BROKER_SILENT,
	KMETA_CAUSE_COUNT
};
const char *kmeta_cause_name(enum kmeta_cause cause);
const char *kmeta_cause_meaning(enum kmeta_cause cause);
enum { KMETA_MOVED_BROKERS = 8 };
struct kmeta_effects {
	int64_t partitions;
	int64_t moved, lost, found;
	int64_t unclean;
	int64_t shrunk, grown;
	struct {
		int32_t broker;
		int64_t leaders;
	} to[KMETA_MOVED_BROKERS];
	size_t to_count;
	int64_t to_others;
};
struct kmeta_story_event {
	enum kmeta_cause cause;
	enum kmeta_severity severity;
	int64_t first_offset, last_offset, first_time, last_time, records;
	int32_t epoch;
	int32_t broker;
	const char *about, *detail;
	struct kmeta_bytes topic;
	bool touches_topic;
	struct kmeta_effects effects;
	int64_t ends_offset, after;
	int64_t leaderless, under_replicated;
};
void kmeta_event_json(struct kmeta_buffer *out, const struct kmeta_story_event *event);
struct kmeta_story;
struct kmeta_story_part {
	const char *path;
	int64_t first, last;
};
struct kmeta_story_options {
	size_t size;
	bool has_from;
	struct kmeta_point from;
	struct kmeta_point until;
	const char *dialect;
	unsigned flags;
	const char *topic;
	kmeta_report *report;
	kmeta_progress *progress;
	void *context;
	const struct kmeta_story_part *parts;
	size_t parts_count;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_story_open(
	struct kmeta_story **story, const char *path, const struct kmeta_story_options *options,
	struct kmeta_finding *why);
void kmeta_story_close(struct kmeta_story *story);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_story_next(
	struct kmeta_story *story, struct kmeta_story_event *event, struct kmeta_finding *why);
const struct kmeta_image *kmeta_story_image(const struct kmeta_story *story);
struct kmeta_story_counts {
	int64_t brokers, fenced, controllers, topics, partitions, leaderless, under_replicated;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_story_count(
	const struct kmeta_story *story, struct kmeta_story_counts *counts,
	struct kmeta_finding *why);
int64_t kmeta_time_span(int64_t from, int64_t to);
enum { KMETA_DOWNTIME_WORST = 10 };
enum kmeta_downtime_kind {
	KMETA_DOWNTIME_LEADERLESS,
	KMETA_DOWNTIME_UNDER_MIN_ISR,
	KMETA_DOWNTIMES
};
struct kmeta_downtime {
	int64_t partitions, still, total;
	struct kmeta_downtime_row {
		struct kmeta_bytes name;
		int32_t partition;
		int64_t milliseconds;
		bool still;
		int64_t lasting;
	} worst[KMETA_DOWNTIME_WORST];
	size_t worst_count;
};
void kmeta_story_downtime(struct kmeta_story *story, enum kmeta_downtime_kind kind,
                          struct kmeta_downtime *downtime);
struct kmeta_logs {
	int64_t first_common, last_common;
	int32_t last_epoch;
	bool differ;
	struct kmeta_batch first, second;
	char first_file[512], second_file[512];
	int64_t first_end, second_end;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_compare_logs(
	const char *first, const char *second, const struct kmeta_point *points,
	kmeta_report *report, void *context, struct kmeta_logs *logs, struct kmeta_finding *why);
struct kmeta_node {
	int32_t id;
	char cluster_id[128];
	bool has_directory_id;
	uint8_t directory_id[16];
	int32_t leader_epoch;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_node_read(
	const char *address, struct kmeta_node *node, struct kmeta_finding *why);
enum {
	KMETA_CHECK_BIT_BYTES,
	KMETA_CHECK_BIT_RECORDS,
	KMETA_CHECK_BIT_ORDER,
	KMETA_CHECK_BIT_CHECKPOINT,
	KMETA_CHECK_BIT_DIRECTORY,
	KMETA_CHECK_BIT_MEANING,
	KMETA_CHECK_BIT_REPLAY_MATCH,
	KMETA_CHECK_BIT_NODES,
	KMETA_CHECK_BIT_START,
	KMETA_CHECK_COUNT
};
enum {
	KMETA_CHECK_BYTES = 1 << KMETA_CHECK_BIT_BYTES,
	KMETA_CHECK_RECORDS = 1 << KMETA_CHECK_BIT_RECORDS,
	KMETA_CHECK_ORDER = 1 << KMETA_CHECK_BIT_ORDER,
	KMETA_CHECK_CHECKPOINT = 1 << KMETA_CHECK_BIT_CHECKPOINT,
	KMETA_CHECK_DIRECTORY = 1 << KMETA_CHECK_BIT_DIRECTORY,
	KMETA_CHECK_MEANING = 1 << KMETA_CHECK_BIT_MEANING,
	KMETA_CHECK_REPLAY_MATCH = 1 << KMETA_CHECK_BIT_REPLAY_MATCH,
	KMETA_CHECK_NODES = 1 << KMETA_CHECK_BIT_NODES,
	KMETA_CHECK_START = 1 << KMETA_CHECK_BIT_START,
	KMETA_CHECK_ALL = (1 << KMETA_CHECK_COUNT) - 1
};
unsigned kmeta_check_of(const char *name, size_t size);
const char *kmeta_check_name(size_t number);
const char *kmeta_start_release(size_t number);
struct kmeta_verify_options {
	size_t size;
	unsigned checks;
	const char *dialect;
	const struct kmeta_point *points;
	bool checksum_only;
	const char *release;
	const int32_t *static_voters;
	size_t static_voters_count;
	unsigned jobs;
	size_t findings_limit;
	void (*progress)(void *context, int64_t bytes, int64_t total);
	void *context;
};
struct kmeta_verify_totals {
	int64_t files, batches, records, bytes;
	int64_t unreadable;
	int64_t lost_bytes, lost_gaps;
	int64_t first_lost, last_lost;
	int64_t errors, warnings, notes;
	int64_t first_offset, last_offset;
	int64_t first_time, last_time;
	int32_t first_epoch, last_epoch;
	const char *first_release, *last_release;
	int64_t judged, unknown_states;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_verify(
	const char *const *addresses, size_t count, const struct kmeta_verify_options *options,
	kmeta_report *report, void *context, struct kmeta_verify_totals *totals,
	struct kmeta_finding *why);
struct kmeta_count {
	int64_t records, bytes;
};
struct kmeta_type_count {
	const struct kmeta_schema *schema;
	struct kmeta_count count;
};
struct kmeta_topic_count {
	uint8_t id[16];
	struct kmeta_bytes name;
	struct kmeta_count count;
};
struct kmeta_broker_count {
	int32_t broker;
	int64_t registrations, changes, leaderships;
};
struct kmeta_checkpoint_file {
	int64_t end_offset;
	int32_t epoch;
	int64_t bytes;
};
enum { KMETA_STAT_TIMES = 48, KMETA_STAT_SIZES = 32 };
struct kmeta_stats {
	int64_t files, batches, records, bytes;
	int64_t control_records, compressed_batches;
	int64_t first_offset, last_offset, first_time, last_time;
	int32_t first_epoch, last_epoch;
	int64_t leader_changes;
	struct kmeta_type_count *types;
	size_t types_count;
	struct kmeta_topic_count *topics;
	size_t topics_count;
	struct kmeta_broker_count *brokers;
	size_t brokers_count;
	struct kmeta_checkpoint_file *checkpoints;
	size_t checkpoints_count;
	int64_t batch_sizes[KMETA_STAT_SIZES];
	int64_t largest_batch;
	struct kmeta_count times[KMETA_STAT_TIMES];
	int64_t time_start, time_width;
	int64_t open_transaction;
	int64_t metadata_version;
	size_t lowest_release, highest_release;
	int64_t lowest_level;
	int32_t migration_state;
	int64_t migration_offset, migration_time;
	int32_t *migrating_brokers, *unready_controllers;
	size_t migrating_brokers_count, unready_controllers_count;
};
struct kmeta_stat_options {
	size_t size;
	const char *dialect;
	struct kmeta_point until;
	kmeta_report *report;
	kmeta_progress *progress;
	void *context;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_stat(
	struct kmeta_stats **stats, const char *path, const struct kmeta_stat_options *options,
	struct kmeta_finding *why);
void kmeta_stats_free(struct kmeta_stats *stats);
void kmeta_topic_text(struct kmeta_buffer *out, const struct kmeta_topic_count *topic);
void kmeta_topic_json(struct kmeta_buffer *out, const struct kmeta_topic_count *topic);
enum kmeta_info_kind {
	KMETA_INFO_METADATA,
	KMETA_INFO_FORMATTED,
	KMETA_INFO_PARTITIONS,
	KMETA_INFO_NOTHING,
	KMETA_INFO_FILE,
	KMETA_INFO_TOPIC
};
struct kmeta_info_voter {
	int32_t id;
	char directory[24];
	char endpoints[200];
};
struct kmeta_info_voters {
	bool known;
	size_t count;
	struct kmeta_info_voter *at;
};
struct kmeta_info_epoch {
	int32_t epoch;
	int64_t offset;
};
struct kmeta_info {
	char *address, *directory, *log_directory;
	enum kmeta_info_kind kind;
	bool has_properties, has_cluster_id;
	int32_t node_id, properties_version;
	char cluster_id[64], directory_id[24];
	bool has_quorum_state;
	int32_t quorum_version, leader_id, leader_epoch, voted_id;
	char voted_directory[24];
	size_t segments, checkpoints;
	int64_t start_offset, end_offset, last_time;
	int32_t last_epoch;
	struct kmeta_info_epoch *epochs;
	size_t epochs_count;
	char damage[480];
	int64_t damage_offset;
	bool has_checkpoint;
	bool is_cut;
	int64_t checkpoint_offset, checkpoint_time, records_behind, bytes_behind;
	bool has_state;
	char state_fault[480];
	int64_t level;
	int32_t kraft_version;
	int32_t migration;
	size_t brokers, controllers, topics, partitions;
	struct kmeta_info_voters file_voters, log_voters, elected_voters;
	size_t partition_directories;
	struct kmeta_buffer others;
	struct kmeta_buffer unread;
	char *below;
};
struct kmeta_info_options {
	size_t size;
	const char *dialect;
	kmeta_progress *progress;
	void *context;
};
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status kmeta_info_read(
	struct kmeta_info **info, const char *address, const struct kmeta_info_options *options,
	struct kmeta_finding *why);
void kmeta_info_free(struct kmeta_info *info);
int64_t kmeta_info_common(const struct kmeta_info *a, const struct kmeta_info *b);
int kmeta_info_compare(const struct kmeta_info *a, const struct kmeta_info *b);
enum kmeta_stray {
	KMETA_STRAY_NONE,
	KMETA_STRAY_NO_TOPIC,
	KMETA_STRAY_OTHER_ID,
	KMETA_STRAY_NO_PARTITION,
	KMETA_STRAY_NO_REPLICA,
	KMETA_STRAY_OTHER_DIRECTORY,
	KMETA_STRAY_DELETED,
	KMETA_STRAY_FUTURE,
	KMETA_STRAY_MARKED,
	KMETA_STRAY_MISSING,
	KMETA_STRAY_UNKNOWN,
	KMETA_STRAYS
};
struct kmeta_partition_directory {
	enum kmeta_stray is;
	const char *name;
	const char *topic;
	const char *topic_id;
	const char *message;
};
typedef bool kmeta_partition_directory_seen(void *context,
                                            const struct kmeta_partition_directory *directory);
__attribute__((visibility("default"), warn_unused_result)) enum kmeta_status
kmeta_partition_directories(const struct kmeta_image *image, const char *path, int32_t node_id,
                            const char *directory_id, kmeta_partition_directory_seen *seen,
                            void *context, struct kmeta_finding *why);
