/* SPDX-License-Identifier: Apache-2.0 */
/* risks.c: names the disks that were not given, and the partitions that the new state lacks. */
#include "snapshot.h"

/* ---- partitions on the given disks ---- */

struct strays {
	const struct snapshot *snapshot;
	struct kmeta_buffer unknown, unread;
};

static bool note_stray(void *context, const struct kmeta_partition_directory *directory)
{
	struct strays *strays = context;
	struct kmeta_buffer *names = &strays->unknown;

	switch (directory->is) {
	case KMETA_STRAY_NO_TOPIC:
	case KMETA_STRAY_OTHER_ID:
	case KMETA_STRAY_NO_PARTITION:
	case KMETA_STRAY_NO_REPLICA:
		break;
	case KMETA_STRAY_UNKNOWN:
		names = &strays->unread;
		break;
	case KMETA_STRAY_NONE:
		if (snapshot_wants_kind(strays->snapshot, KMETA_PARTITION))
			return true;
		break;
	default:
		return true;
	}
	buffer_format(names, "%s%s", names->size ? ", " : "", directory->name);
	return true;
}

/* Prints a line if there are names, and releases them. */
static void say_of_disk(struct kmeta_buffer *out, const char *what, const struct disk *disk,
                        const char *text, struct kmeta_buffer *names)
{
	if (names->size) {
		buffer_format(out, "%s: ", what);
		names_put_word(out, disk->path);
		buffer_format(out, " has partitions %s: ", text);
		buffer_add(out, names->at, names->size);
		buffer_char(out, '\n');
	}
	out->failed |= names->failed;
	kmeta_buffer_release(names);
}

/* True if the disk has strays. */
static bool explain_strays_of(struct snapshot *s, const struct disk *disk)
{
	struct strays strays = { .snapshot = s };
	struct kmeta_finding why;
	bool has_strays;

	if (kmeta_partition_directories(s->state, disk->home, disk->node.id, "", note_stray,
	                                &strays, &why) != KMETA_OK)
		buffer_text(&strays.unread, why.message);
	has_strays = strays.unknown.size > 0;
	say_of_disk(&s->text, "strays", disk, "that the new state does not know there",
	            &strays.unknown);
	say_of_disk(&s->text, "not checked", disk, "that cannot be read", &strays.unread);
	return has_strays;
}

static void explain_strays(struct snapshot *s)
{
	bool has_strays = false;

	for (const struct disk *disk = s->disks; disk < s->disks + s->disks_count; disk++)
		has_strays |= disk->home && explain_strays_of(s, disk);
	if (!has_strays)
		return;
	buffer_text(
		&s->text,
		s->moment.level > kmeta_metadata_version_find("3.6")
			? "beware: when it starts, a broker of 3.7 or later renames these directories to NAME-stray and no longer serves their records\n"
			: "beware: when it starts, a broker of 3.6 or older deletes these directories, so copy them first; a later one renames them to NAME-stray\n");
}

/* ---- other disks ---- */

static void add_if_missing(const struct snapshot *s, struct node_set *missing, int32_t id)
{
	const struct disk *disk = source_disk_of(s, id);

	if (!disk || !disk->has_log)
		node_set_add(missing, id);
}

static void say_missing_nodes(struct snapshot *s, const struct node_set *controllers,
                              const struct node_set *brokers)
{
	const struct kmeta_moment end = kmeta_image_moment(s->latest ? s->latest : s->state);
	struct kmeta_buffer *out = &s->text;

	buffer_text(out, "not given: the logs of ");
	if (node_set_count(controllers))
		node_set_put(out, "controller", controllers);
	if (node_set_count(controllers) && node_set_count(brokers))
		buffer_text(out, " and of ");
	if (node_set_count(brokers))
		node_set_put(out, "broker", brokers);
	buffer_format(
		out,
		", which may be ahead. On each host that is left, run this with its log directory:\n"
		"     kmeta-info \"$DIR\"\n"
		"  If the log there ends after epoch %d, or in it after offset %lld, copy the directory and name it too.\n",
		end.epoch, (long long)end.end_offset - 1);
}

static void explain_missing(struct snapshot *s)
{
	struct node_set controllers = { 0 }, brokers = { 0 };

	for (size_t i = 0; i < s->voters_of_state.count; i++)
		add_if_missing(s, &controllers, s->voters_of_state.at[i].id);
	for (size_t i = 0; i < s->controllers.count; i++)
		add_if_missing(s, &controllers, s->controllers.at[i].id);
	for (size_t i = 0; i < node_set_count(&s->brokers); i++)
		add_if_missing(s, &brokers, node_set_ids(&s->brokers)[i]);
	node_set_sort(&controllers);
	if (node_set_count(&controllers) || node_set_count(&brokers))
		say_missing_nodes(s, &controllers, &brokers);
	/* All brokers stop, so any of them may be the last one in an ISR. */
	if (node_set_count(&brokers) && !s->kept_text &&
	    kmeta_image_count(s->state, KMETA_PARTITION) && snapshot_wants_kind(s, KMETA_PARTITION))
		buffer_text(
			&s->text,
			"beware: if a broker has lost its disk, name the others with --keep-brokers; else its partitions may stay without a leader, or follow its empty copy\n");
	s->text.failed |= controllers.ids.failed || brokers.ids.failed;
	node_set_release(&controllers);
	node_set_release(&brokers);
}

void snapshot_explain_risks(struct snapshot *s)
{
	if (s->out_kind != OUT_DIRECTORY || s->is_other_cluster)
		return;
	explain_strays(s);
	explain_missing(s);
}
