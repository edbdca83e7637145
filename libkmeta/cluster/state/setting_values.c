/* SPDX-License-Identifier: Apache-2.0 */
/* setting_values.c: holds one value against the type, range and words of its config (Kafka's ConfigDef). */
#include "cluster/state/setting_values.h"

#include <ctype.h>
#include <math.h>

#include "cluster/state/server_files.h"
#include "cluster/state/side_text.h"
#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "core/base/near.h"
#include "core/print/secret.h"

/* In SCHEME://ID@HOST:PORT, which is a mistyped voter, the number is no login. */
static struct kmeta_bytes cut_login(struct kmeta_bytes value)
{
	const struct kmeta_bytes open = secret_cut_url(value);
	struct kmeta_bytes rest = bytes_at(value.data + open.size, value.size - open.size);
	const bool has_id = side_text_natural(config_part(&rest, '@'), INT32_MAX) >= 0;

	return has_id && !bytes_find(rest, "@") && !bytes_find(rest, "=") ? value : open;
}

/* A missing newline may have joined a secret to the value, after any separator of a properties file. */
static size_t quoted_size_of(struct kmeta_bytes value)
{
	const struct kmeta_bytes open = cut_login(secret_cut_embedded(value));

	for (size_t i = 0; i < open.size; i++)
		if (open.data[i] == '=' || open.data[i] == ' ' || open.data[i] == '\t')
			return i + 1;
	return open.size;
}

struct config_shown config_shown(struct kmeta_bytes value)
{
	struct config_shown shown = { "'" };
	const size_t most = sizeof(shown.at) - sizeof("'...'");
	const size_t size = quoted_size_of(value) < most ? quoted_size_of(value) : most;

	for (size_t i = 0; i < size; i++)
		shown.at[i + 1] =
			(char)(value.data[i] >= ' ' && value.data[i] <= '~' ? value.data[i] : '?');
	snprintf(shown.at + 1 + size, sizeof("...'"), "%s'", size < value.size ? "..." : "");
	return shown;
}

/* ---- numbers ---- */

/* Reads a number like Double.parseDouble(); strtod() would depend on the locale. */
static bool take_java_double(struct kmeta_bytes text, double *number)
{
	enum { EXPONENT_MOST = 400 };
	const char *at = (const char *)text.data, *end = at + text.size;
	const double sign = *at == '-' ? -1 : 1;
	int64_t exponent = 0, digits = 0, whole = -1;

	at += *at == '-' || *at == '+';
	end -= end > at && strchr("dDfF", end[-1]);
	for (*number = 0; isdigit((uint8_t)*at) || (*at == '.' && whole < 0); at++) {
		whole = *at == '.' ? digits : whole;
		digits += *at != '.';
		*number = *at == '.' ? *number : *number * 10 + sign * (*at - '0');
	}
	if (at < end &&
	    (tolower((uint8_t)*at) != 'e' || !config_long(bytes_at(at + 1, (size_t)(end - at - 1)),
	                                                  INT32_MIN, INT32_MAX, &exponent)))
		return false;
	exponent = exponent > EXPONENT_MOST    ? EXPONENT_MOST
	           : exponent < -EXPONENT_MOST ? -EXPONENT_MOST
	                                       : exponent;
	for (exponent -= whole < 0 ? 0 : digits - whole; exponent;
	     exponent += exponent < 0 ? 1 : -1)
		*number = exponent < 0 ? *number / 10 : *number * 10;
	return digits > 0;
}

static bool is_out_of_range(const struct setting_rule *s, double number, struct config_fault *fault)
{
	if (number == 0 && s->flags & SETTING_NOT_ZERO)
		return REFUSE(fault, "is 0: use a value from 1 to %.15g, or -1", s->most);
	if (number >= s->least && number <= s->most)
		return false;
	return isinf(s->most) ? REFUSE(fault, "is %.15g: use %.15g or more", number, s->least)
	                      : REFUSE(fault, "is %.15g: use a value from %.15g to %.15g", number,
	                               s->least, s->most);
}

static bool is_bad_integer(const struct setting_rule *s, struct kmeta_bytes value,
                           struct config_fault *fault)
{
	const int64_t most = s->type == SETTING_SHORT ? INT16_MAX
	                     : s->type == SETTING_INT ? INT32_MAX
	                                              : INT64_MAX;
	int64_t number;

	if (!config_long(value, INT64_MIN, INT64_MAX, &number))
		return REFUSE(fault, "is %s: use an integer (digits only)", config_shown(value).at);
	if (number > most || number < -most - 1)
		return REFUSE(fault, "is %s: use a number up to %lld", config_shown(value).at,
		              (long long)most);
	return is_out_of_range(s, (double)number, fault);
}

/* ---- words and lists ---- */

