/* SPDX-License-Identifier: Apache-2.0 */
/* threads.c: starts the library's own threads. */
#include "core/base/threads.h"

#include <signal.h>
#ifdef __linux__
#include <sys/mman.h>
#endif

/* What glibc usually gives. The default is 128 KiB with musl, and 512 KiB on macOS. */
enum { THREAD_STACK = 8 << 20 };

#ifdef __linux__

/* A multiple of every page size. */
enum { STACK_GUARD = 64 << 10 };

static void unmap_stack(void *stack)
{
	if (stack)
		munmap(stack, STACK_GUARD + THREAD_STACK);
}

/*
 * The C library's stacks count in full against RLIMIT_DATA, although little of them is used. Linux
 * exempts a mapping with MAP_GROWSDOWN. NULL: the attributes are unchanged.
 */
static void *map_stack(pthread_attr_t *attributes)
{
	char *stack = mmap(NULL, STACK_GUARD + THREAD_STACK, PROT_READ | PROT_WRITE,
	                   MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK | MAP_GROWSDOWN, -1, 0);

	if (stack == MAP_FAILED)
		return NULL;
	if (mprotect(stack, STACK_GUARD, PROT_NONE) == 0 &&
	    pthread_attr_setstack(attributes, stack + STACK_GUARD, THREAD_STACK) == 0)
		return stack;
	unmap_stack(stack);
	return NULL;
}

#else

#define map_stack(attributes) NULL
#define unmap_stack(stack)    ((void)0)

#endif

bool thread_start(struct thread *thread, void *(*run)(void *argument), void *argument)
{
	pthread_attr_t attributes;
	sigset_t all, before;
	bool started;

	if (pthread_attr_init(&attributes) != 0)
		return false;
	pthread_attr_setstacksize(&attributes, THREAD_STACK);
	thread->stack = map_stack(&attributes);
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	started = pthread_create(&thread->id, &attributes, run, argument) == 0;
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	pthread_attr_destroy(&attributes);
	if (!started)
		unmap_stack(thread->stack);
	return started;
}

void *thread_join(struct thread *thread)
{
	void *result = NULL;

	if (pthread_join(thread->id, &result) == 0)
		unmap_stack(thread->stack);
	return result;
}
