/* SPDX-License-Identifier: Apache-2.0 */
/* denied.h: says which user can read a file. Kafka makes its snapshots readable only for itself. */
#ifndef KMETA_BASE_DENIED_H
#define KMETA_BASE_DENIED_H

#include "kmeta/base.h"

/* If the finding is about a lack of permission to read the path, appends what to do. */
void denied_advise(struct kmeta_finding *why, const char *path);

/* Does finding_system() with errno and without a file, and then that. Returns FAILED. */
enum kmeta_status denied_or_failed(struct kmeta_finding *why, const char *path, const char *doing);

/* Returns that advice, also from a message that quotes such a finding. NULL: there is none. */
const char *denied_advice(const struct kmeta_finding *finding);

#endif
