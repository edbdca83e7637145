#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# start_bitnami.sh: does to a node before each start what Bitnami's chart does. test_containers.py sets the variables.
set -eu

cp "$CONFIG_MAP" "$CONFIG"
mkdir -p "$DIR"
if [ -f "$DIR/meta.properties" ]; then
	CLUSTER_ID=$(sed -n 's/^cluster\.id=//p' "$DIR/meta.properties")
	sed -i '/^node\.id=/d' "$CONFIG"
	grep '^node\.id=' "$DIR/meta.properties" >>"$CONFIG"
fi
# The directory ids are in a Secret, so a new volume passes for the lost one.
kafka-storage.sh format --ignore-formatted --cluster-id "$CLUSTER_ID" --config "$CONFIG" --initial-controllers "$VOTERS"
