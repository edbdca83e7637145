/* SPDX-License-Identifier: Apache-2.0 */
/* properties.c: writes the meta.properties of a new log directory. */
#include "properties.h"

#include "command.h"
#include "node/properties.h"

enum kmeta_status properties_write(struct place *place, const struct kmeta_node *node,
                                   struct kmeta_finding *why)
{
	struct kmeta_buffer text = { 0 };
	struct place_file file;
	enum kmeta_status status;

	properties_put(&text, node);
	if (text.failed) {
		kmeta_buffer_release(&text);
		return common_fault(why, KMETA_OUT_OF_MEMORY, NULL, "out of memory");
	}
	status = place_make_file(place, &file, "meta.properties", why);
	if (status == KMETA_OK) {
		place_write(&file, text.at, text.size);
		status = place_close_file(&file, why);
	}
	kmeta_buffer_release(&text);
	return status;
}
