/* SPDX-License-Identifier: Apache-2.0 */
/*
 * whatif.h: predicts what the controller does if brokers or log directories leave.
 *
 * "who" is a list between commas: ids of brokers, "rack:NAME", "directory:ID". Several brokers leave
 * one after the other, by their ids. Settings in server.properties are not in the log: the calls
 * assume no unclean elections there, and the min.insync.replicas that the caller names.
 *
 * Both calls fail with KMETA_BAD_ARGUMENT if the state does not have a word of "who", if it is
 * partial, or if a partition has more than 64 replicas.
 */
#ifndef KMETA_WHATIF_H
#define KMETA_WHATIF_H

#include <kmeta/state.h>

#ifdef __cplusplus
extern "C" {
#endif

/*
 * Sets min.insync.replicas for the topics for which the log has none. Otherwise partitions are
 * counted as if it were 1, but no restart is safe that depends on that.
 */
KMETA_API void kmeta_image_assume_min_isr(struct kmeta_image *image, uint16_t min_isr);

/*
 * Changes a state as the controller would: brokers are fenced or lose the directory, ISRs shrink,
 * leaders move. Apply no more records of the log to it. After a failure, free the image.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_without(struct kmeta_image *image, const char *who,
                                                    struct kmeta_finding *why);

/* What a restart does to a partition. The first two are those of kmeta_image_without(). */
enum kmeta_restart_effect {
	KMETA_RESTART_LOSES_LEADER, /* or gets one by an unclean election */
	KMETA_RESTART_BELOW_MINIMUM, /* it has a leader, but its ISR shrinks and is below the minimum */
	KMETA_RESTART_CANNOT_SPARE, /* it has too few replicas to spare any single one, however long you wait */
	KMETA_RESTART_AT_MINIMUM, /* its ISR shrinks to the minimum */
	KMETA_RESTART_MOVES_LEADER,
	KMETA_RESTART_EFFECTS
};

enum { KMETA_RESTART_NAMED = 5 };

/* The partitions with one effect. */
struct kmeta_restart_partitions {
	size_t count;

	/* The first of them by name and number, as many as fit. The names belong to the image. */
	struct kmeta_bytes topics[KMETA_RESTART_NAMED];
	int32_t numbers[KMETA_RESTART_NAMED];
};

/* What a restart does to the quorum. A voter whose broker is fenced or shutting down counts as away. */
enum kmeta_restart_quorum {
	KMETA_QUORUM_STAYS,        /* no running voter is restarted, or a majority stays */
	KMETA_QUORUM_CANNOT_SPARE, /* it has one or two voters, so waiting does not help */
	KMETA_QUORUM_LOST,
	KMETA_QUORUM_MAY_BE_LOST, /* that depends on unknown voters, or on voters that are no brokers */
	KMETA_QUORUM_UNCHECKED /* several brokers would be away, and neither voters nor controllers are known */
};

/* The restart of a broker, of a rack, or of "who". */
struct kmeta_restart {
	/* sizeof(struct kmeta_restart) in the library */
	size_t size;

	/* -1: a rack, or "who". */
	int32_t broker;

	/* NULL: none, or "who". */
	const char *rack;

	/* All its brokers are fenced already. */
	bool is_down;

	/*
	 * No partition loses its leader or falls below its minimum, except those that always would, and
	 * the start itself loses no records or users (KMETA_PROBLEM_OLD_SETTING_DELETES,
	 * KMETA_PROBLEM_START_DROPS_DEFAULTS, KMETA_PROBLEM_START_LOSES_USERS). Also,
	 * "unknown_minimum" is empty, and the quorum neither is nor may be lost.
	 */
	bool is_safe;

	struct kmeta_restart_partitions effects[KMETA_RESTART_EFFECTS];

	/* Those whose min.insync.replicas is unknown, and that would fall below some value of it. */
	struct kmeta_restart_partitions unknown_minimum;

	enum kmeta_restart_quorum quorum;

	/* Of the first two effects, the partitions that make it unsafe: waiting may help them. */
	struct kmeta_restart_partitions avoidable[KMETA_RESTART_CANNOT_SPARE];
};

/* Gets a restart, which is valid until it returns. */
typedef void kmeta_restart_seen(void *context, const struct kmeta_restart *restart);

/* Judges the restart of "who"; or for NULL that of each broker by id, and then of each rack by name. */
KMETA_CHECKED enum kmeta_status kmeta_restarts(const struct kmeta_image *image, const char *who,
                                               kmeta_restart_seen *seen, void *context,
                                               struct kmeta_finding *why);

#ifdef __cplusplus
}
#endif

#endif
