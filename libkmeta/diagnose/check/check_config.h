/* SPDX-License-Identifier: Apache-2.0 */
/* check_config.h: holds the settings of a server against its disk. */
#ifndef KMETA_CHECK_CONFIG_H
#define KMETA_CHECK_CONFIG_H

#include "diagnose/check/verdict.h"
#include "diagnose/node/disk.h"

/* Where findings go. "report" gets each, and the verdict and the totals take them in. */
struct config_judge {
	const struct configs *configs; /* may be NULL */
	struct verdict *verdict;
	struct kmeta_verify_totals *totals;
	kmeta_report *report;
	void *context;
	bool skips_unformatted; /* the caller judges the directories that are empty or have partitions */
};

/*
 * Gives each other address the config with its node id, or the only config if all addresses are of
 * one node. Then sets the voters, roles and features that "options" leaves open. False: out of memory.
 */
KMETA_CHECKED bool configs_apply(struct configs *configs, const char *const *addresses,
                                 size_t count, struct kmeta_verify_options *options);

/* Returns the configured directory that is this disk. NULL: none, as for a copy. */
const char *config_find_disk(const struct config *config, const struct disk *disk);

/* Returns the host that the settings give a controller. Empty: it listens on all, or is unknown. */
struct kmeta_bytes config_controller_host(const struct config *config);

/* True if the settings give a voter another address than the log has for it. */
bool config_has_moved(const struct config *config, const struct kmeta_info_voter *voter);

/* The disk needs DISK_LOG. Does nothing if no config is for it. FAILED: out of memory. */
KMETA_CHECKED enum kmeta_status check_config(const struct config_judge *judge,
                                             const struct disk *disk, struct kmeta_finding *why);

#endif
