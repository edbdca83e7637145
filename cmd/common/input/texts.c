/* SPDX-License-Identifier: Apache-2.0 */
/* texts.c: turns an operand that is a dump in text into files, and says in which ways it is less than they were. */
#include "texts.h"

#include <errno.h>

#include "core/base/entity_path.h"
#include "diagnose/node/unpack.h"

#define WITHOUT_CHECKSUMS "remove the checksums with jq 'del(.batch.crc)'"
#define CHANGED_TEXT "line %lld: the dump was edited, or converted to a charset other than UTF-8"
#define HIDDEN_IN_TEXT                                      \
	"line %lld: a secret is masked as \"" SECRET_HIDDEN \
	"\", so kmeta cannot create a %s from this dump; recreate the dump with --show-secrets"

void texts_refuse_hidden(const struct common *c, const char *what)
{
	for (const struct input *in = c->inputs; in < c->inputs + c->inputs_count; in++)
		if (in->text.hidden_state_line)
			common_usage(c, "%s: " HIDDEN_IN_TEXT, in->path,
			             (long long)in->text.hidden_state_line, what);
		else if (in->text.changed_line || in->text.gap_line)
			common_usage(c, "%s: cannot create a %s from a modified or incomplete dump",
			             in->path, what);
}

static enum kmeta_status check_text_to_write(const struct common *c, const struct text_facts *facts,
                                             struct kmeta_finding *why)
{
	const bool copies_bytes = !c->command->drops_unknown || common_has_flag(c, "keep-log");
	const int64_t hidden = copies_bytes ? facts->hidden_line : facts->hidden_state_line;

	if (hidden)
		return common_fault(why, KMETA_BAD_ARGUMENT, NULL, HIDDEN_IN_TEXT,
		                    (long long)hidden, "file");
	if (facts->gap_line && strstr(facts->last_file, ".checkpoint"))
		return common_fault(
			why, KMETA_BAD_ARGUMENT, NULL,
			"line %lld: snapshot records are missing. If you removed them on "
			"purpose, dump the snapshot with --batch and " WITHOUT_CHECKSUMS,
			(long long)facts->gap_line);
	if (facts->changed_line)
		return common_fault(why, KMETA_BAD_ARGUMENT, NULL,
		                    CHANGED_TEXT "; to use edited JSON, " WITHOUT_CHECKSUMS,
		                    (long long)facts->changed_line);
	if (facts->bare_line || !strcmp(facts->last_file, TEXT_NAMELESS))
		return common_fault(
			why, KMETA_BAD_ARGUMENT, NULL,
			"the dump does not include the snapshot's end offset. Dump the "
			".checkpoint file with kmeta dump --json --batch --show-secrets; if you "
			"edit the output, " WITHOUT_CHECKSUMS);
	return KMETA_OK;
}

static void say_what_text_lacks(struct common *c, const char *name, const struct text_facts *facts)
{
	struct kmeta_finding failure;

	if (facts->gap_line)
		common_note(c,
		            "%s: line %lld: records are missing here; the dump is only an excerpt",
		            name, (long long)facts->gap_line);
	if (facts->hidden_line && c->flags & KMETA_SHOW_SECRETS)
		common_note(c, "%s: line %lld: secrets are hidden in this dump and cannot be shown",
		            name, (long long)facts->hidden_line);
	if (facts->bare_line && c->command->lists_records)
		common_note(c,
		            "%s: the records have no offsets, epochs or timestamps; numbering them "
		            "from 0",
		            name);
	if (facts->changed_line)
		common_note(c, "%s: " CHANGED_TEXT, name, (long long)facts->changed_line);
	if (facts->failure_line) {
		common_fault(&failure, KMETA_TRUNCATED, name, TEXT_FAILURE,
		             (long long)facts->failure_line);
		common_report(c, &failure);
	}
}

/* A text in the wrong format has a fault in every line. */
enum { BAD_LINES_SHOWN = 10 };

static bool say_bad_line(void *context, const struct kmeta_finding *finding)
{
	struct common *c = context;

	if (c->bad_lines++ < BAD_LINES_SHOWN)
		common_say(c, finding);
	c->trouble |= !(c->accepts_unknown && unknown_is_code(finding->code));
	return true;
}

enum kmeta_status texts_convert(struct common *c, const char *name, const char *directory,
                                struct text_facts *facts, struct kmeta_finding *why)
{
	struct text_conversion conversion = {
		.path = name,
		.directory = directory,
		.most_files = UNPACK_LIMITS.files,
		.most_bytes = UNPACK_LIMITS.bytes,
		.adds_placeholders = !c->command->lists_records && !c->command->writes_records,
		.report = c->command->writes_records ? NULL : say_bad_line,
		.progress = common_progress,
		.context = c
	};
	const enum kmeta_status status = text_convert(&conversion, why);

	progress_hide(&c->progress);
	common_note_more(c, c->bad_lines > BAD_LINES_SHOWN ? c->bad_lines - BAD_LINES_SHOWN : 0);
	c->bad_lines = 0;
	*facts = conversion.facts;
	if (status != KMETA_OK ||
	    (c->command->writes_records && check_text_to_write(c, facts, why) != KMETA_OK))
		return KMETA_FAILED;
	if (!spool_mark(directory, SPOOL_TEXT, facts, sizeof(*facts)) ||
	    (facts->gap_line && !spool_mark(directory, SPOOL_EXCERPT, NULL, 0)))
		return spool_fault(why, NULL, errno, "cannot create a temporary file");
	c->out.prints_file_names = c->command->lists_records;
	if (facts->files == 1)
		kmeta_buffer_format(&c->out.texts, "%s/%s%c", directory, facts->last_file, '\0');
	say_what_text_lacks(c, name, facts);
	if (facts->gap_line && common_has_flag(c, "partial"))
		facts->cut_offset = 0;
	/* The bytes in place of a secret must not be printed as if they were one. */
	if (facts->hidden_line)
		c->flags &= ~(unsigned)KMETA_SHOW_SECRETS;
	return KMETA_OK;
}
