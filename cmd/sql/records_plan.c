/* SPDX-License-Identifier: Apache-2.0 */
/*
 * records_plan.c: chooses the conditions that the scan of the log can use, and parses their values.
 */
#include "records.h"

/*
 * Bits in the number of a plan: the order of rows, and whether names of topics, "data" and other
 * decoded columns are needed.
 */
enum { PLAN_ORDERED = 1, PLAN_REVERSE = 2, PLAN_NAMES = 4, PLAN_DATA = 8, PLAN_FIELDS = 16 };

#define COLUMN(column) ((sqlite3_uint64)1 << (column))
#define FIELD_COLUMNS                                                                 \
	(COLUMN(RECORDS_TOPIC) | COLUMN(RECORDS_PARTITION) | COLUMN(RECORDS_BROKER) | \
	 COLUMN(RECORDS_ERROR))

/* The bits from this one on say which values of xFilter are literals. */
enum { PLAN_LITERAL = 32 };

enum { PLAN_LETTERS = 24 };

static const struct sql_arguments records_arguments = { .first = RECORDS_ADDRESS, .needed = 1 };

/*
 * The supported conditions, each with its letter in a plan. A capital letter means a list of
 * values. SQLite checks ranges again, but not terms: see struct records_term.
 */
static const struct condition {
	int column;
	unsigned char op;
	char letter;
	bool is_term;
	double share; /* the estimated share of records that match */
} conditions[] = {
	{ RECORDS_OFFSET, SQLITE_INDEX_CONSTRAINT_EQ, 'o', false, 0.000001 },
	{ RECORDS_OFFSET, SQLITE_INDEX_CONSTRAINT_GE, 'p', false, 0.05 },
	{ RECORDS_OFFSET, SQLITE_INDEX_CONSTRAINT_GT, 'p', false, 0.05 },
	{ RECORDS_OFFSET, SQLITE_INDEX_CONSTRAINT_LE, 'q', false, 0.05 },
	{ RECORDS_OFFSET, SQLITE_INDEX_CONSTRAINT_LT, 'q', false, 0.05 },
	{ RECORDS_TIMESTAMP, SQLITE_INDEX_CONSTRAINT_EQ, 't', false, 0.001 },
	{ RECORDS_TIMESTAMP, SQLITE_INDEX_CONSTRAINT_GE, 'u', false, 0.1 },
	{ RECORDS_TIMESTAMP, SQLITE_INDEX_CONSTRAINT_GT, 'u', false, 0.1 },
	{ RECORDS_TIMESTAMP, SQLITE_INDEX_CONSTRAINT_LE, 'v', false, 0.1 },
	{ RECORDS_TIMESTAMP, SQLITE_INDEX_CONSTRAINT_LT, 'v', false, 0.1 },
	{ RECORDS_EPOCH, SQLITE_INDEX_CONSTRAINT_EQ, 'e', false, 0.2 },
	{ RECORDS_EPOCH, SQLITE_INDEX_CONSTRAINT_GE, 'f', false, 0.2 },
	{ RECORDS_EPOCH, SQLITE_INDEX_CONSTRAINT_GT, 'f', false, 0.2 },
	{ RECORDS_EPOCH, SQLITE_INDEX_CONSTRAINT_LE, 'g', false, 0.2 },
	{ RECORDS_EPOCH, SQLITE_INDEX_CONSTRAINT_LT, 'g', false, 0.2 },
	{ RECORDS_TYPE, SQLITE_INDEX_CONSTRAINT_EQ, 'k', true, 0.9 },
	{ RECORDS_TOPIC, SQLITE_INDEX_CONSTRAINT_EQ, 'n', true, 0.9 },
	{ RECORDS_PARTITION, SQLITE_INDEX_CONSTRAINT_EQ, 'i', true, 0.9 },
	{ RECORDS_BROKER, SQLITE_INDEX_CONSTRAINT_EQ, 'b', true, 0.9 },
};

enum { CONDITIONS = sizeof(conditions) / sizeof(conditions[0]) };

/* ---- planning ---- */

