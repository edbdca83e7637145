/* SPDX-License-Identifier: Apache-2.0 */
/* diff.h: the options and the state of kmeta-diff. */
#ifndef DIFF_DIFF_H
#define DIFF_DIFF_H

#include "../common.h"
#include "cluster/changes/summary.h"
#include "core/base/buffer.h"

enum diff_format { DIFF_TEXT, DIFF_JSON, DIFF_SH, DIFF_REASSIGNMENT };

/* The items of an option with a list. */
struct diff_words {
	struct diff_word {
		char *text;
		bool has_matched; /* only for --exclude */
	} *at;
	size_t count, capacity;
};

struct diff {
	struct common common;
	enum diff_format format;
	bool stat, log, by_name, verbose;
	bool wants_summary, name_only;
	struct summary *summary; /* collects the changes instead of printing them; may be NULL */
	bool needs_heading;      /* before the next line of output */
	size_t headings;
	struct input *sides[2];
	struct input earlier; /* the first side, if one input gives both */
	size_t minor;         /* partitions that are only counted; see change_is_minor() */
	bool is_unrelated; /* the two states share no ID, and are compared by name without --by-name */
	const char *prefix; /* may be NULL */
	struct diff_words excluded, defaults;
	unsigned kinds;               /* bits; 0: all */
	int64_t limit, printed, more; /* changes; no limit: -1 */
	const char *ignored;          /* fields to ignore, between commas; NULL: none */
	struct kmeta_printer *printer;
	struct kmeta_load_options load;
	struct kmeta_image *images[2];
	char cluster_id[sizeof(
		((struct kmeta_node *)0)->cluster_id)]; /* of the first; empty: unknown */
	size_t counts[KMETA_ENTITY_KINDS + 1]
		     [3]; /* by enum kmeta_change_kind; last, unknown records */
	size_t unproven[KMETA_ENTITY_KINDS + 1]
		       [3]; /* of these: unknown values may have caused them */
	bool has_masked;    /* a secret could not be compared */
	unsigned uncertain; /* the kinds, as bits, whose changes unknown values may affect */
	bool omits_open;    /* only retention makes them unknown: see change_is_open() */
	size_t open[KMETA_ENTITY_KINDS]; /* the changes that are therefore only counted */
	bool accepts_tags;               /* --accept-unknown was given, and is not just implied */
};

/* True if the output is for changing a cluster. */
static inline bool diff_alters(const struct diff *d)
{
	return d->format == DIFF_SH || d->format == DIFF_REASSIGNMENT;
}

/* Names the two states, if that is still due. */
void diff_heading(struct diff *d);

/* Counts a difference. True: print it. */
static inline bool diff_count(struct diff *d, enum kmeta_entity_kind kind,
                              enum kmeta_change_kind change)
{
	d->common.different = true;
	d->counts[kind][change]++;
	if (d->stat || d->common.quiet)
		return false;
	if (d->limit >= 0 && d->printed >= d->limit) {
		d->more++;
		return false;
	}
	progress_hide(&d->common.progress);
	diff_heading(d);
	d->printed++;
	return true;
}

/* Resolves both sides. One input gives both, by --since and --until. */
enum kmeta_status diff_choose_sides(struct diff *d, struct kmeta_finding *why);

/* An id stands for the name that it has in either state. */
struct topic_names diff_topic_names(const struct diff *d);

/* Returns the path if both sides are of one log, or else NULL. */
const char *diff_one_log(const struct diff *d);

/* Reports unknown values in the two states. FAILED: this kind of comparison needs all values. */
enum kmeta_status diff_check_partial(struct diff *d, struct kmeta_finding *why);

/* After the changes: reports the values that retention has made unknown. */
void diff_say_retention(struct diff *d, bool has_sure_change);

/* After no difference was found: sets status 2 if unknown tagged fields may differ. */
enum kmeta_status diff_doubt_tags(struct diff *d, struct kmeta_finding *why);

/* After no difference was found: sets status 2 unless the known values prove that there is none. */
void diff_doubt_equality(struct diff *d);

/* Says if a text dump hides secrets that may differ. The status is then 2, unless something else differs. */
void diff_doubt_secrets(struct diff *d, bool is_other_different);

/* Notes if one of two logs is the beginning of the other. */
void diff_note_lag(struct diff *d);

/* Prints the changes between the two images. "with_unknown": see diff_unknown(). */
enum kmeta_status diff_print(struct diff *d, bool with_unknown, struct kmeta_finding *why);

/* Finishes d->summary, and prints it. */
enum kmeta_status diff_print_summary(struct diff *d, struct kmeta_finding *why);

/* Compares each state with the next. Two keep their order, and more are sorted. */
enum kmeta_status diff_series(struct diff *d, struct kmeta_finding *why);

/* Compares the two images as different clusters. */
enum kmeta_status diff_by_name(struct diff *d, struct kmeta_finding *why);

/* Notes the names of --exclude that matched nothing. */
void diff_say_unmatched(struct diff *d);

/* Prints the script of -o sh. */
enum kmeta_status diff_script(struct diff *d, struct kmeta_finding *why);

/* Prints the file of -o reassignment. */
enum kmeta_status diff_reassignment(struct diff *d, struct kmeta_finding *why);

/* True if all inputs are snapshots, and no filter is given. */
bool diff_compares_unknown(const struct diff *d);

/* Compares the records of two checkpoints that kmeta does not know. */
enum kmeta_status diff_unknown(struct diff *d, struct kmeta_finding *why);

/* Loads the missing states. A later state of the same log may continue from the first. */
enum kmeta_status diff_load_states(struct diff *d, struct kmeta_finding *why);

/* Loads those states of the two sides that are missing, and compares them. */
enum kmeta_status diff_pair(struct diff *d, struct kmeta_finding *why);

/* Compares logs, for --log. */
enum kmeta_status diff_logs(struct diff *d, struct kmeta_finding *why);

#endif
