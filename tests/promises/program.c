/* SPDX-License-Identifier: Apache-2.0 */
/* program.c: asks a log what a program of the first release would, and prints the answers. */
#include <kmeta.h>
#include <stdio.h>

static bool count_finding(void *context, const struct kmeta_finding *finding)
{
	*(int *)context += kmeta_code_severity(finding->code) == KMETA_ERROR;
	return true;
}

static bool count_change(void *context, const struct kmeta_event *event)
{
	*(int *)context += kmeta_change_kind(&event->change) == KMETA_CHANGED;
	return true;
}

/* Its options have no size, as in programs from before options had one. */
static bool verify(const char *path, struct kmeta_finding *why)
{
	const struct kmeta_verify_options options = { .jobs = 1 };
	struct kmeta_verify_totals totals;
	int errors = 0;

	return kmeta_verify(&path, 1, &options, count_finding, &errors, &totals, why) == KMETA_OK &&
	       printf("%lld records, %d errors\n", (long long)totals.records, errors) > 0;
}

static bool find_problems(const char *path, struct kmeta_finding *why)
{
	const struct kmeta_point end = { .kind = KMETA_POINT_END };
	const struct kmeta_load_options load = { .size = sizeof(load), .since = true };
	const struct kmeta_problem_options options = { .size = sizeof(options) };
	struct kmeta_problem_counts counts;
	struct kmeta_image *image = NULL;
	const bool found = kmeta_image_load(&image, path, end, &load, why) == KMETA_OK &&
	                   kmeta_problems(image, &options, &counts, why) == KMETA_OK;

	if (found)
		printf("leader %d, %zu partitions without one\n", kmeta_image_quorum(image).leader,
		       counts.of[KMETA_PROBLEM_NO_LEADER]);
	kmeta_image_free(image);
	return found;
}

static bool follow_topic(const char *path, struct kmeta_finding *why)
{
	static const char *const targets[] = { "orders" };
	int changes = 0;
	const struct kmeta_history_options options = { .size = sizeof(options),
		                                       .targets = targets,
		                                       .targets_count = 1,
		                                       .seen = count_change,
		                                       .context = &changes };
	struct kmeta_history_span span;

	return kmeta_history(path, &options, &span, why) == KMETA_OK &&
	       printf("%d changes\n", changes) > 0;
}

static bool describe(const char *path, struct kmeta_finding *why)
{
	struct kmeta_info *info = NULL;
	struct kmeta_stats *stats = NULL;
	const bool described = kmeta_info_read(&info, path, NULL, why) == KMETA_OK &&
	                       kmeta_stat(&stats, path, NULL, why) == KMETA_OK;

	if (described)
		printf("node %d, %zu topics, release %s\n", info->node_id, info->topics,
		       kmeta_release_name(stats->lowest_release));
	kmeta_stats_free(stats);
	kmeta_info_free(info);
	return described;
}

int main(int argc, char **argv)
{
	struct kmeta_finding why = { .message = "usage: program DIRECTORY" };

	if (argc == 2 && verify(argv[1], &why) && find_problems(argv[1], &why) &&
	    follow_topic(argv[1], &why) && describe(argv[1], &why))
		return 0;
	puts(why.message);
	return 2;
}
