// SPDX-License-Identifier: Apache-2.0
// indexes.js: finds the indexes of topics, in which a running broker has 20 MiB of zeros for each partition.
//
// Where they would take memory, they become empty files. kmeta only finds the end of a segment faster by their contents, but
// their names show that segments were deleted. It does check the indexes of the metadata log, whose folder may have any name.

const IN_LOG_DIRECTORY = /^(|.*\/)(?:meta\.properties|__cluster_metadata-0\/[^/]*)$/;
const INDEX = /^(|.*\/)(?!__cluster_metadata)[^/]+\/\d{20}\.(?:time)?index$/;

export function indexesOfTopics(paths) {
  const logDirectories = new Set(paths.flatMap((path) => IN_LOG_DIRECTORY.exec(path)?.[1] ?? []));

  return new Set(paths.filter((path) => logDirectories.has(INDEX.exec(path)?.[1])));
}
