/* SPDX-License-Identifier: Apache-2.0 */
/* filters.h: the options that choose a time, topics and brokers, with one spelling in all commands. */
#ifndef COMMON_FILTERS_H
#define COMMON_FILTERS_H

#include "option.h"

/* The bits of "filters" in struct command, in the order of the table. */
enum {
	FILTER_SINCE = 1,
	FILTER_UNTIL = 2,
	FILTER_TOPIC = 4,
	FILTER_NOT_TOPIC = 8,
	FILTER_BROKER = 16,
	FILTER_OFFSET = 32,
	FILTER_TIME = 64,
	FILTERS_OF_STATE = FILTER_UNTIL | FILTER_TOPIC | FILTER_NOT_TOPIC | FILTER_BROKER,
	FILTERS_OF_CHANGES = FILTERS_OF_STATE | FILTER_SINCE,
	FILTERS_OF_RECORDS = FILTERS_OF_CHANGES | FILTER_OFFSET | FILTER_TIME
};

/* Returns the option for one of the bits in "filters", which are counted from the lowest. */
const struct command_option *filters_option(unsigned filters, size_t number);

/* Makes c->filter from c->terms. A mistake ends the process. */
void filters_prepare(struct common *c);

/*
 * The same for a command that can select partitions: orders-3 in --topic, --not-topic and c->words becomes
 * orders/3 if the inputs say so. For a follower, each such word is appended as it was typed.
 */
void filters_prepare_partitions(struct common *c);

/* Changes one word in that way. */
void filters_respell_partition(struct common *c, char *word);

/* Says what the filter could not judge, and which ACLs it has left out although they apply. */
void filters_say_left_out(struct common *c);

/*
 * Call it if no record has matched. True: some could not be evaluated, so "no record matches" would be a
 * guess. That was said, even with --quiet, and the status is 2.
 */
bool filters_say_unsure(struct common *c);

/* Returns the values of an option with commas between them, or NULL. The caller frees them. */
char *filters_values(const struct common *c, const char *name);

#endif
