/* SPDX-License-Identifier: Apache-2.0 */
/* static_voters.h: the option --static-voters. */
#ifndef COMMON_STATIC_VOTERS_H
#define COMMON_STATIC_VOTERS_H

#include "../command.h"

/* The row of the option. "about" is its text in the manual. */
#define STATIC_VOTERS_OPTION(function, about)                                           \
	{ .name = "static-voters",                                                      \
	  .argument = "ID,...",                                                         \
	  .help = "the node IDs in controller.quorum.voters",                           \
	  .manual = about " This option also accepts the config's full value, such as " \
		          "`1@host:9093,...`.",                                         \
	  TO_FUNCTION(function),                                                        \
	  .value = "voter IDs" }

/* Reads the ids into "ids", and points the options to them. A wrong value ends the process. */
void static_voters_take(const struct common *c, const char *value, struct kmeta_buffer *ids,
                        struct kmeta_verify_options *options);

#endif
