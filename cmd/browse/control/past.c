/* SPDX-License-Identifier: Apache-2.0 */
/* past.c: saves the input at prompts for the next run, in $XDG_STATE_HOME/kmeta/browse-history. */
#include "browser.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../term/user_files.h"

/*
 * Each line has the first character of its prompt and the text. A longer file is cut to the newest
 * lines.
 */
enum { PAST_BYTES = 64 << 10, LINE_BYTES = 4 * PROMPT_LIMIT + 8 };

static char *path_of(const char *name)
{
	return user_file_path("XDG_STATE_HOME", ".local/state", name);
}

static bool is_lead(char c)
{
	return c && strchr("/?&:+", c) != NULL;
}

/* Replaces the file by a new one that has only the newest lines. */
static void cut_file(const struct prompt *prompt, const char *path)
{
	char *part = path_of("/browse-history.part");
	FILE *file = part ? fopen(part, "we") : NULL;
	bool written;

	for (size_t i = prompt->past_count > PROMPT_PAST ? prompt->past_count - PROMPT_PAST : 0;
	     file && i < prompt->past_count; i++) {
		char lead;
		struct kmeta_buffer text = prompt_past(prompt, i, &lead);

		if (!text.failed)
			fprintf(file, "%c%s\n", lead, text.at);
		kmeta_buffer_release(&text);
	}
	written = file && !ferror(file);
	written &= file && fclose(file) == 0;
	if (written && (chmod(part, 0600) < 0 || rename(part, path) < 0))
		remove(part);
	free(part);
}

void past_load(struct prompt *prompt)
{
	char *path = path_of("/browse-history");
	struct stat info;
	FILE *file = path ? user_file_open(path, &info) : NULL;
	char line[LINE_BYTES];

	while (file && fgets(line, sizeof(line), file)) {
		line[strcspn(line, "\n")] = '\0';
		if (is_lead(line[0]))
			prompt_remember(prompt, line[0], line + 1);
	}
	if (file && fclose(file) == 0 && info.st_size > PAST_BYTES)
		cut_file(prompt, path);
	free(path);
}

void past_keep(const struct prompt *prompt)
{
	char *path = path_of("/browse-history");
	struct kmeta_buffer text;
	char lead;
	int file;

	if (!path)
		return;
	text = prompt_past(prompt, prompt->past_count - 1, &lead);
	user_file_directories(path);
	file = is_lead(lead) && !text.failed
	               ? open(path, O_WRONLY | O_APPEND | O_CREAT | O_NONBLOCK | O_CLOEXEC, 0600)
	               : -1;
	if (file >= 0) {
		dprintf(file, "%c%s\n", lead, text.at);
		close(file);
	}
	kmeta_buffer_release(&text);
	free(path);
}
