/* SPDX-License-Identifier: Apache-2.0 */
/* statvfs.h: a browser does not tell on which disk a file is, so that counts as one without limits. */
#ifndef PAGE_SYS_STATVFS_H
#define PAGE_SYS_STATVFS_H

enum { ST_RDONLY = 1 };

struct statvfs {
	unsigned long f_frsize, f_blocks, f_bavail, f_files, f_favail, f_flag;
};

static inline int statvfs(const char *path, struct statvfs *fs)
{
	(void)path;
	*fs = (struct statvfs){ 0 };
	return 0;
}

#endif
