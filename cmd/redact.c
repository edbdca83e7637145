/* SPDX-License-Identifier: Apache-2.0 */
/* redact.c: kmeta-redact writes a copy of a log without secrets, to show to others. */
#include "redact/redact.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

/* ---- options ---- */

static struct option_word redact_words(size_t number)
{
	return name_classes[number];
}

static const struct command_option redact_options[] = {
	{ .name = "out",
	  .argument = "PATH",
	  .help = "the directory or file to create",
	  .manual = "The directory to create or, if the input is a file, the file to create. The "
	            "path must not already exist. Required, except with `--dry-run`.",
	  TO_TEXT(struct redact, out),
	  .value = "new directory or file" },
	{ .name = "keep",
	  .argument = "CLASS,...",
	  .help = "do not replace these kinds of names",
	  .manual = "Do not replace these kinds of names: {words}.",
	  TO_SET(struct redact, kept),
	  .vocabulary = redact_words,
	  .value = "class of names" },
	{ .name = "hide-ids",
	  .help = "also replace topic, directory and incarnation IDs",
	  .manual = "Also replace the random IDs of topics, log directories, incarnations and "
	            "ACLs.",
	  TO_FLAG(struct redact, hide_ids) },
	{ .name = "key-file",
	  .argument = "FILE",
	  .help = "compute pseudonyms from the key in this file",
	  .manual = "Derive pseudonyms from the key in this file (at least 16 bytes), so that a "
	            "name gets the same pseudonym on every node. Keep the key secret. By "
	            "default, each run uses a random key.",
	  TO_TEXT(struct redact, key_file),
	  .value = "key file" },
	{ .name = "map",
	  .argument = "FILE",
	  .help = "write the pseudonym map to this new file; keep it secret",
	  .manual = "Write each name and its pseudonym to this new file, as JSON Lines. The file "
	            "has no passwords or keys, but is readable only by its owner; keep it secret.",
	  TO_TEXT(struct redact, map),
	  .value = "new file" },
	WRITING_OPTIONS(struct redact),
};

static const struct option_text redact_texts[] = {
	{ "show-secrets", "accepted and ignored: secrets are always replaced",
	  "Ignored: secrets are always replaced." },
	{ "quiet", "print only errors", "Print only errors, without the report." },
	{ NULL, NULL, NULL }
};

static const struct command_operand redact_operands[] = {
	{ .title = "segment, snapshot or directory" }, { .title = NULL }
};

static void redact_check(struct common *c)
{
	struct redact *r = (struct redact *)c;

	c->address = c->inputs->address;
	if (r->out ? !*r->out || !strcmp(r->out, "-") : !r->dry_run)
		common_usage(c, "--out is required: specify the directory or file to create");
	if (r->map && !*r->map)
		common_usage(c, "--map requires a file name");
	r->mode = place_parse_mode(c, r->mode_text);
}

/* ---- the key ---- */

static enum kmeta_status read_key(struct redact *r, struct kmeta_finding *why)
{
	enum { LEAST = 16, MOST = 64 << 10 };
	const int fd = open(r->key_file, O_RDONLY | O_CLOEXEC);
	ssize_t n = 1;

	if (fd >= 0)
		r->names.key = malloc(MOST);
	while (r->names.key && r->names.key_size < MOST && n > 0) {
		n = read(fd, r->names.key + r->names.key_size, MOST - r->names.key_size);
		r->names.key_size += n > 0 ? (size_t)n : 0;
	}
	if (fd < 0 || n < 0)
		common_fault(why, KMETA_CANNOT_READ, r->key_file, "%s", strerror(errno));
	close_if_open(fd);
	if (fd < 0 || n < 0)
		return KMETA_FAILED;
	if (!r->names.key)
		return finding_memory(why);
	if (r->names.key_size < LEAST)
		return common_fault(why, KMETA_BAD_ARGUMENT, r->key_file,
		                    "the key must be at least %d bytes", LEAST);
	return KMETA_OK;
}

