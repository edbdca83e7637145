/* SPDX-License-Identifier: Apache-2.0 */
/* open_place.h: opens places that a signal removes. The library has no signal handlers. */
#ifndef COMMON_OPEN_PLACE_H
#define COMMON_OPEN_PLACE_H

#include "repair/store/place.h"

struct common;

/* Parses the value of --mode, such as 640. NULL: 600. An invalid value ends the process. */
mode_t place_parse_mode(const struct common *c, const char *text);

/* Use these in place of place_begin() and place_end(). */
enum kmeta_status place_open(struct place *p, struct kmeta_finding *why);
void place_close(struct place *p);

/* The rows of a command that writes a directory, for its members "dry_run", "no_verify" and "mode_text". */
/* clang-format off */
#define WRITING_OPTIONS(type) \
	{ .letter = 'n', .name = "dry-run", .group = GROUP_OUTPUT, \
	  .help = "show what would be done, without writing anything", \
	  .manual = "Print what would be written, without writing anything.", \
	  TO_FLAG(type, dry_run) }, \
	{ .name = "no-verify", .group = GROUP_OUTPUT, \
	  .help = "skip verification after writing", \
	  .manual = "Do not read the output back to verify it.", \
	  TO_FLAG(type, no_verify) }, \
	{ .name = "mode", .argument = "MODE", .group = GROUP_OUTPUT, \
	  .help = "file permissions, such as 640 (default: 600)", \
	  .manual = "The octal file mode, such as `640`; the owner can always read and write. " \
	  "The default is 600 for files and 700 for directories, because the output " \
	  "may contain credentials. Anyone who can read the files also gets search " \
	  "(x) permission on the directories.", \
	  TO_TEXT(type, mode_text), .value = "file mode" }
/* clang-format on */

#endif
