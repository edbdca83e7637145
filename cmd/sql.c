/* SPDX-License-Identifier: Apache-2.0 */
/* sql.c: kmeta-sql runs SQL queries on metadata logs. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/output/absent.h"
#include "core/base/denied.h"
#include "core/base/quote.h"
#include "core/base/typed.h"
#include "core/log/foreign.h"
#include "sql/command.h"

static const struct option_word sql_formats[] = { [SQL_TEXT] = { "text", "default" },
	                                          [SQL_JSON] = { "json", "one object per row" },
	                                          [SQL_CSV] = { "csv", "with a header row" },
	                                          { "", NULL } };

static const struct command_option sql_options[] = {
	{ .name = "salvage",
	  .group = GROUP_READING,
	  .help = "skip corrupt batches instead of failing",
	  .manual = "Continue after corruption. By default, a statement fails on corrupt data; "
	            "see [CORRUPTION].",
	  TO_FLAG(struct asked, salvage) },
	CONFIG_OPTION,
	WITHOUT_OPTION(struct asked, without),
	OUTPUT_OPTION(struct asked, format, sql_formats, "OUTPUT FORMATS"),
	{ .name = "raw-cells",
	  .group = GROUP_OUTPUT,
	  .help = "do not escape cells that look like formulas",
	  .manual = "Do not escape text in `csv`. By default, non-numeric text that starts with =, "
	            "+, - or @ is prefixed with an apostrophe, so that a spreadsheet does not "
	            "evaluate it.",
	  TO_FLAG(struct asked, raw_cells) },
	SCHEMAS_OPTION,
	ACCEPT_UNKNOWN_OPTION,
};

static const struct option_text sql_texts[] = {
	{ "show-secrets", NULL,
	  "Show credentials and sensitive config values instead of \"[hidden]\". Queries cannot "
	  "reveal them without this option." },
	{ NULL, NULL, NULL }
};

/* True for an operand that is no address, and has blanks or brackets, or is like .tables. */
static bool is_query(const char *operand)
{
	char *path = strndup(operand, input_path_size(operand));
	const bool exists = path && access(path, F_OK) == 0;

	free(path);
	return !exists && (strpbrk(operand, " \t\r\n(;*") ||
	                   (operand[0] == '.' && operand[1] >= 'a' && !strchr(operand, '/')));
}

static size_t sql_count_inputs(const struct common *c)
{
	return c->typed_count - is_query(c->typed[c->typed_count - 1]);
}

static void sql_check(struct common *c)
{
	struct asked *a = (struct asked *)c;
	const char *last = c->typed[c->typed_count - 1];
	struct kmeta_finding what;
	bool uses_stdin = false;

	a->query = c->words_count ? c->words[0] : NULL;
	if (!c->inputs_count)
		common_usage(c, "%s", c->command->missing);
	if (!a->query && c->inputs_count > 1 && source_is_foreign(last, &what) &&
	    foreign_is_other_text(last))
		common_usage(c,
		             "'%s' is not a log; if it contains the query, run: kmeta sql %s <%s",
		             last, quote_path(c->inputs->address).at, quote_path(last).at);
	for (size_t i = 0; i < c->inputs_count; i++)
		uses_stdin |= !strcmp(c->paths[i], "-");
	if (uses_stdin && !a->query)
		common_usage(c, "cannot read both the log and the query from standard input: "
		                "pass the query as the last argument");
}

static enum kmeta_status read_query(struct asked *a, struct kmeta_finding *why)
{
	char piece[65536];
	ssize_t got;

	restart_rule_out(&a->common);
	while ((got = port_read(STDIN_FILENO, piece, sizeof(piece))) != 0) {
		if (got < 0)
			return common_fault(why, KMETA_CANNOT_READ, "-", "%s", strerror(errno));
		kmeta_buffer_add(&a->typed, piece, (size_t)got);
	}
	kmeta_buffer_add(&a->typed, "", 1);
	if (a->typed.failed)
		return finding_memory(why);
	a->query = a->typed.at;
	return KMETA_OK;
}

/* Prepares the next statement, or a line with .tables or .schema as in the shell of SQLite. */
static enum kmeta_status prepare_next(struct asked *a, const char **rest, sqlite3_stmt **statement,
                                      struct kmeta_finding *why)
{
	static const char tables[] =
		"SELECT name FROM sqlite_temp_schema WHERE ?1 = '' OR name LIKE ?1 ORDER BY name";
	static const char schema[] = "SELECT t.name AS \"table\", c.name AS \"column\", c.type "
				     "FROM sqlite_temp_schema t, pragma_table_info(t.name) c "
				     "WHERE ?1 = '' OR t.name LIKE ?1 ORDER BY t.name, c.cid";
	const char *line = *rest + strspn(*rest, " \t\r\n;");
	const struct kmeta_bytes word = bytes_at(line, strcspn(line, " \t\r\n;"));
	struct kmeta_bytes name;

