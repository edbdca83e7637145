/* SPDX-License-Identifier: Apache-2.0 */
/* open_place.c: opens places that a signal removes. */
#include "open_place.h"

#include <stdlib.h>

#include "command.h"
#include "input/scratch.h"
#include "sibling.h"
#include "signals.h"

mode_t place_parse_mode(const struct common *c, const char *text)
{
	enum { OWN = 0600, MOST = 0777 };
	char *end;
	const unsigned long mode = text ? strtoul(text, &end, 8) : OWN;

	if (text && (end == text || *end || mode > MOST || *text == '-'))
		common_usage(c, "--mode: expected an octal mode such as 640, got '%s'", text);
	return (mode_t)mode | OWN;
}

/* For the signal handler, which has no parameters. Changed only while its signals are blocked. */
static struct place *places_at_work;

static void remove_and_die(int signal_number)
{
	for (const struct place *p = places_at_work; p; p = p->next)
		place_remove_made(p);
	signals_end_process(signal_number);
}

/* Installs the handler, except for signals that are ignored, as with nohup. */
static void catch_ending_signals(void)
{
	struct sigaction action = { .sa_handler = remove_and_die,
		                    .sa_flags = (int)SA_RESETHAND | SA_NODEFER };

	sigemptyset(&action.sa_mask);
	for (const int *number = place_ending_signals; *number; number++)
		if (scratch_signal_is_free(*number))
			sigaction(*number, &action, NULL);
}

enum kmeta_status place_open(struct place *p, struct kmeta_finding *why)
{
	sigset_t before;
	enum kmeta_status status;

	sibling_require("--out");
	place_block_signals(&before);
	status = place_begin(p, why);
	if (status == KMETA_OK) {
		p->next = places_at_work;
		places_at_work = p;
		catch_ending_signals();
	}
	place_restore_signals(&before);
	return status;
}

void place_close(struct place *p)
{
	struct place **at = &places_at_work;
	sigset_t before;

	place_block_signals(&before);
	while (*at && *at != p)
		at = &(*at)->next;
	if (*at)
		*at = p->next;
	place_end(p);
	place_restore_signals(&before);
}
