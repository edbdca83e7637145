/* SPDX-License-Identifier: Apache-2.0 */
/*
 * lacking.h: the calls that wasi-libc lacks; the compiler reads it before each file of the page.
 * They are macros, since releases of wasi-libc differ in what they declare.
 */
#ifndef PAGE_LACKING_H
#define PAGE_LACKING_H

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/select.h> /* sigset_t */
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

/* Follows the name of what is lacking. */
#define PORT_FULL_BUILD " for WebAssembly; use the container image or the Linux build"

/* ---- what the page does in its own way ---- */

/* The only directory in which files can be made. The host keeps it, and drops it at the end. */
#define PORT_SCRATCH "/kmeta-scratch"

#define realpath    page_realpath
#define mkostemp    page_mkostemp
#define strrchr     page_strrchr
#define localtime_r page_localtime
#define mktime      page_mktime
#define tzset       page_tzset

/* True on Windows. */
bool page_has_backslashes(void);

/* "resolved" must be NULL. */
char *page_realpath(const char *path, char *resolved);
int page_mkostemp(char *path, int flags);
char *page_strrchr(const char *text, int letter);
struct tm *page_localtime(const time_t *when, struct tm *local);
time_t page_mktime(struct tm *local);
void page_tzset(void);

/* ---- what fails: there are no processes, signals or terminals, and no file of the user is written ---- */

/* Sets errno, and returns -1. It takes the arguments of the call so that they count as used. */
static inline int page_fail(int error, ...)
{
	errno = error;
	return -1;
}

/* The same for calls that return their error, or 0. */
static inline int page_answer(int answer, ...)
{
	return answer;
}

#define LACKING(...) page_fail(ENOSYS, __VA_ARGS__)

#define fork()               LACKING(0)
#define kill(...)            LACKING(__VA_ARGS__)
#define setsid()             LACKING(0)
#define nftw(...)            LACKING(__VA_ARGS__)
#define poll(...)            LACKING(__VA_ARGS__)
#define pipe(...)            LACKING(__VA_ARGS__)
#define dup(...)             LACKING(__VA_ARGS__)
#define dup2(...)            LACKING(__VA_ARGS__)
#define execv(...)           LACKING(__VA_ARGS__)
#define execvp(...)          LACKING(__VA_ARGS__)
#define execlp(...)          LACKING(__VA_ARGS__)
#define ioctl(...)           LACKING(__VA_ARGS__)
#define sigaction(...)       LACKING(__VA_ARGS__)
#define sigemptyset(...)     LACKING(__VA_ARGS__)
#define sigaddset(...)       LACKING(__VA_ARGS__)
#define sigfillset(...)      LACKING(__VA_ARGS__)
#define pthread_sigmask(...) LACKING(__VA_ARGS__)
#define chmod(...)           page_fail(EROFS, __VA_ARGS__)
#define fchmod(...)          page_fail(EROFS, __VA_ARGS__)
#define mkdtemp(path)        (page_fail(EROFS, path), (char *)NULL)

#ifndef F_DUPFD_CLOEXEC
#define F_DUPFD_CLOEXEC (-1) /* fcntl() rejects it */
#endif

#define program_invocation_name "kmeta"

enum { SIG_BLOCK, SIG_SETMASK, SA_RESETHAND, SA_NODEFER, TIOCGWINSZ };

struct sigaction {
	void (*sa_handler)(int);
	sigset_t sa_mask;
	int sa_flags;
};

struct winsize {
	unsigned short ws_row, ws_col;
};

#endif
