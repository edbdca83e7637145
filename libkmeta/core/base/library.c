/* SPDX-License-Identifier: Apache-2.0 */
/* library.c: loads another library when a call needs it. A static program has them all inside. */
#include "core/base/library.h"

#ifndef KMETA_STATIC
#include <dlfcn.h>
#include <string.h>

bool library_load(const char *file, const char *const *names, void *pointers)
{
	void *library = dlopen(file, RTLD_LAZY | RTLD_NODELETE);
	bool is_complete = library != NULL;

	for (size_t i = 0; is_complete && names[i]; i++) {
		void *found = dlsym(library, names[i]);

		memcpy((char *)pointers + i * sizeof(found), &found, sizeof(found));
		is_complete = found != NULL;
	}
	if (library)
		dlclose(library);
	return is_complete;
}
#endif