	if (*line != '.')
		return sqlite3_prepare_v2(a->db, line, -1, statement, rest) == SQLITE_OK
		               ? KMETA_OK
		               : sql_database_fault(a, why);
	if (!bytes_are(word, ".tables") && !bytes_are(word, ".schema"))
		return common_fault(why, KMETA_BAD_ARGUMENT, NULL,
		                    "unknown command %.*s; expected .tables or .schema [TABLE]",
		                    (int)word.size, line);
	*rest = line + strcspn(line, "\n;");
	name = typed_trim(
		(struct kmeta_bytes){ word.data + word.size, (size_t)(*rest - line) - word.size });
	if (sqlite3_prepare_v2(a->db, bytes_are(word, ".tables") ? tables : schema, -1, statement,
	                       NULL) != SQLITE_OK)
		return sql_database_fault(a, why);
	sqlite3_bind_text(*statement, 1, (const char *)name.data, (int)name.size, SQLITE_STATIC);
	return KMETA_OK;
}

static enum kmeta_status run_query(struct asked *a, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;
	int64_t rows = 0, count;
	bool asks = false, any = false;

	for (const char *rest = a->query; status == KMETA_OK && *rest;) {
		sqlite3_stmt *statement = NULL;

		if (prepare_next(a, &rest, &statement, why) != KMETA_OK)
			return KMETA_FAILED;
		/* Skip comments, for which SQLite returns no statement. */
		if (!statement)
			continue;
		if (rows && a->format == SQL_TEXT && sqlite3_column_count(statement))
			kmeta_buffer_add(&a->common.out.buffer, "\n", 1);
		any = true;
		if (!sqlite3_stmt_readonly(statement))
			restart_rule_out(&a->common);
		asks |= sqlite3_column_count(statement) > 0;
		status = sql_print_rows(a, statement, &count, why);
		rows += count;
		sqlite3_finalize(statement);
	}
	if (!any)
		return common_fault(why, KMETA_BAD_ARGUMENT, NULL, "no query specified");
	if (status == KMETA_OK && asks && !rows && !a->common.out.closed)
		absent_nothing(&a->common, "no row matches");
	return status;
}

/*
 * Prints the notes about points before the first row, and fails if an input does not exist, even if the
 * query does not use it. The tables say what is missing, since only they know what they need.
 */
static enum kmeta_status look_at_inputs(struct common *c, struct kmeta_finding *why)
{
	for (struct input *in = c->inputs; in < c->inputs + c->inputs_count; in++) {
		if (input_resolve(c, in, USE_FILES, why) != KMETA_OK)
			return KMETA_FAILED;
		if (strcmp(in->path, "-") != 0 && access(in->path, R_OK) < 0)
			return denied_or_failed(why, in->path, "cannot open");
	}
	c->address = NULL;
	return KMETA_OK;
}

static enum kmeta_status sql_run(struct common *c, struct kmeta_finding *why)
{
	struct asked *a = (struct asked *)c;
	enum kmeta_status status = a->query ? KMETA_OK : read_query(a, why);

	if (status == KMETA_OK)
		status = look_at_inputs(c, why);
	if (status == KMETA_OK)
		status = sql_open_database(a, why);
	return status == KMETA_OK ? run_query(a, why) : status;
}

/* Then it cannot also have the query, which is refused before anything is copied. */
static bool has_log_in_stdin(const struct common *c)
{
	for (size_t i = 0; i < c->typed_count; i++)
		if (c->typed[i] && c->typed[i][0] == '-' && input_path_size(c->typed[i]) == 1)
			return true;
	return false;
}

static struct host_needs sql_needs(const struct common *c)
{
	return (struct host_needs){
		.is_about_end = c->words_count && sql_asks_only_states(c->words[0]),
		.rereads = c->words_count ? sql_may_reread(c->words[0]) : !has_log_in_stdin(c)
	};
}

static const struct command sql_command = {
	.name = "kmeta-sql",
	.synopsis = "[options] INPUT... [QUERY]",
	.about = "Runs SQLite queries on the records, the cluster state and its history.\n\n"
		 "Without QUERY, it reads queries from standard input. The tables are records, "
		 "topics, partitions, brokers, controllers, voters, configs, all_configs, acls, "
		 "access, quotas, scram, tokens, features, state, history and findings. With two "
		 "inputs there is also a changes table. Use .tables and .schema [TABLE] to list "
		 "tables and columns.",
	.examples = "  kmeta sql DIR '.schema partitions'\n"
		    "  kmeta sql DIR 'SELECT type, count(*) FROM records GROUP BY type'\n"
		    "  kmeta sql -o csv DIR 'SELECT * FROM partitions WHERE leaderless'\n",
	.common_options = " salvage config output show-secrets ",
	.notes =
		"The exit status is 0 on success, 1 if no row was returned, and 2 if the query is invalid or something could not be read.",
	.text = TEXT_TABLE,
	COMMAND_OPTIONS(sql_options),
	.texts = sql_texts,
	.operands = common_operands,
	.takes = TAKES_ONE_LOG,
	.takes_words = true,
	.count_inputs = sql_count_inputs,
	.least = 1,
	.missing = "specify a directory, a snapshot or a segment, and a query",
	.check = sql_check,
	.is_about_state = true,
	.takes_schemas = true,
	.joins = FILES_WHOLE | FILES_STATE | FILES_ONLY_SEGMENT | FILES_SNAPSHOTS,
	.needs = sql_needs,
	.shows_state = true,
	.run = sql_run,
};

int main(int argc, char **argv)
{
	struct asked a = { .common.command = &sql_command };
	const int status = common_main(&a.common, argc, argv);

	sqlite3_close(a.db);
	kmeta_buffer_release(&a.typed);
	return status;
}
