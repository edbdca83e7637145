/* SPDX-License-Identifier: Apache-2.0 */
/* plan.c: collects steps and their changes of files. */
#include "repair/plan/plan.h"

#include <stdarg.h>
#include <stdlib.h>

#include "core/base/path.h"
#include "core/base/quote.h"
#include "core/print/json_writer.h"

/* ---- steps ---- */

void plan_choose_aside(struct plan *p, struct disk_list disks, int32_t least)
{
	p->aside = least > 0 ? least : 1;
	for (size_t n = 0; n < disks.count; n++)
		if (disks.at[n]->last_aside >= p->aside && disks.at[n]->last_aside < INT32_MAX)
			p->aside = disks.at[n]->last_aside + 1;
}

struct plan_step *plan_last(struct plan *p)
{
	return p->failed || !p->count ? &p->spare : &p->steps[p->count - 1];
}

struct plan_step *plan_add(struct plan *p, enum plan_kind kind, int32_t node, const char *format,
                           ...)
{
	const bool has_room =
		ARRAY_APPEND(p->steps, p->count, p->capacity, (struct plan_step){ .kind = kind });
	va_list arguments;

	p->failed |= !has_room;
	va_start(arguments, format);
	buffer_vformat(&plan_last(p)->text, format, arguments);
	va_end(arguments);
	if (node >= 0)
		node_set_add(&plan_last(p)->nodes, node);
	return plan_last(p);
}

void plan_await_leader(struct plan *p, int32_t node)
{
	plan_last(p)->needs_leader = true;
	buffer_format(&plan_last(p)->before, "keep node %d stopped. Once the quorum has a leader",
	              node);
}

void plan_make_condition(struct plan *p)
{
	p->conditions = p->count;
	if (p->reminder.size)
		return;
	buffer_text(&p->reminder, "warning: ");
	buffer_append(&p->reminder, &plan_last(p)->text);
	buffer_text(&p->reminder, " (first step)\n");
}

struct kmeta_buffer *plan_command(struct plan *p)
{
	struct kmeta_buffer *command = &plan_last(p)->command;

	if (command->size)
		buffer_char(command, '\n');
	return command;
}

struct kmeta_buffer *plan_detail(struct plan *p, const char *key)
{
	return member_key(&plan_last(p)->details, key);
}

/* ---- paths ---- */

void plan_put_path(struct kmeta_buffer *out, const char *path)
{
	const char *address = path_for_people(path);

	/* A command would take it for an option. */
	buffer_text(out, *address == '-' && address == path ? "./" : "");
	quote_shell(out, bytes_of(address));
}

void plan_put_address(struct kmeta_buffer *out, const struct disk *disk)
{
	plan_put_path(out, disk->info.address);
}

void plan_put_operand(struct kmeta_buffer *out, const struct disk *disk)
{
	buffer_char(out, ' ');
	plan_put_address(out, disk);
}

void plan_put_archive_comment(struct kmeta_buffer *out, const struct disk *disk)
{
	buffer_text(out, "# DIR is the log directory that was archived as ");
	plan_put_address(out, disk);
}

void plan_put_source(struct kmeta_buffer *out, const struct plan *p)
{
	if (p->source)
		names_put_absolute(out, p->source);
	else
		buffer_text(out, "\"$NEW\"");
}

void plan_put_place(struct kmeta_buffer *out, struct plan_place place)
{
	if (place.disk && !place.disk->is_packed)
		quote_shell(out, bytes_of(place.disk->home));
	else
		buffer_text(out, "\"$DIR\"");
}

/* ---- changes ---- */

/* Returns the number of the place. False: out of memory. */
static bool find_place(struct plan *p, struct plan_place place, size_t *number)
{
	for (*number = p->places_count; (*number)-- > 0;)
		if (p->places[*number].disk == place.disk &&
		    p->places[*number].node == place.node) {
			if (place.path)
				p->places[*number].path = place.path;
			return true;
		}
	*number = p->places_count;
	return ARRAY_APPEND(p->places, p->places_count, p->places_capacity, place);
}

