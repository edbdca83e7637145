/* SPDX-License-Identifier: Apache-2.0 */
/* start_settings.h: finds the settings of topics whose values stop the brokers of some releases. */
#ifndef KMETA_CHECK_START_SETTINGS_H
#define KMETA_CHECK_START_SETTINGS_H

#include "cluster/state/setting_values.h"
#include "diagnose/check/check_directory.h"

/* Judges the state of the server. False: out of memory. */
KMETA_CHECKED bool start_check_settings(struct check_directory *d);

/* True if a topic config has the wrong type, or is out of range in all of these releases. */
bool start_refuses_topic_config(release_set releases, struct kmeta_bytes name,
                                struct kmeta_bytes value, struct config_fault *fault);

#endif
