/* SPDX-License-Identifier: Apache-2.0 */
/* output.h: buffers standard output, wraps it for a terminal, and passes it to a pager. */
#ifndef COMMON_OUTPUT_H
#define COMMON_OUTPUT_H

#include <kmeta.h>

#include "columns.h"
#include "core/print/forms.h"
#include "core/print/names.h"
#include "pager.h"
#include "record_lines.h"

/* Messages that a pager would hide. Only the first few have their text. */
struct kept_messages {
	struct kmeta_buffer text;
	size_t count;
};

/*
 * The buffer collects whole lines until there are enough to write. If there is a pager, it waits
 * for more lines than fit on the screen, and keeps messages in between. The pager starts only then.
 */
struct output {
	const char *command; /* the name of the command, for messages */
	struct kmeta_buffer buffer;
	const char *temporary; /* the directory with unpacked archives; NULL: none */
	struct kmeta_buffer
		texts;          /* the files there that are named by their text, each with a NUL */
	bool prints_file_names; /* as data, so only messages are changed that way */
	struct pager pager;
	struct kept_messages early, repeated; /* for the top of the pager, and for after its end */
	bool is_for_people;                   /* characters that are not harmless become escapes */
	bool has_colors;                      /* except for those of our own colours */
	struct kmeta_buffer harmless;         /* the text to write, if it needed escapes */
	struct columns columns;
	size_t width;     /* at which lines are wrapped; 0: they stay as they are */
	bool has_records; /* some lines have the marks of records */
	struct record_lines records;
	size_t wrapped;           /* so many bytes of the buffer are as they are shown */
	struct kmeta_buffer rows; /* of the lines that are being wrapped */
	bool closed;              /* the reader has closed the pipe: stop, without an error */
	bool failed;              /* writing failed, which was reported */
	void (*before_writing)(void *context); /* to standard output; may be NULL */
	void *context;
	/* Appends what is written instead of some whole lines. May be NULL. */
	void (*rewrite)(void *rewriter, struct kmeta_buffer *to, struct kmeta_bytes lines);
	void *rewriter;
};

/* output_drain() writes the buffer if it is large, output_flush() always. False: stop. */
bool output_drain(struct output *out);
bool output_flush(struct output *out);

/* Does the same for a follower, and notices a closed pipe even if there is nothing to write. */
bool output_has_reader(struct output *out);

/* Turns the paths of unpacked archives into their names for people. Writing and messages do this. */
void output_hide_temporary(const struct output *out, struct kmeta_buffer *text);

/* Writes the rest at the end, without a pager if everything fits on the screen. */
bool output_end(struct output *out);

/* Does the same as columns_of_terminal(), but leaves out a column that the pager cannot fill. */
size_t output_terminal_width(const struct output *out);

/* True if so many rows of the terminal hold the earlier messages, the text, and the shell's prompt. */
bool output_fits(const struct output *out, struct kmeta_bytes text, size_t rows);

/* Begins a line that is not wrapped: people copy commands and paths. */
void output_keep_whole(struct output *out);

enum { SENTENCE_INDENT = 2 };

/* Wraps the lines from a byte of the buffer on now, with another indent than the usual one. */
void output_wrap(struct output *out, size_t from, size_t indent);

/* Prints sentences, and below them their commands, which begin with four blanks and stay whole. */
void output_steps(struct output *out, const struct kmeta_buffer *steps);

/* Writes a message to standard error, after all lines before it. */
void output_message(struct output *out, struct kmeta_bytes message);

/* Call this before output_message(). It keeps a copy, in case a pager hides the message. */
void output_keep_message(struct output *out, struct kmeta_bytes line, enum kmeta_severity severity);

/* True if a message would join the lines that wait for the pager. */
bool output_holds_messages(const struct output *out);

/* Waits for the pager, repeats the errors, and frees the memory. */
void output_close(struct output *out);

/* Returns a size: with a unit if "flags" has SHOW_FORMS, and otherwise exactly. */
struct form_text output_size(int64_t bytes, unsigned flags);

/* Counts the lines of a text, from a byte on. */
size_t output_lines(const struct kmeta_buffer *text, size_t from);

/* Appends a comma and a time, unless the time is unknown. */
void output_known_time(struct kmeta_buffer *out, int64_t time, unsigned flags);

#endif