static bool is_among_words(struct kmeta_bytes word, struct kmeta_bytes list, bool in_any_case)
{
	while (list.size) {
		const struct kmeta_bytes item = config_part(&list, ',');

		if (in_any_case ? config_is_word(word, item) : !kmeta_bytes_compare(word, item))
			return true;
	}
	return false;
}

static bool is_bad_word(const struct setting_rule *s, struct kmeta_bytes word,
                        struct config_fault *fault)
{
	return s->words && !is_among_words(word, bytes_of(s->words), s->flags & SETTING_ANY_CASE) &&
	       REFUSE(fault, "%s %s: use %s %s", s->type == SETTING_LIST ? "has" : "is",
	              config_shown(word).at,
	              s->type == SETTING_LIST ? "a comma-separated list of" : "one of", s->words);
}

bool config_has_gap(struct kmeta_bytes list, bool also_at_end, struct config_fault *fault)
{
	bool has_gap = also_at_end && list.size && list.data[list.size - 1] == ',';

	for (bool is_after_gap = false; list.size;) {
		const bool is_empty = !config_part(&list, ',').size;

		has_gap |= is_after_gap && !is_empty;
		is_after_gap |= is_empty;
	}
	return has_gap && REFUSE(fault, "has an empty item: remove the extra comma");
}

static bool is_bad_list(const struct setting_rule *s, struct kmeta_bytes list,
                        struct config_fault *fault)
{
	if (s->flags & SETTING_NO_GAPS && config_has_gap(list, true, fault))
		return true;
	while (list.size)
		if (is_bad_word(s, config_part(&list, ','), fault))
			return true;
	return false;
}

/* Whether a class is there depends on the class path, so only its spelling is checked. */
static bool is_bad_class(struct kmeta_bytes name, struct config_fault *fault)
{
	return (!name.size || strpbrk((const char *)name.data, " \"'#;,")) &&
	       REFUSE(fault, "is %s: use a class name", config_shown(name).at);
}

bool config_refuses_value(const struct setting_rule *s, struct kmeta_bytes value,
                          struct config_fault *fault)
{
	double number;

	if (!value.size && s->flags & SETTING_FILLED)
		return REFUSE(fault, "is empty: use %s%s", s->words ? "one of " : "a value",
		              s->words ? s->words : "");
	switch (s->type) {
	case SETTING_BOOLEAN:
		return !is_among_words(value, bytes_of("true,false"), true) &&
		       REFUSE(fault, "is %s: use true or false", config_shown(value).at);
	case SETTING_SHORT:
	case SETTING_INT:
	case SETTING_LONG:
		return is_bad_integer(s, value, fault);
	case SETTING_DOUBLE:
		return take_java_double(value, &number)
		               ? is_out_of_range(s, number, fault)
		               : REFUSE(fault, "is %s: use a number, such as 0.5",
		                        config_shown(value).at);
	case SETTING_LIST:
		return is_bad_list(s, value, fault);
	case SETTING_CLASS:
		return is_bad_class(value, fault);
	default:
		return is_bad_word(s, value, fault);
	}
}

/* ---- dynamic configs ---- */

/* Kafka's DynamicBrokerConfig.fromPersistentProps(). A provider may fill in a value. */
bool config_is_ignored(int release, struct kmeta_bytes name, struct kmeta_bytes value,
                       struct config_fault *fault)
{
	const struct setting_rule *s = release_server_setting(release, name);
	char text[256];

	if (!s)
		return false;
	if (!(s->flags & SETTING_DYNAMIC))
		return REFUSE(fault, "is read-only: it can be set only in server.properties");
	value = chars_trim(value);
	if (value.size >= sizeof(text))
		return false;
	snprintf(text, sizeof(text), "%.*s", BYTES_ARGS(value));
	return !strstr(text, "${") && config_refuses_value(s, bytes_of(text), fault);
}

/* ---- equality ---- */

/* The configs that no server.properties has, and that are no plain strings. Names have blanks around them. */
static const struct {
	struct setting_rule rule;
	const char *names;
} dynamic_only[] = {
	{ { .type = SETTING_BOOLEAN },
	  " errors.deadletterqueue.copy.record.enable errors.deadletterqueue.group.enable"
	  " remote.log.copy.disable remote.log.delete.on.disable remote.storage.enable"
	  " share.renew.acknowledge.enable " },
	{ { .type = SETTING_LONG },
	  " follower.replication.throttled.rate internal.segment.bytes interval.ms"
	  " leader.replication.throttled.rate replica.alter.log.dirs.io.max.bytes.per.second " },
	{ { .type = SETTING_LIST, .words = "" },
	  " follower.replication.throttled.replicas leader.replication.throttled.replicas match"
	  " metrics " },
};

static const struct setting_rule *rule_of_broker(const char *prefix, struct kmeta_bytes name)
{
	char whole[160];
	const struct setting *s;

	snprintf(whole, sizeof(whole), "%s%.*s", prefix, BYTES_ARGS(name));
	s = setting_find(RESOURCE_BROKER, bytes_of(whole));
	return s ? release_server_setting(release_find(s->last), bytes_of(whole)) : nullptr;
}

