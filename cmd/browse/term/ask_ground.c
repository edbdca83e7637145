/* SPDX-License-Identifier: Apache-2.0 */
/* ask_ground.c: asks a terminal for the colour of its background (OSC 11). */
#include "ask_ground.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

/*
 * Every terminal answers the second question, so its answer ends the wait if the terminal does not
 * know the first one. Without any answer, wait PATIENCE milliseconds.
 */
static const char questions[] = "\x1b]11;?\a\x1b[c";

enum { PATIENCE = 300, ANSWER_SIZE = 256, LIGHT = 500 };

/* Returns the background in an answer such as "rgb:ffff/ffff/ffff", or AUTO. */
static enum ground ground_of_answer(const char *answer)
{
	const char *colors = strstr(answer, "rgb:");
	unsigned parts[3], sum;
	char first[5], second[5], third[5];

	if (!colors || sscanf(colors, "rgb:%4[0-9a-fA-F]/%4[0-9a-fA-F]/%4[0-9a-fA-F]", first,
	                      second, third) != 3)
		return GROUND_AUTO;
	/* A part has one to four digits; the first one is enough. */
	if (sscanf(first, "%1x", &parts[0]) != 1 || sscanf(second, "%1x", &parts[1]) != 1 ||
	    sscanf(third, "%1x", &parts[2]) != 1)
		return GROUND_AUTO;
	sum = 299 * parts[0] + 587 * parts[1] + 114 * parts[2];
	return sum / 15 >= LIGHT ? GROUND_LIGHT : GROUND_DARK;
}

/* The second answer is Esc [ ? numbers c. */
static const char *second_answer(const char *answers)
{
	const char *at = strstr(answers, "\x1b[?");

	return at && at[3 + strspn(at + 3, "0123456789;")] == 'c' ? at : NULL;
}

/* Reads until both answers have arrived. */
static void read_answers(int terminal, char answers[ANSWER_SIZE])
{
	struct pollfd event = { .fd = terminal, .events = POLLIN };
	size_t have = 0;

	answers[0] = '\0';
	while (have + 1 < ANSWER_SIZE && !second_answer(answers) && poll(&event, 1, PATIENCE) > 0) {
		const ssize_t more = read(terminal, answers + have, ANSWER_SIZE - 1 - have);

		if (more <= 0)
			return;
		have += (size_t)more;
		answers[have] = '\0';
	}
}

/* The keys that the user typed are before, between and after the answers. */
static void keep_typed(const char *answers, char typed[TYPED_AHEAD])
{
	size_t size = 0;

	while (*answers && size + 1 < TYPED_AHEAD) {
		const char *second = second_answer(answers);

		if (!strncmp(answers, "\x1b]11;", 5)) {
			answers += strcspn(answers, "\a\\");
			answers += *answers != '\0';
		} else if (second == answers) {
			answers = strchr(answers, 'c') + 1;
		} else {
			typed[size++] = *answers++;
		}
	}
	typed[size] = '\0';
}

enum ground ask_ground(int terminal, char typed[TYPED_AHEAD])
{
	char answers[ANSWER_SIZE];
	struct termios before, modes;

	typed[0] = '\0';
	if (tcgetattr(terminal, &before) < 0)
		return GROUND_AUTO;
	modes = before;
	modes.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
	if (tcsetattr(terminal, TCSANOW, &modes) < 0 ||
	    write(terminal, questions, sizeof(questions) - 1) < 0)
		return GROUND_AUTO;
	read_answers(terminal, answers);
	tcsetattr(terminal, TCSANOW, &before);
	keep_typed(answers, typed);
	return ground_of_answer(answers);
}