void plan_change(struct plan *p, struct plan_place place, enum plan_verb verb, const char *name,
                 const char *other)
{
	struct plan_change *at =
		array_room(p->changes, &p->changes_capacity, p->changes_count + 1, sizeof(*at));
	struct plan_step *step = plan_last(p);

	p->changes = at ? at : p->changes;
	p->failed |= !at;
	if (p->failed)
		return;
	at += p->changes_count;
	*at = (struct plan_change){ .verb = verb,
		                    .step = p->count - 1,
		                    .is_optional = verb == PLAN_ASIDE && place.disk &&
		                                   !strcmp(name, METADATA_DIRECTORY) &&
		                                   !place.disk->metadata,
		                    .name = strdup(name),
		                    .other = strdup(other ? other : "") };
	p->failed = !at->name || !at->other || !find_place(p, place, &at->place);
	if (p->failed) {
		free(at->name);
		free(at->other);
		return;
	}
	p->changes_count++;
	step->changes++;
	if (place.node >= 0 && !node_set_has(&step->nodes, place.node)) {
		node_set_add(&step->nodes, place.node);
		node_set_sort(&step->nodes);
	}
}

/* ---- the plan ---- */

bool plan_changes_disk(const struct plan *p, const struct disk *disk)
{
	for (size_t n = 0; n < p->places_count; n++)
		if (p->places[n].disk == disk)
			return true;
	return false;
}

bool plan_makes_wait(const struct plan *p, const struct disk *disk)
{
	for (size_t n = 0; n < p->changes_count; n++)
		if (p->places[p->changes[n].place].disk == disk &&
		    p->steps[p->changes[n].step].needs_leader)
			return true;
	return false;
}

bool plan_has_failed(const struct plan *p)
{
	for (const struct plan_step *s = p->steps; s && s < p->steps + p->count; s++)
		if (s->nodes.ids.failed || s->before.failed || s->text.failed ||
		    s->command.failed || s->setting.failed || s->variables.failed ||
		    s->details.failed || s->cases.failed)
			return true;
	return p->failed || p->risks.failed || p->reminder.failed;
}

static void release_step(struct plan_step *step)
{
	node_set_release(&step->nodes);
	kmeta_buffer_release(&step->before);
	kmeta_buffer_release(&step->text);
	kmeta_buffer_release(&step->cases);
	kmeta_buffer_release(&step->variables);
	kmeta_buffer_release(&step->command);
	kmeta_buffer_release(&step->setting);
	kmeta_buffer_release(&step->details);
}

static bool are_texts_equal(const struct kmeta_buffer *a, const struct kmeta_buffer *b)
{
	return !kmeta_bytes_compare(kmeta_buffer_bytes(a), kmeta_buffer_bytes(b));
}

void plan_join_last(struct plan *p)
{
	struct plan_step *last = plan_last(p),
			 *before = p->count > 1 && !p->failed ? last - 1 : NULL;

	if (!before || !are_texts_equal(&before->text, &last->text) ||
	    !are_texts_equal(&before->before, &last->before))
		return;
	p->count--;
	for (size_t n = 0; n < last->changes; n++)
		p->changes[p->changes_count - 1 - n].step--;
	before->changes += last->changes;
	buffer_add(&before->nodes.ids, last->nodes.ids.at, last->nodes.ids.size);
	node_set_sort(&before->nodes);
	if (!are_texts_equal(&before->command, &last->command))
		buffer_add(plan_command(p), last->command.at, last->command.size);
	release_step(last);
}

void plan_drop_last(struct plan *p)
{
	p->failed = plan_has_failed(p);
	if (!p->failed)
		release_step(&p->steps[--p->count]);
}

void plan_clear(struct plan *p)
{
	p->failed = plan_has_failed(p);
	for (size_t n = 0; n < p->count; n++)
		release_step(&p->steps[n]);
	for (size_t n = 0; n < p->changes_count; n++) {
		free(p->changes[n].name);
		free(p->changes[n].other);
	}
	p->count = p->changes_count = p->places_count = 0;
	p->recovers = p->asks_again = false;
}

void plan_release(struct plan *p)
{
	plan_clear(p);
	release_step(&p->spare);
	kmeta_buffer_release(&p->script_call);
	kmeta_buffer_release(&p->risks);
	kmeta_buffer_release(&p->topic_ids);
	node_set_release(&p->followers);
	node_set_release(&p->dropped);
	node_set_release(&p->partial);
	node_set_release(&p->awaited);
	kmeta_buffer_release(&p->awaited_disks);
	kmeta_buffer_release(&p->reminder);
	free(p->steps);
	free(p->places);
	free(p->changes);
	*p = (struct plan){ 0 };
}
