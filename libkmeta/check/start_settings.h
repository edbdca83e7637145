/* SPDX-License-Identifier: Apache-2.0 */
/* start_settings.h: finds the settings of topics whose values stop the brokers of some releases. */
#ifndef KMETA_CHECK_START_SETTINGS_H
#define KMETA_CHECK_START_SETTINGS_H

#include "check/check_directory.h"

/* Judges the state of the server. False: out of memory. */
KMETA_CHECKED bool start_check_settings(struct check_directory *d);

#endif
