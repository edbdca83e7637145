/* SPDX-License-Identifier: Apache-2.0 */
/* directory.c: a log directory that failed. */
#include "cluster/episodes/kinds.h"

struct lost_directory {
	struct draft draft;
	int32_t broker;
};

static void put_directory(struct kmeta_buffer *out, const struct draft *d)
{
	buffer_format(out, "broker %d lost a log directory",
	              ((const struct lost_directory *)d)->broker);
}

static const struct draft_kind directory_kind = { "directory", sizeof(struct lost_directory),
	                                          put_directory, NULL, NULL };

struct draft *directory_draft(struct episodes *s, struct ledger_broker *broker)
{
	struct draft *d = draft_new(s, &directory_kind, &s->incidents);

	if (d) {
		((struct lost_directory *)d)->broker = s->event->broker;
		ledger_set_last_episode(broker, &d->account);
	}
	return d;
}
