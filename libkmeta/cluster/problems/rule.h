/* SPDX-License-Identifier: Apache-2.0 */
/* rule.h: the row of a problem: its test, its words and its cure. */
#ifndef KMETA_PROBLEMS_RULE_H
#define KMETA_PROBLEMS_RULE_H

#include "cluster/problems/causes.h"
#include "cluster/problems/since.h"

struct problems;
struct dynamic; /* a config of one broker, or a cluster default */
struct suspect; /* a partition, with the facts that its tests share */

struct problem_rule {
	/* Finds and reports all problems of this kind. */
	void (*find)(struct problems *p);
	void (*judge_dynamic)(struct problems *p, const struct dynamic *d); /* for each_dynamic() */

	/* Or this judges each known entity of a kind. With neither, it is a problem of partitions. */
	struct {
		enum kmeta_entity_kind kind;
		void (*judge)(struct problems *p, const struct kmeta_entity *entity);
	} each;

	/* For a problem of partitions: the test, and what writes the message and any special command. */
	bool (*has)(const struct suspect *s);
	unsigned health; /* if "has" is NULL, the test is for this bit of the suspect's health */
	void (*say)(struct problems *p, const struct suspect *s);

	/* When it began. NULL: no record begins it. */
	struct since_mark (*since)(struct problems *p, const struct suspect *s);
	enum partition_trouble trouble; /* for a "since" that looks up no more than that */

	/* True if it waits for this replica, whose broker then is the cause. NULL: for none. */
	bool (*awaits)(const struct suspect *s, struct blame replica);

	/* What that cause does to one partition and to many: "has no leader". */
	const char *one, *many;

	/* A partition has only the first such problem, since the others follow from it. */
	bool is_of_isr;

	/* True if it is due to a partition's only replica, which its cause tells. May be NULL. */
	bool (*is_of_only_replica)(const struct suspect *s);

	/* The first screen shows it although it is a note. */
	bool is_prominent;

	/* It is about what a start makes of configs and users, and reads no partition. */
	bool is_of_start;

	/* It depends on the snapshot of one node, so the newest log does not tell for the others. */
	bool is_of_node;

	/* For kmeta-verify --explain: how it comes about, and what to do. */
	const char *cause, *advice;
};

#define ALL_PROBLEMS(X) KMETA_PROBLEMS(X) KMETA_LATER_PROBLEMS(X)

/* Each row is beside its functions. A problem without a row does not link. */
#define PROBLEM_RULE(identifier, ...) extern const struct problem_rule problem_##identifier;
ALL_PROBLEMS(PROBLEM_RULE)

const struct problem_rule *problem_rule(enum kmeta_problem_code code);

/* Finds only the problems with "is_of_start". The caller frees their causes. FAILED: out of memory. */
KMETA_CHECKED enum kmeta_status problems_of_start(const struct kmeta_image *image,
                                                  struct kmeta_causes **causes,
                                                  struct kmeta_finding *why);

#endif
