/* SPDX-License-Identifier: Apache-2.0 */
/* events_stop.h: tells whether a fenced broker was shut down or failed. */
#ifndef KMETA_EVENTS_EVENTS_STOP_H
#define KMETA_EVENTS_EVENTS_STOP_H

#include "events/events_rules.h"
#include "log/splice.h"

/*
 * True if the broker was shut down. If it leads no partition, the controller fences it at once,
 * with the same record as for missing heartbeats
 * (BrokerHeartbeatManager.calculateNextBrokerState()). But it fences a stopped broker a second time
 * when its heartbeats end. The function searches "splice" for that record, or without one the log
 * at "path"; "known" is the dialect so far.
 */
bool event_was_stopped(const char *path, const struct splice *splice,
                       const struct kmeta_dialect *known, const struct event_record *r);

#endif
