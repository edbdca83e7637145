/* SPDX-License-Identifier: Apache-2.0 */
/* stats.h: prints statistics as text, for kmeta-stat and kmeta-browse. */
#ifndef KMETA_STATS_H
#define KMETA_STATS_H

#include <kmeta.h>

/* The statistics to print, and how to print them. */
struct stats_text {
	struct kmeta_buffer *out;
	const struct kmeta_stats *stats;
	size_t top;     /* how many topics and brokers to print */
	size_t width;   /* of the screen, in columns */
	bool is_fitted; /* no row may be wider */
	bool is_ascii;  /* for a pager that takes bytes for columns */
	unsigned flags; /* KMETA_SHOW_ */
};

/* The width of the labels in the head. */
enum { STATS_LABEL = 19 };

void stats_print_head(const struct stats_text *c);
void stats_print_tables(const struct stats_text *c);

/* Returns the state of the migration from ZooKeeper in a word. */
const char *stats_migration(int32_t state);

#endif
