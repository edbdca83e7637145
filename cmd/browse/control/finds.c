/* SPDX-License-Identifier: Apache-2.0 */
/* finds.c: finds the action of a key, or of a name, for the part that has the focus. */
#include <string.h>

#include "browser.h"

static const struct binding *find_action(struct bindings bindings, int key)
{
	for (size_t i = 0; i < bindings.count; i++)
		if (bindings.at[i].key == key)
			return &bindings.at[i];
	return NULL;
}

const struct binding *bindings_find(struct bindings bindings, const char *name)
{
	for (size_t i = 0; i < bindings.count; i++)
		if (bindings.at[i].name && !strcmp(bindings.at[i].name, name))
			return &bindings.at[i];
	return NULL;
}

const struct binding *browser_action(const struct screen *s, const char *name)
{
	const struct binding *action =
		s->focus == FOCUS_VIEW ? bindings_find(screen_view(s)->bindings, name) : NULL;

	if (!action)
		action = bindings_find(s->everywhere, name);
	return action ? action : bindings_find(log_view.bindings, name);
}

static void offer_names(struct bindings bindings, void (*offer)(void *context, const char *name),
                        void *context)
{
	for (size_t i = 0; i < bindings.count; i++)
		if (bindings.at[i].name)
			offer(context, bindings.at[i].name);
}

void browser_offer_actions(const struct screen *s, void (*offer)(void *context, const char *name),
                           void *context)
{
	if (s->focus == FOCUS_VIEW)
		offer_names(screen_view(s)->bindings, offer, context);
	offer_names(s->everywhere, offer, context);
	offer_names(log_view.bindings, offer, context);
}

const struct binding *browser_key(const struct screen *s, int key)
{
	const char *own = own_keys_find(s->own, key);
	const struct binding *action = NULL;

	if (own)
		return browser_action(s, own);
	if (s->focus == FOCUS_LOG)
		action = find_action(log_view.bindings, key);
	else if (s->focus == FOCUS_VIEW)
		action = find_action(screen_view(s)->bindings, key);
	if (!action)
		action = find_action(s->everywhere, key);
	/* The log's own keys work in every view. */
	return action ? action : find_action(log_view.bindings, key);
}
