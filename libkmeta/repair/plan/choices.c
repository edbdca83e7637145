/* SPDX-License-Identifier: Apache-2.0 */
/* choices.c: writes the command for each log, if only a person can say which one is right. */
#include "repair/plan/advice.h"

/* With all voters no setting changes, no empty voter is left, and any order of starting is safe. */
void plan_put_voters_option(struct kmeta_buffer *out, const struct kmeta_info_voters *voters,
                            int32_t survivor)
{
	const size_t count = voters ? voters->count : 0;

	if (!count && survivor >= 0)
		buffer_format(out, " --voters=%d", survivor);
	for (size_t v = 0; v < count; v++)
		buffer_format(out, "%s%d", v ? "," : " --voters=", voters->at[v].id);
}

/* A disk that was formatted again may still have partitions, and its new log must go. */
static void put_choice_command(struct kmeta_buffer *out, const struct histories *h,
                               struct disk_list disks, size_t number, bool recovers)
{
	bool names_log = false;

	for (size_t n = 0; recovers && n < disks.count; n++)
		names_log |= history_may_join(h, disks, number, n);
	if (names_log) {
		buffer_text(out, " --log-of=");
		plan_put_address(out, disks.at[h->at[number].newest]);
	}
	for (size_t n = 0; n < disks.count; n++)
		if (h->of[n] == number || (recovers && history_may_join(h, disks, number, n)))
			plan_put_operand(out, disks.at[n]);
}

void plan_choose_history(struct plan *p, const struct histories *h, struct disk_list disks,
                         struct history_choice choice)
{
	const bool has_any = history_has_content(h, disks, 0);

	for (size_t number = 0; number < h->count && h->at[number].logs; number++) {
		const struct kmeta_info *newest = &disks.at[h->at[number].newest]->info;
		struct kmeta_buffer *command;

		if (has_any && !history_has_content(h, disks, number))
			continue;
		plan_add(p, DO_CHOOSE_LOG, -1, "%s keep log %zu, which has ",
		         number ? "alternatively, to" : "to", number + 1);
		names_put_count(&plan_last(p)->text, (int64_t)newest->topics, "topic", "topics");
		p->recovers |= choice.recovers;
		command = plan_command(p);
		buffer_text(command, choice.words);
		if (choice.recovers && !strstr(choice.words, "--voters"))
			plan_put_voters_option(command, info_named_voters(newest), newest->node_id);
		put_choice_command(command, h, disks, number, choice.recovers);
	}
}

enum kmeta_status plan_refuse_histories(struct plan *p, struct kmeta_buffer *text,
                                        const struct histories *h, struct disk_list disks,
                                        struct history_choice choice, struct kmeta_finding *why)
{
	size_t stranger = 0;

	while (!h->of[stranger])
		stranger++;
	if (h->at[1].logs) {
		histories_put(text, h, disks, choice.flags);
		plan_choose_history(p, h, disks, choice);
	}
	return history_refuse(h, disks, stranger, why);
}
