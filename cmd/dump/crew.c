/* SPDX-License-Identifier: Apache-2.0 */
/*
 * crew.c: prints batches in several threads. The main thread reads batches and collects them in
 * pieces. The members of the crew print the pieces to memory, and the main thread writes them in
 * the order of the log. It prints a batch again if its output depends on earlier batches: after
 * damage, after records that change the dialect, and near --limit.
 */
#include "core/select/filter.h"
#include "dump.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/threads.h"
#include "core/select/topics.h"

/*
 * PIECE: large enough that passing a piece to another thread costs little. COPIED: larger batches
 * are not copied, but borrowed from the source. START_AT: use no threads for smaller logs.
 */
enum { PIECE = 64 << 10, COPIED = 256 << 10, START_AT = 1 << 20, SPARE = 2 };

enum { SMALL_OUTPUT = 16 << 10 };

/* Work for one member. */
struct piece {
	struct printed_batch *batches; /* "batch" is set when the piece is complete */
	struct kmeta_batch *headers;
	size_t count, capacity;
	struct kmeta_buffer bytes; /* the records of all batches, unless they are borrowed */
	struct kmeta_buffer runs;  /* their no-ops */
	bool borrows;

	struct kmeta_dialect before, after;
	struct kmeta_buffer out;
	int64_t printed;
	bool is_usable; /* "out" is right, if the dialect is still "before" */
	bool done;      /* guarded by the lock */
};

struct member {
	struct crew *crew;
	struct dump dump; /* its own copy */
	struct thread thread;
};

/* Pieces form a ring: printed <= taken by members <= filled. */
struct crew {
	struct dump_options options; /* of the members, who know no limit and stop at damage */
	struct member members[JOBS_LIMIT]; /* the first is the main thread */
	size_t members_count;
	struct piece pieces[JOBS_LIMIT + SPARE];
	size_t pieces_count;
	size_t printed; /* the main thread's alone */
	pthread_mutex_t lock;
	pthread_cond_t filled_more, done_more;
	size_t filled, taken; /* guarded by the lock, and the next */
	bool stop;
};

/* ---- members ---- */

/* Moves to the names of topics as they were before a batch. */
static void go_to_names(const struct dump *d, const struct printed_batch *printed)
{
	if (d->in.topics)
		kmeta_topics_go(d->in.topics, printed->names);
}

static void print_piece(struct dump *d, struct piece *piece)
{
	d->in.dialect = piece->before;
	d->threads.stopped = false;
	d->printed = 0;
	d->common.out.buffer = piece->out;
	d->common.out.buffer.size = 0;
	for (size_t i = 0; i < piece->count && !d->threads.stopped; i++) {
		struct printed_batch printed = piece->batches[i];

		go_to_names(d, &printed);
		dump_batch(d, &printed);
	}
	piece->out = d->common.out.buffer;
	piece->after = d->in.dialect;
	piece->printed = d->printed;
	piece->is_usable = !d->threads.stopped && !piece->out.failed;
}

/* Call it with the lock, which it releases meanwhile. False: no piece is waiting. */
static bool print_next_piece(struct member *member)
{
	struct crew *crew = member->crew;
	struct piece *piece;

	if (crew->taken == crew->filled)
		return false;
	piece = &crew->pieces[crew->taken++ % crew->pieces_count];
	pthread_mutex_unlock(&crew->lock);
	print_piece(&member->dump, piece);
	pthread_mutex_lock(&crew->lock);
	piece->done = true;
	pthread_cond_signal(&crew->done_more);
	return true;
}

static void *work(void *argument)
{
	struct member *member = argument;
	struct crew *crew = member->crew;

	pthread_mutex_lock(&crew->lock);
	while (!crew->stop)
		if (!print_next_piece(member))
			pthread_cond_wait(&crew->filled_more, &crew->lock);
	pthread_mutex_unlock(&crew->lock);
	return NULL;
}

/* ---- the crew ---- */

static bool equip(struct member *member, struct crew *crew, const struct dump *d)
{
	member->crew = crew;
	member->dump =
		(struct dump){ .common = { .command = d->common.command,
		                           .flags = d->common.flags,
		                           .filter = d->common.filter,
		                           .quiet = true },
		               .options = &crew->options,
		               .in.until = d->in.until,
		               .in.topics = d->in.topics ? kmeta_topics_reader(d->in.topics) : NULL,
		               .threads.is_ahead = true };
	member->dump.text = kmeta_text_new();
	member->dump.printer =
		kmeta_printer_new((enum kmeta_line_format)d->options->format, d->common.flags);
	return member->dump.text && member->dump.printer &&
	       (member->dump.in.topics || !d->in.topics) && dump_find_matcher(&member->dump);
}