static enum kmeta_status redact_take_key(struct redact *r, struct kmeta_finding *why)
{
	if (r->key_file)
		return read_key(r, why);
	r->names.key = malloc(KEY_SIZE);
	r->names.key_size = KEY_SIZE;
	if (!r->names.key || getentropy(r->names.key, KEY_SIZE) < 0)
		return common_fault(why, KMETA_OUT_OF_MEMORY, NULL, "cannot generate a random key");
	return KMETA_OK;
}

/* ---- the command ---- */

static enum kmeta_status redact_open(struct redact *r, struct kmeta_finding *why)
{
	struct input *in = r->common.inputs;
	struct stat st;

	if (input_refuse_point(in, "@POINT is not supported: the whole log is always copied",
	                       why) != KMETA_OK)
		return KMETA_FAILED;
	r->path = in->path;
	if (strcmp(r->path, "-") != 0 && stat(r->path, &st) < 0)
		return common_fault(why, KMETA_CANNOT_READ, NULL, "%s", strerror(errno));
	r->is_file = !strcmp(r->path, "-") || !S_ISDIR(st.st_mode);
	return KMETA_OK;
}

static enum kmeta_status make_copy(struct redact *r, struct place *map, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	if (!r->dry_run)
		status = place_open(&r->place, why);
	if (status == KMETA_OK)
		status = files_redact(r, why);
	if (status != KMETA_OK || r->dry_run)
		return status;
	if (!r->no_verify)
		status = diagnose_copy(r, why);
	if (status == KMETA_OK && r->map)
		status = redact_write_map(r, map, why);
	if (status == KMETA_OK)
		status = place_finish(&r->place, r->is_file ? port_basename(r->place.target) : NULL,
		                      why);
	return status;
}

static enum kmeta_status redact_run(struct common *c, struct kmeta_finding *why)
{
	struct redact *r = (struct redact *)c;
	struct place map = { .path = r->map, .mode = 0600 };
	enum kmeta_status status;

	r->place = (struct place){ .path = r->out, .mode = r->mode };
	status = place_check(&r->place, why);
	if (status == KMETA_OK && r->map)
		status = place_check(&map, why);
	if (status == KMETA_OK)
		status = redact_open(r, why);
	if (status == KMETA_OK && !r->is_file)
		status = place_check_outside(&r->place, r->path, why);
	if (status == KMETA_OK)
		status = redact_take_key(r, why);
	if (status == KMETA_OK)
		status = make_copy(r, &map, why);
	if (status == KMETA_OK) {
		diagnose_compare(r);
		redact_report(r);
	}
	place_close(&map);
	place_close(&r->place);
	return status;
}

static const struct command redact_command = {
	.name = "kmeta-redact",
	.synopsis = "[options] --out=PATH INPUT",
	.about = "Copies a log for sharing, with names, addresses and credentials replaced. "
		 "Offsets, epochs, timestamps, batches and record sizes stay the same.",
	.examples = "  kmeta redact --out=copy DIR                     # replace all names\n"
		    "  kmeta redact --map=names.json --out=mapped DIR  # record the pseudonyms\n"
		    "  kmeta redact --out=C.checkpoint A.checkpoint    # one snapshot\n",
	.common_options = " out keep hide-ids key-file map ",
	.notes = "The exit status is 0 on success, 1 if unrecognized bytes or an auxiliary file "
		 "had to be omitted, and 2 if nothing was written.",
	.own_group = "What to replace",
	COMMAND_OPTIONS(redact_options),
	.texts = redact_texts,
	.operands = redact_operands,
	.takes = TAKES_ONE_LOG,
	.writes_records = true,
	.least = 1,
	.most = 1,
	.missing = "specify one directory, segment or snapshot",
	.check = redact_check,
	.needs = common_needs_all,
	.run = redact_run,
};

int main(int argc, char **argv)
{
	struct redact r = { .common.command = &redact_command };
	const int status = common_main(&r.common, argc, argv);

	names_release(&r.names);
	kmeta_fields_release(&r.fields);
	kmeta_buffer_release(&r.records);
	kmeta_buffer_release(&r.buffer);
	return status;
}
