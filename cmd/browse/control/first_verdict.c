/* SPDX-License-Identifier: Apache-2.0 */
/* first_verdict.c: shows the verdict of kmeta-info, which works while the user already browses. */
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "browser.h"

void first_verdict_ask(struct browser *b)
{
	const char *const words[SIBLING_WORDS] = { "info", "--color=never", "--",
		                                   b->model.address };
	struct stat st;

	if (stat(b->model.address, &st) == 0 && S_ISDIR(st.st_mode))
		b->judge = sibling_start(words, true);
}

void first_verdict_drop(struct browser *b)
{
	if (!b->judge.process)
		return;
	kill(b->judge.process, SIGKILL);
	sibling_end(&b->judge);
}

bool first_verdict_show(struct browser *b)
{
	struct pollfd answer = { .fd = b->judge.output, .events = POLLIN };
	char text[400] = "";

	if (!b->judge.process || b->model.message[0] || b->prompt.active ||
	    poll(&answer, 1, 0) <= 0)
		return false;
	if (read(answer.fd, text, sizeof(text) - 1) > 0)
		model_say(&b->model, "%.*s", (int)strcspn(text, "\n"), text);
	first_verdict_drop(b);
	return true;
}
