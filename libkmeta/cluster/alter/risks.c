/* SPDX-License-Identifier: Apache-2.0 */
/*
 * risks.c: decides by the log alone whether a change of a setting is harmless. The brokers' files are
 * not in the log, so a value that comes from there may be the best before, and the worst after.
 */
#include <math.h>
#include <stdlib.h>

#include "cluster/alter/parts.h"
#include "cluster/state/setting_values.h"
#include "cluster/state/settings.h"
#include "core/base/chars.h"
#include "core/record/kind.h"

/* Returns how much a value keeps, up to INFINITY for all. */
static double kept_by(struct kmeta_bytes value, enum alter_order order, double if_unknown)
{
	char text[24] = "", *end;
	double number;

	value = value.data ? chars_trim(value) : value;
	if (!value.data || !value.size || value.size >= sizeof(text))
		return if_unknown;
	if (order == ORDER_FALSE)
		return config_is_word(value, bytes_of("false")) ? INFINITY
		       : setting_is_true(value)                 ? -INFINITY
		                                                : if_unknown;
	memcpy(text, value.data, value.size);
	number = strtod(text, &end);
	if (*end || strspn(text, "-.0123456789") < value.size)
		return if_unknown;
	number = number < 0 || number >= (double)INT64_MAX ? INFINITY : number;
	return order == ORDER_LARGER ? number : -number;
}

static bool is_known_and_same(const struct alter_class *class, struct kmeta_bytes x,
                              struct kmeta_bytes y)
{
	return x.data && class->of_topic &&
	       config_values_equal(RESOURCE_TOPIC, bytes_of(class->of_topic), x, y);
}

/* A value without "data" is not known. */
static bool keeps_as_much(const struct alter_class *class, struct kmeta_bytes before,
                          struct kmeta_bytes after)
{
	const enum alter_order order = class->order;

	if (order == ORDER_ANY || is_known_and_same(class, before, after))
		return true;
	return (order == ORDER_LARGER || order == ORDER_SMALLER || order == ORDER_FALSE) &&
	       kept_by(after, order, -INFINITY) >= kept_by(before, order, INFINITY);
}

static struct kmeta_bytes own_or_fixed(struct kmeta_bytes own, const struct alter_class *class)
{
	return own.data || alter_synonym(class) ? own : bytes_of("false");
}

bool alter_is_harmless(const struct alter_setting *s)
{
	return keeps_as_much(s->class, own_or_fixed(s->before, s->class),
	                     own_or_fixed(s->after, s->class));
}

/* Without "data": it is not in the log. */
static struct kmeta_bytes in_force(const struct alter *a, const struct kmeta_image *image,
                                   struct kmeta_bytes topic, const struct alter_class *class,
                                   struct setting_value *value)
{
	setting_in_effect(scope_of_cluster(image, NULL), topic, class->of_topic, value);
	if (value->source == SOURCE_TOPIC || !alter_synonym(class))
		return value->text;
	if (value->source == SOURCE_DEFAULT ||
	    byte_set_has(&a->of_single_brokers, bytes_of(alter_synonym(class))))
		return (struct kmeta_bytes){ 0 };
	return value->text;
}

static bool loses_by(const struct alter *a, struct kmeta_bytes topic,
                     const struct alter_class *class)
{
	const struct kmeta_bytes before =
		image_setting(a->from, RESOURCE_TOPIC, topic, class->of_topic);
	const struct kmeta_bytes after =
		image_setting(a->to, RESOURCE_TOPIC, topic, class->of_topic);
	struct setting_value from, to;

	if (!before.data && !after.data &&
	    (!alter_synonym(class) ||
	     !byte_set_has(&a->changed_defaults, bytes_of(alter_synonym(class)))))
		return false;
	return !is_known_and_same(class, before, after) &&
	       !keeps_as_much(class, in_force(a, a->from, topic, class, &from),
	                      in_force(a, a->to, topic, class, &to));
}

bool alter_may_delete(struct kmeta_bytes name, struct kmeta_bytes before, struct kmeta_bytes after)
{
	const struct alter_class *class = alter_class_of(RESOURCE_TOPIC, name);

	/* Each word of the policy is one more way to remove records. */
	if (bytes_are(name, POLICY_SETTING) && before.data && after.data)
		return !config_list_is_within(after, before);
	return class->deletes && strcmp(class->risk, ROLLS_SOONER) != 0 &&
	       !keeps_as_much(class, before, after);
}

bool alter_may_cost_records(struct alter_comparison *c, struct kmeta_bytes topic)
{
	for (size_t i = 0; i < alter_classes_count; i++)
		if (alter_classes[i].deletes && loses_by(&c->a, topic, &alter_classes[i]))
			return true;
	return false;
}

bool alter_waits_for_default(struct alter *a, const struct alter_setting *s)
{
	return alter_synonym(s->class) && !s->after.data && s->resource.size &&
	       byte_set_has(&a->changed_defaults, bytes_of(alter_synonym(s->class)));
}

void alter_note_default(struct alter *a, const struct kmeta_change *pair, void *context)
{
	const struct kmeta_entity *e = kmeta_change_entity(pair);

	(void)context;
	if (alter_number(e, "resourceType") != RESOURCE_BROKER)
		return;
	if (alter_text(e, "resourceName").size)
		byte_set_add(&a->of_single_brokers, alter_text(e, "name"));
	if (alter_differs(pair))
		byte_set_add(&a->changed_defaults, alter_text(e, "name"));
}
