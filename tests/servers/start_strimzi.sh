#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# start_strimzi.sh: does to a node before each start what Strimzi's container does. test_containers.py sets the variables.
set -eu

# The operator owns the settings, so no step can change them.
cp "$CONFIG_MAP" "$CONFIG"
mkdir -p "$DIR"
kafka-storage.sh format --ignore-formatted --cluster-id "$CLUSTER_ID" --config "$CONFIG"
rm -f "$DIR/__cluster_metadata-0/quorum-state"
