/* SPDX-License-Identifier: Apache-2.0 */
/* verify_all.c: verifies each address, and then compares them. */
#include <stdlib.h>

#include "base/finding.h"
#include "base/path.h"
#include "check/verify.h"
#include "quorum/check_nodes.h"
#include "quorum/partitions.h"

struct verified_all {
	struct verifier v;
	const char *const *addresses;
	size_t *numbers; /* of the address of each disk */
	struct node *nodes;
	size_t nodes_count;
};

static void open_verified(struct verified_all *all, size_t count)
{
	struct disk_list *given = &all->v.given;
	struct kmeta_finding why;

	for (size_t i = 0; i < count; i++) {
		all->numbers[given->count] = i;
		if (disk_open(&given->at[given->count], all->addresses[i], &why) == KMETA_OK) {
			given->count++;
			continue;
		}
		why.file = all->addresses[i];
		verifier_report_one(&all->v, all->addresses[i], &why);
	}
}

static void verify_one_disk(struct verified_all *all, size_t n)
{
	const struct kmeta_verify_options *options = &all->v.options;
	struct disk *disk = all->v.given.at[n];
	const char *address = all->addresses[all->numbers[n]];
	struct node node = { .address = address, .disk = disk };
	enum verified has;

	if (options->points)
		node.until = options->points[all->numbers[n]];
	has = verifier_check(&all->v, disk, node.until, options->infos != NULL);
	if (options->infos && disk->parts & DISK_LOG)
		options->infos[all->numbers[n]] = &disk->info;
	if (path_is_read_once(address))
		node.obstacle = strcmp(address, "-") != 0 ? "a pipe can be read only once"
		                                          : "standard input can be read only once";
	else if (has == VERIFIED_NO_SEGMENT)
		node.obstacle = "it has no segment";
	if (has != VERIFIED_NO_LOG)
		all->nodes[all->nodes_count++] = node;
}

static void compare_verified(struct verified_all *all)
{
	struct verifier *v = &all->v;
	const struct nodes_watcher watcher = { .tell = verifier_report, .context = v };
	struct kmeta_finding why;

	if (v->wishes.checks & KMETA_CHECK_NODES && !v->wishes.start_alone &&
	    check_nodes(all->nodes, all->nodes_count, v->wishes.dialect, &watcher, &why) !=
	            KMETA_OK)
		verifier_fail(v, why.file, &why);
}

static void report_partitions(void *context, size_t n, const struct findings *findings,
                              bool has_lost_topics)
{
	struct verifier *v = context;

	(void)has_lost_topics;
	verifier_report(v, v->given.at[n]->info.address, findings);
}

static void verify_partitions(struct verifier *v)
{
	const struct partitions_check check = { v->given, v->wishes.dialect,
		                                v->wishes.findings_limit, report_partitions, v };
	struct replicas replicas = { 0 };
	struct kmeta_finding why;

	if (v->given.count && verifier_checks_partitions(v) &&
	    partitions_check(&check, &replicas, &why) != KMETA_OK)
		verifier_fail(v, v->given.at[0]->info.address, &why);
	replicas_release(&replicas);
}

/* The failure must name the caller's own copy of an address, and the caller owns the overviews. */
static void close_verified(struct verified_all *all)
{
	struct verifier *v = &all->v;

	for (size_t n = 0; v->given.at && all->numbers && n < v->given.count; n++) {
		struct disk *disk = v->given.at[n];

		if (v->failed && v->why->file == disk->info.address)
			v->why->file = all->addresses[all->numbers[n]];
		if (!v->options.infos || v->options.infos[all->numbers[n]] != &disk->info)
			disk_free(disk);
	}
	free(v->given.at);
	free(all->numbers);
	free(all->nodes);
}

enum kmeta_status kmeta_verify(const char *const *addresses, size_t count,
                               const struct kmeta_verify_options *options, kmeta_report *report,
                               void *context, struct kmeta_verify_totals *totals,
                               struct kmeta_finding *why)
{
	struct verified_all all = { .v = { .report = report,
		                           .report_context = context,
		                           .totals = totals,
		                           .why = why,
		                           .given.at = calloc(count + 1, sizeof(struct disk *)) },
		                    .addresses = addresses,
		                    .numbers = calloc(count + 1, sizeof(*all.numbers)),
		                    .nodes = calloc(count + 1, sizeof(*all.nodes)) };
	enum kmeta_status status = verifier_begin(&all.v, options);

	if (status == KMETA_OK && (!all.v.given.at || !all.numbers || !all.nodes)) {
		status = finding_memory(why);
	} else if (status == KMETA_OK) {
		open_verified(&all, count);
		for (size_t n = 0; n < all.v.given.count; n++)
			verify_one_disk(&all, n);
		compare_verified(&all);
		verify_partitions(&all.v);
	}
	close_verified(&all);
	return verifier_end(&all.v) == KMETA_OK ? status : KMETA_FAILED;
}
