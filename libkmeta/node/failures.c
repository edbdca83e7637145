/* SPDX-License-Identifier: Apache-2.0 */
/*
 * failures.c: the words by which Kafka reports a finding. They are from servers that
 * tests/servers/outputs.py lets fail. tools/generate writes docs/troubleshooting.md from this table.
 */
#include "node/failures.h"

#include <string.h>

#define STOPS(code) KMETA_##code, FAILURE_STOPS
#define HARMS(code) KMETA_##code, FAILURE_HARMS
#define WAITS(code) KMETA_##code, FAILURE_WAITS

#define KEEP_THE_ID \
	"mount the right volume, or set node.id to the stored id; do not edit meta.properties, or the broker puts its partitions aside"

/* clang-format off */
static const struct failure failures[] = {
	/* ---- the system: first, since Kafka wraps these in errors about a file ---- */
	{ STOPS(READ_ONLY), "Read-only file system", NULL, "3.9 4.3",
	  "the volume is mounted read-only",
	  "mount it writable; if the kernel has made it read-only, read dmesg and copy the disk first" },
	{ STOPS(DISK_FULL), "No space left on device", NULL, "4.3",
	  "the disk is full",
	  "enlarge the volume or make room, but delete nothing in __cluster_metadata-0" },
	{ STOPS(DISK_FULL), "a fault occurred in a*unsafe memory access", NULL, "3.9 4.3",
	  "an index file cannot be mapped, usually because the disk is full", NULL },
	{ STOPS(OTHER_OWNER), "AccessDeniedException", NULL, "3.6 3.9 4.3",
	  "Kafka's user may not use a file", NULL },
	{ STOPS(OTHER_OWNER), "Could not read file", "LogLoader", "3.6 3.9 4.3",
	  "Kafka's user may not read a file", NULL },
	{ STOPS(IN_USE), "Failed to acquire lock on file .lock", NULL, "3.6 4.3",
	  "another Kafka runs on this log directory",
	  "stop the other process, or wait until it has shut down; do not delete .lock" },
	{ STOPS(IN_USE), "Socket server failed to bind to *Address already in use", NULL, "3.6 3.9 4.3",
	  "another process listens on the port",
	  "stop the other process, or change listeners" },

	/* ---- ids ---- */
	{ STOPS(OTHER_NODE_ID), "Stored node id * doesn't match previous node id", NULL, "3.9 4.3",
	  "node.id in the settings is not that of the disk", KEEP_THE_ID },
	{ STOPS(OTHER_NODE_ID), "Configured node.id * doesn't match stored node.id", NULL, "3.6",
	  "node.id in the settings is not that of the disk", KEEP_THE_ID },
	{ STOPS(OTHER_CLUSTER), "BrokerMetadata is not consistent across log.dirs", NULL, "3.6",
	  "the log directories of the node have different ids", NULL },
	{ STOPS(OTHER_CLUSTER), "Invalid cluster.id in: *Expected *, but read", NULL, "3.9 4.3",
	  "a log directory has another cluster id than the start script, or than the node's other directories",
	  "give the start script the id that was read, if that is your cluster; otherwise mount the right volume. Do not format it" },
	{ STOPS(BAD_PROPERTIES), "Error while reading meta.properties file", NULL, "3.9 4.3",
	  "meta.properties is corrupt", NULL },
	{ STOPS(BAD_PROPERTIES), "node ID not found in", NULL, "3.9 4.3",
	  "meta.properties is empty, or has no node id", NULL },
	{ STOPS(BAD_PROPERTIES), "Failed to find required property", "MetaProperties", "3.6",
	  "meta.properties lacks an id", NULL },
	{ STOPS(NO_PROPERTIES), "No readable meta.properties files found", NULL, "3.9 4.3",
	  "the log directory is not formatted, or has lost meta.properties", NULL },
	{ STOPS(NO_PROPERTIES), "No `meta.properties` found in", NULL, "3.6 3.9 4.3",
	  "a log directory is not formatted, or has lost meta.properties", NULL },

	/* ---- small files, and names ---- */
	{ STOPS(BAD_QUORUM_STATE), "Error while reading the Quorum status from the file", NULL, "3.9 4.3",
	  "quorum-state is corrupt", NULL },
	{ STOPS(BAD_QUORUM_STATE), "QuorumStateData", "FileQuorumStateStore", "4.3",
	  "a field of quorum-state is missing or corrupt", NULL },
	{ STOPS(NO_HEADER), "No FeatureLevelRecord for metadata.version was found", NULL, "4.3",
	  "bootstrap.checkpoint is empty or cut off", NULL },
	{ STOPS(BAD_EPOCHS), "checkpoint file *__cluster_metadata-0/leader-epoch-checkpoint", NULL, "3.6 3.9 4.3",
	  "leader-epoch-checkpoint of the metadata log is corrupt", NULL },
	{ STOPS(BAD_PROPERTIES), "metadata file *__cluster_metadata-0/partition.metadata", NULL, "3.9 4.3",
	  "partition.metadata of the metadata log is corrupt", NULL },
	{ STOPS(BAD_PARTITION_FILE), "Error while reading checkpoint file *leader-epoch-checkpoint", NULL, "3.9 4.3",
	  "leader-epoch-checkpoint of a partition is corrupt", NULL },
	{ STOPS(BAD_PARTITION_FILE), "Error while reading partition metadata file", NULL, "3.9 4.3",
	  "partition.metadata of a partition is corrupt", NULL },
	{ STOPS(BAD_PARTITION_FILE), "Error starting LogManager", "PartitionMetadataReadBuffer", "4.3",
	  "partition.metadata of a partition is cut off or corrupt", NULL },
	{ STOPS(BAD_PROPERTIES), "Got exception while starting SharedServer", "PartitionMetadataReadBuffer", "4.3",
	  "partition.metadata of the metadata log is cut off or corrupt", NULL },
	{ STOPS(BAD_OFFSETS_FILE), "Error while reading checkpoint file *-offset-checkpoint", NULL, "3.6 3.9 4.3",
	  "an offset checkpoint of the log directory is corrupt", NULL },
	{ STOPS(STRAY_FOLDER), "Found directory *is not in the form of topic-partition", NULL, "3.6 3.9 4.3",
	  "a folder in the log directory is no partition", NULL },
	{ STOPS(STRAY_FILE), "For input string: ", "offsetFromFile", "3.9 4.3",
	  "a segment or index has no offset in its name", NULL },
	{ STOPS(STRAY_FILE), "StringIndexOutOfBoundsException", "Snapshots", "3.9 4.3",
	  "a checkpoint has no offset in its name", NULL },

	/* ---- checkpoints and segments ---- */
	{ STOPS(CRC_MISMATCH), "Record is corrupt (stored crc = ", "fatal fault", "3.6 3.9 4.3",
	  "a batch of a checkpoint or of the metadata log is corrupt", NULL },
	{ STOPS(BAD_LENGTH), "Record size * is less than the minimum record overhead", "fatal fault", "3.9 4.3",
	  "a checkpoint or a segment is corrupt, often with zeros", NULL },
	{ STOPS(NO_HEADER), "No value present", "RecordsSnapshotReader", "3.9 4.3",
	  "the newest checkpoint is empty", NULL },
	{ STOPS(NO_FOOTER), "Unknown metadata version for FeaturesImage", NULL, "4.3",
	  "the state has no metadata.version, usually because the newest checkpoint is cut off", NULL },
	{ STOPS(NO_CHECKPOINT), "Inconsistent snapshot state: there must be a snapshot", NULL, "3.6 3.9 4.3",
	  "the checkpoint before the first segment is missing", NULL },
	{ STOPS(OFFSET_GAP), "Split operation is only permitted for segments with overflow", NULL, "3.9 4.3",
	  "the offset of a batch is corrupt", NULL },
	{ HARMS(CRC_MISMATCH), "Found invalid messages in log segment *__cluster_metadata-0", "stored crc", "3.6 3.9 4.3",
	  "the metadata log was corrupt, and Kafka has deleted everything after that place", NULL },
	{ HARMS(LOG_MISSING), "Found an orphaned index file *__cluster_metadata-0", NULL, "3.9 4.3",
	  "a segment of the metadata log is gone", NULL },
	{ HARMS(PUT_ASIDE), "marked stray and renamed to", NULL, "3.9 4.3",
	  "the metadata lacks a partition of this broker, which has put its records aside", NULL },
	{ HARMS(STRAY_PARTITION), "Found stray log dir", NULL, "3.6",
	  "the metadata lacks a partition of this broker, which deletes its records (3.6) or puts them aside", NULL },

	/* ---- records ---- */
	{ STOPS(WRONG_RELEASE), "No MetadataVersion with", NULL, "3.6 3.9 4.3",
	  "this release does not know the cluster's metadata.version", NULL },
	{ STOPS(WRONG_RELEASE), "Metadata has been lost because the following could not be represented", NULL, "3.9",
	  "metadata.version was lowered below what the state needs", NULL },
	{ STOPS(UNKNOWN_RECORD), "Unknown metadata id", NULL, "3.9 4.3",
	  "this release does not know a type of record", NULL },
	{ STOPS(UNKNOWN_FRAME), "due to unknown frame version", NULL, "3.9 4.3",
	  "a record does not begin like metadata", NULL },
	{ STOPS(TRAILING_BYTES), "byte(s) of garbage after", NULL, "3.9 4.3",
	  "a record is longer than its type allows", NULL },
	{ STOPS(BAD_FIELD), "Failed to deserialize record with type", NULL, "3.9 4.3",
	  "a record cannot be decoded", NULL },
	{ STOPS(DUPLICATE_TOPIC), "Found duplicate TopicRecord for", NULL, "3.6 3.9 4.3",
	  "the log creates a topic twice", NULL },
	{ STOPS(UNKNOWN_TOPIC), "Unable to delete topic with id *no such topic found", NULL, "3.9 4.3",
	  "the log deletes a topic that it does not have", NULL },
	{ STOPS(UNKNOWN_PARTITION), "Unable to find partition", "replay", "3.9 4.3",
	  "the log changes a partition that it does not have", NULL },
	{ STOPS(UNKNOWN_PARTITION), "but no partition with that id was found", NULL, "3.9",
	  "the log changes a partition that it does not have", NULL },
	{ STOPS(UNKNOWN_BROKER), "Tried to * broker *, but that broker was not registered", NULL, "3.9 4.3",
	  "the log changes a broker that it does not have", NULL },
	{ STOPS(NOTHING_THERE), "Unable to replay UnregisterBrokerRecord*no broker registration found", NULL, "3.9 4.3",
	  "the log removes a broker that it does not have", NULL },
	{ STOPS(UNKNOWN_BROKER), "Unable to replay *no broker registration found", NULL, "3.9",
	  "the log changes a broker that it does not have", NULL },
	{ STOPS(STALE_EPOCH), "did not match the current broker epoch", NULL, "3.9 4.3",
	  "the log changes an earlier registration of a broker", NULL },
	{ STOPS(STALE_EPOCH), "Unable to replay *no broker registration with that epoch found", NULL, "3.9",
	  "the log changes an earlier registration of a broker", NULL },
	{ STOPS(UNKNOWN_ACL), "Failed to find existing ACL with ID", NULL, "3.9 4.3",
	  "the log removes an ACL that it does not have", NULL },
	{ STOPS(PRODUCER_IDS_BACK), "Next Producer ID from replayed record", NULL, "3.9 4.3",
	  "the log gives out producer ids twice", NULL },
	{ STOPS(NESTED_TRANSACTION), "Encountered BeginTransactionRecord while already in a transaction", NULL, "3.9 4.3",
	  "a transaction of the log begins inside another", NULL },
	{ STOPS(NO_TRANSACTION), "without having seen a BeginTransactionRecord", NULL, "3.9 4.3",
	  "a transaction of the log lacks its beginning", NULL },
	{ STOPS(CONTROLLER_ENDS), "Unable to apply * record at offset * on standby controller", NULL, "3.6 3.9 4.3",
	  "a record of the log contradicts those before it", NULL },
	{ STOPS(REFUSED_SETTING), "Invalid value * for configuration", "Error starting LogManager", "3.9 4.3",
	  "a topic has a setting that this release refuses", NULL },

	/* ---- settings ---- */
	{ STOPS(BAD_SETTINGS), "Found unexpected metadata location in data directory", NULL, "3.6 3.9 4.3",
	  "the metadata log is in another directory than the settings say",
	  "set metadata.log.dir to the directory that has __cluster_metadata-0, or put that one first in log.dirs" },
	{ STOPS(OTHER_VOTERS), "Configured voter set: *is different from the voter set read from the state file", NULL, "3.6",
	  "controller.quorum.voters has changed",
	  "set the earlier voters again: a static quorum cannot change them" },
	{ STOPS(BAD_SETTINGS), "must be included in the set of voters", NULL, "3.9 4.3",
	  "this controller is not in controller.quorum.voters",
	  "give it the same controller.quorum.voters as the other nodes, and check node.id" },
	{ STOPS(BAD_SETTINGS), "controller.quorum.voters must contain a parseable set of", NULL, "3.9 4.3",
	  "the settings name no controllers",
	  "set controller.quorum.voters, or for a dynamic quorum controller.quorum.bootstrap.servers" },
	{ STOPS(BAD_SETTINGS), "Missing required configuration", "KafkaConfig", "3.9 4.3",
	  "a setting is missing", "add the setting that this line names" },
	{ STOPS(BAD_SETTINGS), "Invalid value * for configuration", "KafkaConfig", "3.9 4.3",
	  "a setting has an invalid value", "correct the setting that this line names" },

	/* ---- other nodes: the row that says most comes first ---- */
	{ WAITS(BAD_SETTINGS), "ResignedState(*voters=[]", NULL, "3.9 4.3",
	  "the quorum is static, but the settings lack controller.quorum.voters",
	  "set controller.quorum.voters on every node, in place of controller.quorum.bootstrap.servers" },
	{ WAITS(OTHER_CLUSTER), "Unexpected error INCONSISTENT_CLUSTER_ID", NULL, "3.9 4.3",
	  "the controllers have another cluster id than this node",
	  "check the addresses of the controllers; if they are right, give kmeta the disks of this node and of a controller" },
	{ WAITS(CANNOT_CONNECT), "UnknownHostException", "RaftManager", "3.9 4.3",
	  "the name of a controller does not resolve",
	  "check DNS, and the addresses in controller.quorum.voters or controller.quorum.bootstrap.servers; in Kubernetes, see whether that pod exists" },
	{ WAITS(CANNOT_CONNECT), "RaftManager*Connection to node * could not be established", NULL, "3.9 4.3",
	  "a controller cannot be reached",
	  "read the output of that controller; if it runs, check its port and the network" },
	{ WAITS(CANNOT_CONNECT), "we were unable to register with the controller quorum", NULL, "3.9 4.3",
	  "the broker found no active controller in time",
	  "read the output of the controllers, and ask them: kmeta HOST:PORT" },
};
/* clang-format on */

const struct failure *failure_at(size_t number)
{
	return number < sizeof(failures) / sizeof(*failures) ? &failures[number] : NULL;
}

bool failure_is_in(const struct failure *failure, struct kmeta_bytes line)
{
	for (const char *words = failure->words; *words;) {
		const size_t size = strcspn(words, "*");
		const uint8_t *at = line.size ? memmem(line.data, line.size, words, size) : NULL;

		if (!at)
			return false;
		line.size -= (size_t)(at - line.data) + size;
		line.data = at + size;
		words += size + (words[size] == '*');
	}
	return true;
}
