/* SPDX-License-Identifier: Apache-2.0 */
/*
 * steps.c: says how to bring a cluster back with the result. tests/servers/steps.py follows these
 * sentences on real servers.
 *
 * Every node gives up its old metadata log. So none can be ahead of the new leader or remember other
 * voters, and the same steps serve a lost majority, an earlier point and a rewritten state.
 */
#include "base/quote.h"
#include "snapshot.h"

#define COMMAND "     "

struct steps {
	const struct snapshot *s;
	struct kmeta_buffer *out;
	int number;
	struct node_set others; /* old voters that are none now */
};

/* ---- words ---- */

static void begin_step(struct steps *t, const char *text)
{
	buffer_format(t->out, "  %d. %s", ++t->number, text);
}

static void begin_step_for(struct steps *t, const char *before, const struct node_set *nodes,
                           const char *after)
{
	begin_step(t, before);
	node_set_put(t->out, "node", nodes);
	buffer_text(t->out, after);
}

static void put_out_path(const struct steps *t)
{
	if (t->s->out && t->s->out_kind != OUT_STREAM)
		names_put_absolute(t->out, t->s->out);
	else
		buffer_text(t->out, "\"$NEW\"");
}

/*
 * Appends a command for a disk, or for "$DIR" without one. In the pattern, <D> is that directory,
 * <M> the name of the metadata directory, <A> the place for the old log, and <N> the result.
 */
static void put_step_command(const struct steps *t, const struct disk *disk, const char *pattern)
{
	buffer_text(t->out, COMMAND);
	for (const char *slot; (slot = strchr(pattern, '<')); pattern = slot + strlen("<D>")) {
		buffer_add(t->out, pattern, (size_t)(slot - pattern));
		if (slot[1] == 'M')
			buffer_text(t->out, METADATA_DIRECTORY);
		else if (slot[1] == 'N')
			put_out_path(t);
		else if (disk)
			names_put_word(t->out, disk->home);
		else
			buffer_text(t->out, slot[1] == 'A' ? "\"${DIR%/}\"" : "\"$DIR\"");
		/* It is outside, since a broker does not start with an unknown folder in its directory. */
		if (slot[1] == 'A')
			buffer_format(t->out, ".before-%d", t->s->epoch_written);
	}
	buffer_format(t->out, "%s\n", pattern);
}

/* A host from a log may be anything. */
static void put_voter_address(struct kmeta_buffer *out, const struct kmeta_voter *voter)
{
	if (!voters_has_address(voter)) {
		buffer_text(out, "HOST:PORT");
		return;
	}
	buffer_text(out, strchr(voter->host, ':') ? "[" : "");
	quote_terminal(out, bytes_of(voter->host));
	buffer_format(out, "%s:%u", strchr(voter->host, ':') ? "]" : "", voter->port);
}

static void put_listed_voter(const struct steps *t, const char *before,
                             const struct kmeta_voter *voter)
{
	buffer_text(t->out, before);
	if (!t->s->is_dynamic)
		buffer_format(t->out, "%d@", voter->id);
	put_voter_address(t->out, voter);
}

static void put_quorum_setting(const struct steps *t, bool with_others)
{
	const struct snapshot *s = t->s;

	buffer_format(t->out, COMMAND "controller.quorum.%s=",
	              s->is_dynamic ? "bootstrap.servers" : "voters");
	for (size_t i = 0; i < s->voters->count; i++)
		put_listed_voter(t, i ? "," : "", &s->voters->at[i]);
	for (size_t i = 0; with_others && i < s->old_voters->count; i++)
		if (node_set_has(&t->others, s->old_voters->at[i].id))
			put_listed_voter(t, ",", &s->old_voters->at[i]);
	buffer_char(t->out, '\n');
}

static const struct disk *disk_in_use(const struct snapshot *s, int32_t id)
{
	return s->is_other_cluster ? NULL : source_disk_of(s, id);
}

/* ---- up to the first leader ---- */

