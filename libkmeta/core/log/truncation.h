/* SPDX-License-Identifier: Apache-2.0 */
/* truncation.h: tells at which faults of a segment Kafka truncates the log on startup (LogLoader). */
#ifndef KMETA_LOG_TRUNCATION_H
#define KMETA_LOG_TRUNCATION_H

#include "kmeta/base.h"

/*
 * True for a batch whose only fault is a magic above 2. The loader takes it for a valid one, and a
 * server exits if it has to replay it. Reads the batch again.
 */
bool truncation_spares(const struct kmeta_finding *fault);

#endif
