/* SPDX-License-Identifier: Apache-2.0 */
/* list.c: kmeta-verify --list prints one result per file. */
#include "core/base/quote.h"
#include "verify.h"

void verify_list_file(void *verify, const char *path, bool has_failed)
{
	struct file_list *list = &((struct verify *)verify)->list;

	if (!byte_set_has(&list->seen, bytes_of(path)))
		buffer_add(&list->paths, path, strlen(path) + 1);
	byte_set_add(&list->seen, bytes_of(path));
	if (has_failed)
		byte_set_add(&list->failed, bytes_of(path));
}

/* Only at the end, since the comparison of nodes may still fail a file. */
void verify_print_list(struct verify *v)
{
	struct file_list *list = &v->list;
	struct kmeta_buffer *out = &v->common.out.buffer;

	for (size_t at = 0; at < list->paths.size; at += strlen(list->paths.at + at) + 1) {
		const struct kmeta_bytes path = bytes_of(list->paths.at + at);
		const bool has_failed = byte_set_has(&list->failed, path);

		if (v->common.quiet && !has_failed)
			continue;
		output_keep_whole(&v->common.out);
		quote_terminal(out, path);
		buffer_text(out, has_failed ? ": FAILED\n" : ": OK\n");
	}
	out->failed |= list->paths.failed || list->failed.failed;
	kmeta_buffer_release(&list->paths);
	byte_set_release(&list->seen);
	byte_set_release(&list->failed);
}