static void release_member(struct member *member)
{
	kmeta_text_free(member->dump.text);
	kmeta_printer_free(member->dump.printer);
	dump_release_matcher(&member->dump);
	kmeta_topics_free(member->dump.in.topics);
	kmeta_fields_release(&member->dump.fields);
}

/* If no thread can be started, the main thread prints everything. */
static void start_crew(struct dump *d)
{
	struct crew *crew = calloc(1, sizeof(*crew));

	d->threads.crew_tried = true;
	if (!crew)
		return;
	crew->options = *d->options;
	crew->options.limit = -1;
	crew->options.salvage = false;
	crew->pieces_count = d->options->jobs + SPARE;
	pthread_mutex_init(&crew->lock, NULL);
	pthread_cond_init(&crew->filled_more, NULL);
	pthread_cond_init(&crew->done_more, NULL);
	d->threads.crew = crew;
	while (crew->members_count < d->options->jobs) {
		struct member *member = &crew->members[crew->members_count];

		if (!equip(member, crew, d) ||
		    (crew->members_count && !thread_start(&member->thread, work, member))) {
			release_member(member);
			break;
		}
		crew->members_count++;
	}
	if (crew->members_count < 2)
		crew_dismiss(d);
}

void crew_dismiss(struct dump *d)
{
	struct crew *crew = d->threads.crew;

	d->threads.crew = NULL;
	if (!crew)
		return;
	pthread_mutex_lock(&crew->lock);
	crew->stop = true;
	pthread_cond_broadcast(&crew->filled_more);
	pthread_mutex_unlock(&crew->lock);
	for (size_t i = 0; i < crew->members_count; i++) {
		if (i)
			thread_join(&crew->members[i].thread);
		release_member(&crew->members[i]);
	}
	for (size_t i = 0; i < crew->pieces_count; i++) {
		free(crew->pieces[i].batches);
		free(crew->pieces[i].headers);
		kmeta_buffer_release(&crew->pieces[i].bytes);
		kmeta_buffer_release(&crew->pieces[i].runs);
		kmeta_buffer_release(&crew->pieces[i].out);
	}
	pthread_cond_destroy(&crew->done_more);
	pthread_cond_destroy(&crew->filled_more);
	pthread_mutex_destroy(&crew->lock);
	free(crew);
}

/* ---- writing pieces in order ---- */

/* Prints a batch in the main thread. False: damage inside the batch ends the dump. */
static bool print_in_place(struct dump *d, struct printed_batch *printed)
{
	go_to_names(d, printed);
	return dump_batch(d, printed) || d->options->follow;
}

static bool is_as_foreseen(const struct dump *d, const struct piece *piece)
{
	return piece->is_usable && !memcmp(&piece->before, &d->in.dialect, sizeof(d->in.dialect)) &&
	       (d->options->limit < 0 || piece->printed < d->options->limit - d->printed);
}

static bool print_turn(struct dump *d, struct piece *piece)
{
	struct output *out = &d->common.out;

	if (dump_is_done(d))
		return true;
	if (!is_as_foreseen(d, piece)) {
		for (size_t i = 0; i < piece->count && !dump_is_done(d); i++)
			if (!print_in_place(d, &piece->batches[i]))
				return false;
		return true;
	}
	d->in.dialect = piece->after;
	d->printed += piece->printed;
	/* A small piece is not worth a write. The output may also wait for more lines than fit on the screen. */
	if (piece->out.size >= SMALL_OUTPUT && output_flush(out) && !out->buffer.size) {
		const struct kmeta_buffer empty = out->buffer;

		out->buffer = piece->out;
		piece->out = empty;
		output_flush(out);
	} else {
		kmeta_buffer_add(&out->buffer, piece->out.at, piece->out.size);
		output_drain(out);
	}
	return true;
}

