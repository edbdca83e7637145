/* SPDX-License-Identifier: Apache-2.0 */
/* variables.c: sets CONFIG and DIR before the commands that use them, where settings tell. */
#include "repair/plan/advice.h"

#include "core/base/quote.h"

static void set_variable(struct plan_step *step, const char *name, const char *value)
{
	if (!value)
		return;
	buffer_format(&step->variables, "%s=", name);
	quote_shell(&step->variables, bytes_of(value));
	buffer_char(&step->variables, '\n');
}

/* Of several directories, only that of the metadata log is known to be meant. */
static const char *directory_of_step(const struct kmeta_buffer *commands,
                                     const struct config *config)
{
	const char *first = config_next_directory(config, NULL);

	if (!first || *first != '/')
		return NULL;
	return !config_next_directory(config, first) ||
	                       bytes_find(kmeta_buffer_bytes(commands), METADATA_DIRECTORY)
	               ? first
	               : NULL;
}

static void set_variables(struct plan *p, size_t number, const struct config *config)
{
	struct plan_step *step = &p->steps[number];
	struct kmeta_buffer commands = { 0 };

	buffer_add(&commands, step->command.at, step->command.size);
	plan_put_changes(&commands, p, number, false);
	if (bytes_find(kmeta_buffer_bytes(&commands), "\"$CONFIG\""))
		set_variable(step, "CONFIG", config->path);
	if (bytes_find(kmeta_buffer_bytes(&commands), "\"$DIR\""))
		set_variable(step, "DIR", directory_of_step(&commands, config));
	p->failed |= !buffer_close(&commands);
}

void plan_set_variables(struct plan *p, const struct configs *configs)
{
	for (size_t n = 0; n < p->count; n++) {
		struct plan_step *step = &p->steps[n];
		const struct config *config =
			node_set_count(&step->nodes) == 1
				? configs_of_node(configs, *node_set_ids(&step->nodes))
				: NULL;

		if (config)
			set_variables(p, n, config);
	}
}