static void step_set_aside(struct steps *t)
{
	static const char move[] = "mv -T --backup=numbered <D>/<M> <A>";
	const struct snapshot *s = t->s;
	bool has_one = false;

	begin_step(t, "Stop every node, the brokers too.\n");
	for (const struct disk *disk = s->disks; disk < s->disks + s->disks_count; disk++) {
		if (!disk->has_log || disk != disk_in_use(s, disk->node.id))
			continue;
		if (!has_one)
			begin_step(
				t,
				"Move the old metadata logs aside; partitions stay where they are:\n");
		has_one = true;
		put_step_command(t, disk, move);
	}
	begin_step(t, has_one ? "On every other node" : "On every node");
	buffer_text(
		t->out,
		" that has a metadata log, move it aside. A lost controller that comes back needs this before it starts, or it may elect a second leader:\n");
	put_step_command(t, NULL, move);
	if (!s->level)
		return;
	begin_step(
		t,
		"On every node, install the older release, and rename the file with the newer level:\n");
	put_step_command(
		t, NULL,
		"test ! -e <D>/bootstrap.checkpoint || mv --backup=numbered <D>/bootstrap.checkpoint <D>/bootstrap.before");
}

/* mkdir fails if the old log is still there, which Kafka would delete. */
static void put_exchange(const struct steps *t, const struct disk *disk)
{
	put_step_command(t, disk, "(cd <D> && mkdir <M> && cp <N>/<M>/* <M> &&");
	put_step_command(t, disk, "  chown -R --reference=meta.properties <M>)");
}

static void step_own_log(struct steps *t)
{
	const struct kmeta_node *node = &t->s->node;
	const struct disk *disk = disk_in_use(t->s, node->id);

	begin_step(t, "");
	if (!disk) {
		buffer_format(
			t->out,
			"On node %d, fill an empty DIR, and give it to Kafka's user, OWNER%s:\n",
			node->id,
			t->s->is_other_cluster
				? ""
				: ". If the node still has its directory, name that too and write the state again instead");
		put_step_command(t, NULL,
		                 "cp -RT --backup=numbered <N> <D> && chown -R \"$OWNER\" <D>");
		return;
	}
	buffer_format(t->out,
	              "On node %d, put the new log in place, with the owner of the old one:\n",
	              node->id);
	put_exchange(t, disk);
	if (node->has_directory_id &&
	    memcmp(node->directory_id, disk->node.directory_id, sizeof(node->directory_id)) != 0) {
		put_step_command(t, disk, "cp --backup=numbered <N>/meta.properties <D> &&");
		put_step_command(t, disk, "  chown --reference=<D>/<M> <D>/meta.properties");
	}
}

static void step_other_logs(struct steps *t)
{
	for (size_t i = 0; i < t->s->voters->count; i++) {
		const int32_t id = t->s->voters->at[i].id;
		const struct disk *disk = disk_in_use(t->s, id);

		if (id == t->s->node.id)
			continue;
		begin_step(t, "");
		buffer_format(t->out, "On node %d, put the new log in place too", id);
		if (!disk)
			buffer_format(t->out,
			              ". If it has no directory, --node-id=%d writes a whole one",
			              id);
		buffer_text(t->out, ":\n");
		put_exchange(t, disk);
	}
}

/* Other nodes find the leader among the old static voters, so they need no change. */
static bool keeps_static_setting(const struct snapshot *s)
{
	return !s->was_dynamic && !s->is_other_cluster &&
	       (!s->old_voters->count || voters_find(s->old_voters, s->node.id));
}

static void step_configure(struct steps *t)
{
	if (t->s->is_dynamic) {
		begin_step(
			t,
			"Make sure that every node has this setting, and no controller.quorum.voters:\n");
		put_quorum_setting(t, true);
		return;
	}
	begin_step_for(t, "Give ", &t->s->voter_ids, " this setting:\n");
	put_quorum_setting(t, false);
	if (keeps_static_setting(t->s))
		return;
	begin_step(t, "Give every other node this setting:\n");
	put_quorum_setting(t, true);
}

static void step_start(struct steps *t)
{
	begin_step_for(t, "Start ", &t->s->voter_ids,
	               ", then the brokers, but no other controller.");
	/* Until they time out, Kafka puts new partitions on brokers that do not run. */
	if (t->s->totals.entities[KMETA_BROKER])
		buffer_text(
			t->out,
			" Wait 10 seconds (broker.session.timeout.ms) before you create topics.");
	buffer_char(t->out, '\n');
}

/* ---- back to all voters ---- */

static void put_format_command(const struct steps *t)
{
	buffer_text(
		t->out, COMMAND
		"kafka-storage.sh format --ignore-formatted --config \"$CONFIG\" --cluster-id=");
	names_put_word(t->out, t->s->node.cluster_id);
	buffer_text(t->out, t->s->is_dynamic ? " --no-initial-controllers\n" : "\n");
}