/* Topics, groups and listeners take the types of the broker's configs. NULL: unknown. */
static const struct setting_rule *rule_of_config(int64_t resource, struct kmeta_bytes name)
{
	static const struct setting_rule text = { .type = SETTING_STRING };
	const struct setting_synonym *synonym;
	const struct setting_rule *rule;
	const struct setting *s;
	char word[160];

	if (resource == RESOURCE_BROKER && bytes_skip(&name, "listener.name."))
		bytes_take_until(&name, '.');
	s = setting_find(resource, name);
	if (!s)
		return nullptr;
	synonym = resource == RESOURCE_TOPIC ? setting_synonym(s->name, 0) : nullptr;
	rule = rule_of_broker(resource == RESOURCE_GROUP ? "group." : "",
	                      synonym ? bytes_of(synonym->of_broker) : name);
	snprintf(word, sizeof(word), " %s ", s->name);
	for (size_t i = 0; !rule && i < COUNT(dynamic_only); i++)
		if (strstr(dynamic_only[i].names, word))
			rule = &dynamic_only[i].rule;
	return rule ? rule : &text;
}

bool config_list_is_within(struct kmeta_bytes part, struct kmeta_bytes whole)
{
	for (part = chars_trim(part); part.size;)
		if (!is_among_words(config_part(&part, ','), whole, false))
			return false;
	return true;
}

/* A list of fixed words is a set. In others, such as the ciphers, the order can matter. */
static bool are_equal_lists(const struct setting_rule *rule, struct kmeta_bytes a,
                            struct kmeta_bytes b)
{
	constexpr size_t longest_set = 16384; /* each item costs a search */

	if (rule->words && a.size <= longest_set && b.size <= longest_set)
		return config_list_is_within(a, b) && config_list_is_within(b, a);
	while (a.size && b.size)
		if (kmeta_bytes_compare(config_part(&a, ','), config_part(&b, ',')))
			return false;
	return !a.size && !b.size;
}

static bool take_double(struct kmeta_bytes value, double *number)
{
	char text[64];

	return snprintf(text, sizeof(text), "%.*s", BYTES_ARGS(value)) < (int)sizeof(text) &&
	       strlen(text) == value.size && take_java_double(bytes_of(text), number);
}

/* take_java_double() rounds at each digit, so 0.3 and 0.300 may differ in their last bits. */
static bool are_equal_doubles(struct kmeta_bytes a, struct kmeta_bytes b)
{
	double x, y;

	return take_double(a, &x) && take_double(b, &y) && fabs(x - y) <= fabs(x) * 1e-14;
}

bool config_values_equal(int64_t resource, struct kmeta_bytes name, struct kmeta_bytes a,
                         struct kmeta_bytes b)
{
	const struct setting_rule *rule;
	int64_t x, y;

	if (!a.data || !b.data || !kmeta_bytes_compare(a, b))
		return !a.data == !b.data;
	rule = rule_of_config(resource, name);
	if (!rule)
		return false;
	a = chars_trim(a);
	b = chars_trim(b);
	if (!kmeta_bytes_compare(a, b))
		return true;
	switch (rule->type) {
	case SETTING_SHORT:
	case SETTING_INT:
	case SETTING_LONG:
		return config_long(a, INT64_MIN, INT64_MAX, &x) &&
		       config_long(b, INT64_MIN, INT64_MAX, &y) && x == y;
	case SETTING_DOUBLE:
		return are_equal_doubles(a, b);
	case SETTING_LIST:
		return are_equal_lists(rule, a, b);
	default:
		return (rule->type == SETTING_BOOLEAN || rule->flags & SETTING_ANY_CASE) &&
		       config_is_word(a, b);
	}
}

/* ---- names ---- */

const char *config_meant(const char *name)
{
	/* Few short names are so near to a setting by chance. */
	enum { LONG_NAME = 16 };
	char plain[NEAR_BYTES];
	size_t size = 0;
	struct near near;

	if (setting_find(SETTING_ANY, bytes_of(name)))
		return NULL;
	/* An editor may have put a byte order mark before the first name. */
	for (; *name && size < sizeof(plain); name++)
		if ((uint8_t)*name <= '~')
			plain[size++] = (char)(*name == '_' || *name == '-' ? '.' : *name);
	near_begin(&near, plain, size);
	for (const struct setting *s = settings; s < settings + settings_count; s++) {
		const size_t known = strlen(s->name);

		if (known + 2 >= size && known <= size + 2 && s->resource == RESOURCE_BROKER &&
		    release_server_setting(release_find(s->last), bytes_of(s->name)))
			near_add(&near, s->name, known);
	}
	if (!near.count || near.kept->distance > 1 + (size >= LONG_NAME))
		return NULL;
	return setting_find(RESOURCE_BROKER, bytes_at(near.kept->text, near.kept->size))->name;
}