/* Writes the oldest piece. Until that is done, the main thread works as a member. */
static void take_turn(struct dump *d)
{
	struct crew *crew = d->threads.crew;
	struct piece *piece = &crew->pieces[crew->printed % crew->pieces_count];

	pthread_mutex_lock(&crew->lock);
	while (!piece->done)
		if (!print_next_piece(crew->members))
			pthread_cond_wait(&crew->done_more, &crew->lock);
	pthread_mutex_unlock(&crew->lock);
	d->threads.ended = d->threads.ended || !print_turn(d, piece);
	piece->done = false;
	piece->count = 0;
	piece->bytes.size = piece->runs.size = 0;
	crew->printed++;
}

/* ---- pieces ---- */

static struct piece *next_piece(const struct dump *d)
{
	return &d->threads.crew->pieces[d->threads.crew->filled % d->threads.crew->pieces_count];
}

/*
 * Passes the current piece to the crew, and makes room for the next one. "is_awaited": the main thread
 * has nothing else to do until it is printed, and prints it sooner than a member could wake up.
 */
static void hand_over(struct dump *d, bool is_awaited)
{
	struct crew *crew = d->threads.crew;
	struct piece *piece = next_piece(d);
	const uint8_t *at = (const uint8_t *)piece->bytes.at;
	const struct no_op *run = (const void *)piece->runs.at;

	if (!piece->count)
		return;
	for (size_t i = 0; i < piece->count; i++) {
		struct kmeta_batch *batch = &piece->headers[i];

		piece->batches[i].batch = batch;
		piece->batches[i].run = run;
		if (piece->batches[i].run_count)
			run += piece->batches[i].run_count;
		if (piece->borrows || !batch->records.size)
			continue;
		batch->records.data = at;
		at += batch->records.size;
	}
	piece->before = d->in.dialect;
	pthread_mutex_lock(&crew->lock);
	crew->filled++;
	if (!is_awaited)
		pthread_cond_signal(&crew->filled_more);
	pthread_mutex_unlock(&crew->lock);
	if (crew->filled - crew->printed == crew->pieces_count)
		take_turn(d);
}

static bool has_room(struct piece *piece)
{
	size_t capacity = piece->capacity; /* of both arrays, once both have grown */

	return ARRAY_RESERVE(piece->batches, capacity, piece->count + 1) &&
	       ARRAY_RESERVE(piece->headers, piece->capacity, piece->count + 1);
}

static void add_batch(struct dump *d, const struct kmeta_batch *batch,
                      const struct printed_batch *printed, bool borrows)
{
	struct piece *piece = next_piece(d);

	if (!borrows)
		kmeta_buffer_add(&piece->bytes, batch->records.data, batch->records.size);
	buffer_add(&piece->runs, printed->run, printed->run_count * sizeof(*printed->run));
	if (!has_room(piece) || piece->bytes.failed || piece->runs.failed) {
		d->common.out.buffer.failed = true;
		return;
	}
	piece->borrows = borrows;
	piece->headers[piece->count] = *batch;
	piece->batches[piece->count++] = *printed;
}

bool crew_catch_up(struct dump *d)
{
	if (d->threads.crew) {
		hand_over(d, true);
		while (d->threads.crew->printed < d->threads.crew->filled)
			take_turn(d);
		if (d->in.topics)
			kmeta_topics_go(d->in.topics, kmeta_topics_end(d->in.topics));
	}
	return !d->threads.ended && !dump_is_done(d);
}

/* ---- collecting batches ---- */

/*
 * Learns the name of a new topic ahead. False: the record changes names in another way, which must
 * wait until no member looks names up. The same applies to all such records if the dump ends at an
 * offset, since later records must not change names. The layout of these records does not depend on
 * the dialect.
 */
static bool foresee_name(struct dump *d, const struct kmeta_record *record)
{
	struct kmeta_dialect dialect = d->in.dialect;
	struct kmeta_finding ignored; /* printing the batch reports it */

	return !d->in.topics || !kmeta_topics_wants(record) ||
	       (d->in.until.kind != KMETA_POINT_OFFSET &&
	        kmeta_decode(&dialect, record, &d->fields, &ignored) == KMETA_OK &&
	        kmeta_topics_foresee(d->in.topics, record, &d->fields));
}

/*
 * Moves the cursor over the next part of a batch, about PIECE bytes. False: the main thread must
 * print this part, which is the whole rest if there is damage.
 */
static bool foresee_part(struct dump *d, const struct kmeta_batch *batch,
                         struct kmeta_cursor *cursor)
{
	const size_t start = cursor->at;
	bool foreseen = true;