static void steps_add_dynamic(struct steps *t)
{
	struct kmeta_buffer address = { 0 };

	begin_step_for(t, "To get the other voters back, run this as Kafka's user on ", &t->others,
	               ", and start them:\n");
	put_format_command(t);
	begin_step_for(t, "Run this on ", &t->others,
	               ", one after the other, when each has started:\n");
	put_voter_address(&address, &t->s->voters->at[0]);
	buffer_text(
		t->out, COMMAND
		"kafka-metadata-quorum.sh --command-config \"$CONFIG\" --bootstrap-controller ");
	kmeta_shell_word(t->out, kmeta_buffer_bytes(&address));
	buffer_text(t->out, " add-controller\n");
	t->out->failed |= address.failed;
	kmeta_buffer_release(&address);
}

/* Each gets a copy of the log, since empty voters could elect one of their own. */
static void steps_add_static(struct steps *t)
{
	const struct snapshot *s = t->s;

	begin_step_for(t, "To get the other voters back, stop ", &s->voter_ids, ", and there ");
	buffer_format(
		t->out,
		"set controller.quorum.voters %s, and rename the file that lists the voters:\n",
		keeps_static_setting(s) ? "as it was before" : "as on the other nodes");
	for (size_t i = 0; i < s->voters->count; i++)
		put_step_command(t, disk_in_use(s, s->voters->at[i].id),
		                 "(cd <D>/<M> && mv quorum-state quorum-state.before)");
	begin_step(t, "Bring a copy of the last leader's " METADATA_DIRECTORY
	              ", COPY, to each other voter, and run this there as Kafka's user:\n");
	put_format_command(t);
	put_step_command(t, NULL, "cp -RT \"$COPY\" <D>/<M>");
	begin_step(t, "Start all voters.\n");
}

/* ---- all steps ---- */

static void steps_for_directory(struct steps *t)
{
	const struct snapshot *s = t->s;

	for (size_t i = 0; i < s->old_voters->count && !s->is_other_cluster; i++)
		if (!node_set_has(&s->voter_ids, s->old_voters->at[i].id))
			node_set_add(&t->others, s->old_voters->at[i].id);
	node_set_sort(&t->others);
	buffer_text(
		t->out,
		"next: do each step on the node's own host. DIR is its metadata.log.dir, or else the first of its log.dirs;\n"
		"  CONFIG is its configuration file. Where you named a copy of a disk, use the node's DIR instead.\n");
	if (!s->is_other_cluster)
		step_set_aside(t);
	step_own_log(t);
	step_other_logs(t);
	step_configure(t);
	step_start(t);
	/* Before release 3.7, controllers do not register: there may be others. */
	if (s->is_dynamic && s->voters->count && node_set_count(&t->others))
		steps_add_dynamic(t);
	else if (!s->is_dynamic && !s->is_other_cluster &&
	         (node_set_count(&t->others) || !s->old_voters->count))
		steps_add_static(t);
}

/* cp keeps owner and mode of the file that it overwrites. Kafka must be able to read the old one too. */
static void steps_for_bootstrap(struct steps *t)
{
	buffer_text(t->out, "next: start no node of the new cluster yet.\n");
	begin_step(t,
	           "Put the new records in place of those from kafka-storage.sh format:\n" COMMAND
	           "FILE=");
	names_put_absolute(t->out, t->s->bootstrap_file);
	buffer_char(t->out, '\n');
	put_step_command(
		t, NULL,
		"cp -p --backup=numbered \"$FILE\" \"${FILE%/*}\"/bootstrap.before && cp <N> \"$FILE\"");
	begin_step(
		t,
		"Replace the same file on every other controller, since any of them may lead first.\n");
	begin_step(t, "Start every node. ACLs take effect only with authorizer.class.name.\n");
}

void snapshot_put_steps(const struct snapshot *s, struct kmeta_buffer *out)
{
	struct steps t = { .s = s, .out = out };

	if (s->bootstrap)
		steps_for_bootstrap(&t);
	else if (s->out_kind == OUT_DIRECTORY)
		steps_for_directory(&t);
	else if (s->out_kind == OUT_FILE)
		buffer_format(out,
		              "next: put it alone into an empty " METADATA_DIRECTORY
		              ", as %s, in a log directory with meta.properties\n",
		              s->name);
	else
		buffer_format(out, "next: keep its name, %s: Kafka needs it\n", s->name);
	out->failed |= t.others.ids.failed;
	node_set_release(&t.others);
}