static const struct condition *condition_of(int column, unsigned char op)
{
	for (size_t i = 0; i < CONDITIONS; i++)
		if (conditions[i].column == column && conditions[i].op == op)
			return &conditions[i];
	return NULL;
}

struct records_choice {
	char letters[PLAN_LETTERS];
	int count, terms;
	double share;
};

static bool can_use(sqlite3_index_info *info, int i, const struct condition *condition)
{
	const bool is_text =
		condition->column == RECORDS_TYPE || condition->column == RECORDS_TOPIC;

	return info->aConstraint[i].usable && (!is_text || sql_is_binary(info, i));
}

static void plan_condition(sqlite3_index_info *info, int i, const struct condition *condition,
                           struct records_choice *choice)
{
	/* Take all values of IN (...) at once. */
	const bool is_list = sqlite3_vtab_in(info, i, 1);
	sqlite3_value *literal;

	if (sqlite3_vtab_rhs_value(info, i, &literal) == SQLITE_OK)
		info->idxNum |= PLAN_LITERAL << choice->count;
	choice->letters[choice->count++] =
		(char)(is_list ? condition->letter & ~0x20 : condition->letter);
	choice->terms += condition->is_term;
	info->aConstraintUsage[i].argvIndex = choice->count;
	info->aConstraintUsage[i].omit = condition->is_term;
	/*
	 * SQLite does not say whether a list has only constants. If a list promises no gain, SQLite
	 * keeps one with columns of other tables for itself.
	 */
	if (!is_list || !condition->is_term)
		choice->share *= condition->share;
}

static void plan_conditions(sqlite3_index_info *info, bool terms, struct records_choice *choice)
{
	for (int i = 0; i < info->nConstraint && choice->count < PLAN_LETTERS &&
	                (!terms || choice->terms < RECORDS_TERMS);
	     i++) {
		const struct condition *condition =
			condition_of(info->aConstraint[i].iColumn, info->aConstraint[i].op);

		if (condition && condition->is_term == terms && can_use(info, i, condition))
			plan_condition(info, i, condition, choice);
	}
}

static int plan_order(sqlite3_index_info *info)
{
	if (info->nOrderBy != 1 || info->aOrderBy[0].iColumn != RECORDS_OFFSET)
		return 0;
	info->orderByConsumed = 1;
	return info->aOrderBy[0].desc ? PLAN_ORDERED | PLAN_REVERSE : PLAN_ORDERED;
}

int records_plan(sqlite3_vtab *table, sqlite3_index_info *info)
{
	struct records_choice choice = { .share = 1 };
	const int code =
		sql_take_arguments(info, &records_arguments, choice.letters, &choice.count);

	(void)table;
	if (code != SQLITE_OK)
		return code;
	info->idxNum = plan_order(info);
	plan_conditions(info, true, &choice);
	plan_conditions(info, false, &choice);
	if (info->colUsed & COLUMN(RECORDS_TOPIC))
		info->idxNum |= PLAN_NAMES;
	if (info->colUsed & COLUMN(RECORDS_DATA))
		info->idxNum |= PLAN_DATA;
	if (info->colUsed & FIELD_COLUMNS)
		info->idxNum |= PLAN_FIELDS;
	/* Conditions without a seek save little, since the whole log is read. */
	info->estimatedCost = 100 + 1000000 * choice.share;
	info->estimatedRows = 1 + (sqlite3_int64)(1000000 * choice.share);
	return sql_end_plan(info, &records_arguments, choice.letters, choice.count);
}

/* ---- values ---- */

/* The values of a condition: one, or a list. */
struct value_list {
	sqlite3_value *list, *at;
	bool is_list, is_constant;
};

static sqlite3_value *first_value(struct value_list *v)
{
	v->at = v->list;
	if (v->is_list && sqlite3_vtab_in_first(v->list, &v->at) != SQLITE_OK)
		v->at = NULL;
	return v->at;
}

static sqlite3_value *next_value(struct value_list *v)
{
	if (!v->is_list || sqlite3_vtab_in_next(v->list, &v->at) != SQLITE_OK)
		v->at = NULL;
	return v->at;
}

/* ---- ranges: they may be too wide, since SQLite checks the rows again ---- */