	kmeta_filter_pass(NULL, batch, cursor, start + PIECE);
	while (cursor->at < batch->records.size && cursor->at - start < PIECE) {
		struct kmeta_record record;
		struct kmeta_finding ignored; /* printing the batch reports it */

		if (kmeta_batch_next(batch, cursor, &record, &ignored) != KMETA_OK) {
			cursor->at = batch->records.size;
			return false;
		}
		foreseen = foreseen && foresee_name(d, &record);
		kmeta_filter_pass(NULL, batch, cursor, start + PIECE);
	}
	return foreseen;
}

static bool foresee_names(struct dump *d, const struct kmeta_batch *batch)
{
	struct kmeta_cursor cursor = { 0 };

	while (d->in.topics && cursor.at < batch->records.size)
		if (!foresee_part(d, batch, &cursor))
			return false;
	return true;
}

/* Prints a batch in the main thread, after all earlier pieces. */
static bool print_alone(struct dump *d, struct printed_batch *printed)
{
	d->threads.ended = !crew_catch_up(d) || !print_in_place(d, printed);
	return !d->threads.ended;
}

static uint64_t end_of_names(const struct dump *d)
{
	return d->in.topics ? kmeta_topics_end(d->in.topics) : 0;
}

/*
 * Prints a large batch in parts. They borrow the source's memory, so this waits until all are
 * printed.
 */
static bool take_large(struct dump *d, const struct kmeta_batch *batch)
{
	struct kmeta_cursor cursor = { 0 };

	crew_catch_up(d);
	while (cursor.at < batch->records.size && !d->threads.ended && !dump_is_done(d)) {
		struct printed_batch part = { .batch = batch,
			                      .from = cursor,
			                      .names = end_of_names(d) };
		const bool foreseen = foresee_part(d, batch, &cursor);

		part.announced = part.from.at > 0;
		part.end = cursor.at < batch->records.size ? cursor.at : 0;
		if (foreseen) {
			add_batch(d, batch, &part, true);
			hand_over(d, false);
		} else {
			print_alone(d, &part);
		}
	}
	return crew_catch_up(d);
}

static bool is_worth_a_crew(struct dump *d, const struct kmeta_batch *batch)
{
	if (d->threads.crew_tried || d->options->format == DUMP_ARROW || d->options->jobs < 2 ||
	    d->in.is_backwards || d->options->fold_noops)
		return false;
	d->threads.read += batch->size;
	return d->threads.read >= START_AT;
}

/*
 * The filter counts the records that it cannot judge, and a member may have to do its part again. Nor may
 * a member look at what the main thread is learning.
 */
static bool needs_main_thread(const struct dump *d, const struct kmeta_batch *batch)
{
	const struct kmeta_filter *f = d->common.filter;

	return ((kmeta_filter_needs_topics(f) || kmeta_filter_needs_line(f)) &&
	        batch->base_offset < topics_known_from(d->in.topics)) ||
	       (f->placement &&
	        (d->in.learns_replicas || batch->base_offset < placement_known_from(f->placement)));
}

static void add_copy(struct dump *d, const struct printed_batch *printed)
{
	const struct piece *piece = next_piece(d);

	add_batch(d, printed->batch, printed, false);
	if (piece->bytes.size + piece->runs.size >= PIECE)
		hand_over(d, false);
}

bool crew_take(struct dump *d, const struct kmeta_batch *batch)
{
	struct printed_batch whole = { .batch = batch, .names = end_of_names(d) };
	const bool large = batch->records.size > COPIED;

	if (is_worth_a_crew(d, batch))
		start_crew(d);
	if (!d->threads.crew || needs_main_thread(d, batch) || (large && !dump_may_part(d)) ||
	    (!large && !foresee_names(d, batch)))
		return print_alone(d, &whole);
	if (large)
		return take_large(d, batch);
	add_copy(d, &whole);
	return !d->threads.ended;
}

/* A run alone is faster to print than to pass on, so it starts no crew. */
void crew_take_no_ops(struct dump *d, const struct kmeta_batch *batch, const struct no_op *run,
                      size_t count)
{
	struct printed_batch all = {
		.batch = batch, .names = end_of_names(d), .run = run, .run_count = count
	};

	if (d->threads.crew)
		add_copy(d, &all);
	else
		print_alone(d, &all);
}
