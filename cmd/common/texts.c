/* SPDX-License-Identifier: Apache-2.0 */
/* texts.c: turns an operand that is a dump in text into files, and says in which ways it is less than they were. */
#include "texts.h"

#include <errno.h>

#include "base/entity_path.h"
#include "base/finding.h"
#include "log/spool.h"
#include "node/unpack.h"

#define WITHOUT_CHECKSUMS "leave out the checksums with jq 'del(.batch.crc)'"
#define HIDDEN_IN_TEXT                            \
	"line %lld: a secret is \"" SECRET_HIDDEN \
	"\", so %s is made of this text: dump it with --show-secrets"

void texts_refuse_hidden(const struct common *c, const char *what)
{
	for (const struct input *in = c->inputs; in < c->inputs + c->inputs_count; in++)
		if (in->text.hidden_line)
			common_usage(c, "%s: " HIDDEN_IN_TEXT, in->path,
			             (long long)in->text.hidden_line, what);
}

static enum kmeta_status check_text_to_write(const struct text_facts *facts,
                                             struct kmeta_finding *why)
{
	if (facts->hidden_line)
		return common_fault(why, KMETA_BAD_ARGUMENT, NULL, HIDDEN_IN_TEXT,
		                    (long long)facts->hidden_line, "no file");
	if (facts->gap_line && strstr(facts->last_file, ".checkpoint"))
		return common_fault(
			why, KMETA_BAD_ARGUMENT, NULL,
			"line %lld: records of the snapshot are missing; if you have removed them on purpose, dump it with --batch, and " WITHOUT_CHECKSUMS,
			(long long)facts->gap_line);
	if (!strcmp(facts->last_file, TEXT_NAMELESS))
		return common_fault(
			why, KMETA_BAD_ARGUMENT, NULL,
			"this text does not tell the end offset of its snapshot: print the .checkpoint file with kmeta dump --json --batch --show-secrets, and if you edit that, " WITHOUT_CHECKSUMS);
	return KMETA_OK;
}

static void say_what_text_lacks(struct common *c, const char *name, const struct text_facts *facts)
{
	struct kmeta_finding failure;

	if (facts->gap_line)
		common_note(
			c,
			"%s: line %lld: records are missing from here on, so this is only an excerpt of a log",
			name, (long long)facts->gap_line);
	if (facts->hidden_line && (c->flags & KMETA_SHOW_SECRETS || c->command->compares_states))
		common_note(
			c,
			"%s: line %lld: the text hides its secrets, so they cannot be shown or compared",
			name, (long long)facts->hidden_line);
	if (facts->differs_line)
		common_note(
			c,
			"%s: line %lld: this batch does not have the checksum that the text tells; if you have edited JSON, " WITHOUT_CHECKSUMS,
			name, (long long)facts->differs_line);
	if (facts->failure_line) {
		common_fault(&failure, KMETA_TRUNCATED, name,
		             "line %lld: kafka-dump-log could not read all of the file",
		             (long long)facts->failure_line);
		common_report(c, &failure);
	}
}

static bool mark_text(const char *directory, const struct text_facts *facts)
{
	return spool_mark(directory, SPOOL_TEXT) &&
	       ((!facts->unchecked && !facts->cut_offset) ||
	        spool_mark(directory, SPOOL_UNCHECKED)) &&
	       (!facts->gap_line || spool_mark(directory, SPOOL_EXCERPT)) &&
	       (!facts->hidden_line || spool_mark(directory, SPOOL_HIDDEN));
}

enum kmeta_status texts_convert(struct common *c, const char *name, const char *directory,
                                struct text_facts *facts, struct kmeta_finding *why)
{
	struct text_conversion conversion = { .path = name,
		                              .directory = directory,
		                              .most_files = UNPACK_LIMITS.files,
		                              .most_bytes = UNPACK_LIMITS.bytes,
		                              .progress = common_progress,
		                              .context = c };
	const enum kmeta_status status = text_convert(&conversion, why);

	progress_hide(&c->progress);
	*facts = conversion.facts;
	if (status != KMETA_OK ||
	    (c->command->writes_records && check_text_to_write(facts, why) != KMETA_OK))
		return KMETA_FAILED;
	if (!mark_text(directory, facts))
		return finding_system(why, NULL, errno, "cannot make a temporary file");
	say_what_text_lacks(c, name, facts);
	/* The bytes in place of a secret must not be printed as if they were one. */
	if (facts->hidden_line)
		c->flags &= ~(unsigned)KMETA_SHOW_SECRETS;
	return KMETA_OK;
}
