/* SPDX-License-Identifier: Apache-2.0 */
/* extension.c: the entry point of kmeta.so, a loadable extension of SQLite. */
#include <sqlite3ext.h>

#include "register.h"

/* SQLite derives this name from that of the file. */
KMETA_API int sqlite3_kmeta_init(sqlite3 *db, char **error, const sqlite3_api_routines *api);

int sqlite3_kmeta_init(sqlite3 *db, char **error, const sqlite3_api_routines *api)
{
	const struct sql_options options = { .flags = 0 };

	/* The table of an older SQLite does not have all functions. */
	if (api->libversion_number() < 3038000) {
		*error = api->mprintf("kmeta requires SQLite 3.38 or later, found %s",
		                      api->libversion());
		return SQLITE_ERROR;
	}
	return sql_register(db, api, &options);
}
