/* SPDX-License-Identifier: Apache-2.0 */
/* plan_sums.c: computes what cksum prints, the only checksum that every image of Kafka has a tool for. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include <isa-l/crc.h>

#include "repair/plan/plan.h"

/* POSIX begins with 0, appends the size, and inverts the result. libisal inverts at both ends. */
static bool put_cksum(struct kmeta_buffer *out, const char *path, const char *name)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	uint8_t piece[32 << 10];
	uint32_t crc = UINT32_MAX;
	uint64_t size = 0;
	ssize_t n = -1;

	for (; fd >= 0 && (n = read(fd, piece, sizeof(piece))) > 0; size += (uint64_t)n)
		crc = crc32_ieee(crc, piece, (uint64_t)n);
	if (fd >= 0)
		close(fd);
	for (uint64_t left = size; left; left >>= 8)
		crc = crc32_ieee(crc, &(uint8_t){ (uint8_t)left }, 1);
	buffer_format(out, "%lu %llu %s\n", (unsigned long)crc, (unsigned long long)size, name);
	return !n;
}

bool plan_put_sums(struct kmeta_buffer *out, const char *path)
{
	struct dirent **names = NULL;
	const int count = scandir(path, &names, NULL, alphasort);
	bool has_all = count >= 0 || (errno == ENOTDIR && put_cksum(out, path, "."));

	for (int n = 0; n < count; n++) {
		const char *name = names[n]->d_name;
		char *file = logdir_join(path, name);

		has_all &= file && (*name == '.' || put_cksum(out, file, name));
		free(file);
		free(names[n]);
	}
	free(names);
	return has_all;
}