static void narrow(struct kmeta_range *range, int64_t first, int64_t last)
{
	range->first = first > range->first ? first : range->first;
	range->last = last < range->last ? last : range->last;
}

/* Uses the range from the lowest to the highest value. */
static void take_equal(struct records_wish *wish, struct kmeta_range *range,
                       struct value_list *values)
{
	int64_t number, first = INT64_MAX, last = INT64_MIN;

	for (sqlite3_value *value = first_value(values); value; value = next_value(values)) {
		if (!records_whole_number(value, &number))
			continue;
		first = number < first ? number : first;
		last = number > last ? number : last;
	}
	if (first > last)
		wish->is_empty = true;
	else
		narrow(range, first, last);
}

static void take_bound(struct records_wish *wish, struct kmeta_range *range, bool is_first,
                       sqlite3_value *value)
{
	int64_t number;

	if (sqlite3_value_type(value) == SQLITE_NULL)
		wish->is_empty = true;
	else if (!records_whole_number(value, &number))
		return;
	else if (is_first)
		narrow(range, number, INT64_MAX);
	else
		narrow(range, INT64_MIN, number);
}

/* ---- all conditions ---- */

static int plan_take_term(struct records_cursor *c, enum records_column column,
                          struct value_list *values)
{
	struct records_term *term = &c->wish.terms[c->wish.terms_count++];
	int code = SQLITE_OK;

	term->column = column;
	for (sqlite3_value *value = first_value(values); value && code == SQLITE_OK;
	     value = next_value(values))
		code = records_term_add(c, term, value, values->is_constant);
	c->wish.needs_names |= column == RECORDS_TOPIC;
	c->wish.compares_fields |= column != RECORDS_TYPE;
	c->wish.is_empty |= !term->values.size;
	return code;
}

static int plan_take_value(struct records_cursor *c, char letter, bool is_literal,
                           sqlite3_value *value)
{
	struct records_wish *w = &c->wish;
	const struct condition *condition = conditions;
	struct kmeta_range *const ranges[] = { [RECORDS_OFFSET] = &w->window.offsets,
		                               [RECORDS_TIMESTAMP] = &w->window.times,
		                               [RECORDS_EPOCH] = &w->window.epochs };
	struct value_list values = { .list = value, .is_list = letter < 'a' };

	values.is_constant = is_literal || values.is_list || sqlite3_value_frombind(value);
	while (condition->letter != (letter | 0x20))
		condition++;
	if (condition->is_term)
		return plan_take_term(c, (enum records_column)condition->column, &values);
	if (condition->op == SQLITE_INDEX_CONSTRAINT_EQ)
		take_equal(w, ranges[condition->column], &values);
	else
		take_bound(w, ranges[condition->column],
		           condition->op == SQLITE_INDEX_CONSTRAINT_GE, value);
	return SQLITE_OK;
}

int records_wish_take(struct records_cursor *c, int number, const char *letters, int count,
                      sqlite3_value **values)
{
	const struct kmeta_range all = { INT64_MIN, INT64_MAX };
	int code = SQLITE_OK;

	c->wish = (struct records_wish){ .window = { all, all, all },
		                         .is_ordered = number & PLAN_ORDERED,
		                         .is_reverse = number & PLAN_REVERSE,
		                         .needs_names = number & PLAN_NAMES,
		                         .needs_data = number & PLAN_DATA,
		                         .needs_fields = number & PLAN_FIELDS };
	for (int i = 0; i < count && code == SQLITE_OK; i++)
		if (letters[i] > '9')
			code = plan_take_value(c, letters[i], number & PLAN_LITERAL << i,
			                       values[i]);
	if (c->wish.window.offsets.first > c->wish.window.offsets.last ||
	    c->wish.window.times.first > c->wish.window.times.last ||
	    c->wish.window.epochs.first > c->wish.window.epochs.last)
		c->wish.is_empty = true;
	return code;
}

void records_wish_release(struct records_wish *wish)
{
	for (size_t i = 0; i < wish->terms_count; i++) {
		kmeta_filter_free(wish->terms[i].filter);
		kmeta_buffer_release(&wish->terms[i].values);
	}
	wish->terms_count = 0;
}
