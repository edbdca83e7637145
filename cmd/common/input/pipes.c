/* SPDX-License-Identifier: Apache-2.0 */
/* pipes.c: copies a pipe with a log, if the question needs a second pass. */
#include "pipes.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "core/base/clock.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/select/filter.h"
#include "diagnose/node/unpack.h"

static bool point_needs_end(const char *point)
{
	return point && (filter_time_needs_end(point) || window_point_repeats(point, clock_now()));
}

/* A time of day, or end-10m, counts from the end of the log. */
static bool has_time_from_end(const struct common *c)
{
	bool has = point_needs_end(c->since) || point_needs_end(c->until);

	for (size_t i = 0; i < c->typed_count; i++) {
		const char *point = c->typed[i] ? c->typed[i] + input_path_size(c->typed[i]) : "";

		has |= *point && point_needs_end(point + 1);
	}
	for (size_t i = 0; i < c->terms.count; i++)
		has |= !strcmp(c->terms.at[i].option->name, "time") &&
		       filter_time_needs_end(c->terms.at[i].value);
	return has;
}

/* A device may have no end. */
bool pipes_need_copy(const struct common *c, const char *path)
{
	struct stat st;

	if (strcmp(path, "-") != 0 && (stat(path, &st) < 0 || !S_ISFIFO(st.st_mode)))
		return false;
	return c->command->needs && !common_is_following(c) &&
	       (c->command->needs(c).rereads || has_time_from_end(c));
}

static enum kmeta_status copy_pipe_to(int from, int to, struct kmeta_finding *why)
{
	char piece[64 << 10];

	for (int64_t size = 0; size <= UNPACK_LIMITS.bytes;) {
		const ssize_t got = port_read(from, piece, sizeof(piece));

		if (!got)
			return KMETA_OK;
		if (got < 0)
			return finding_system(why, NULL, errno, "cannot read");
		if (!spool_write(to, piece, (size_t)got, size))
			return spool_fault(why, NULL, errno, "cannot write a temporary file");
		size += got;
	}
	return spool_fault(why, NULL, EFBIG, "cannot write a temporary file");
}

enum kmeta_status pipes_copy(const char *path, const char *place, struct kmeta_finding *why)
{
	const bool is_input = !strcmp(path, "-");
	const int from = is_input ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC);
	enum kmeta_status status;
	int to = -1;

	if (from < 0)
		return finding_system(why, NULL, errno, "cannot open");
	if (rmdir(place) == 0)
		to = open(place, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
	status = to < 0 ? spool_fault(why, NULL, errno, "cannot create a temporary file")
	                : copy_pipe_to(from, to, why);
	close_if_open(to);
	close_if_open(is_input ? -1 : from);
	return status;
}
