/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/codes.h: the codes of findings. kmeta/base.h includes it. */
#ifndef KMETA_CODES_H
#define KMETA_CODES_H

/*
 * Every fault that the library knows: identifier, severity, name, and what it means. Names, and
 * identifiers never change; a release adds new ones at the end. kmeta-verify(1) lists them.
 * KMETA_CODES(X) calls X(IDENTIFIER, SEVERITY, "name", "meaning", "cause", "advice") for each, so
 * that a program can build tables of its own:
 *
 *	#define PRINT(identifier, severity, name, meaning, cause, advice) \
 *		printf("%s: %s\n", name, meaning);
 *	KMETA_CODES(PRINT)
 *
 * "cause" also says what Kafka does about the fault, and "advice" what the user should do.
 */
/* clang-format off */
#define KMETA_CODES(X) \
	/* ---- outside of the log: files, memory, arguments ---- */ \
	X(CANNOT_READ, ERROR, "cannot-read", \
	  "a file or directory cannot be opened or read", \
	  "The path does not exist, permission was denied, or the disk reports an error. " \
	  "\"system_error\" is the errno. Data read before the error is still valid.", \
	  "Check the path, its permissions and the disk (dmesg). If the disk is failing, copy " \
	  "the readable data with ddrescue before doing anything else.") \
	X(CANNOT_WRITE, ERROR, "cannot-write", \
	  "a file or directory cannot be created or written", \
	  "The disk is full, permission was denied, or the file already exists. " \
	  "\"system_error\" is the errno. No partial output is left at that path.", \
	  "Free up space, or choose an unused path in a writable directory.") \
	X(NOT_A_LOG, ERROR, "not-a-log", \
	  "the path is not a metadata log", \
	  "The directory contains no segments, snapshots or metadata directory. kmeta expects " \
	  "the parent directory of __cluster_metadata-0, or a single file.", \
	  "Run kmeta on __cluster_metadata-0, on a file inside it, or on its parent directory.") \
	X(OUT_OF_MEMORY, ERROR, "out-of-memory", \
	  "there is not enough memory", \
	  "An allocation failed. Memory use depends on the size of the state and of individual " \
	  "batches. A corrupt length field cannot cause this error.", \
	  "Give kmeta more memory, or run it on fewer files at a time.") \
	X(BAD_ARGUMENT, ERROR, "bad-argument", \
	  "an option or input is invalid", \
	  "The message identifies the invalid option or input, and usually lists the accepted " \
	  "values.", \
	  "Correct the option or input as described in the message.") \
	X(STOPPED, NOTE, "stopped", \
	  "the operation was interrupted", \
	  "A callback cancelled the operation. The function's documentation says whether " \
	  "earlier results are valid.", \
	  "Rerun the operation to get the remaining results.") \
	X(FILE_CHANGED, WARNING, "file-changed", \
	  "a file was truncated, replaced or removed while being followed", \
	  "Kafka truncated the log, or deleted an old segment. This is reported only when " \
	  "following a log or refreshing a paged view.", \
	  "No action is needed if Kafka is running. Otherwise, find out what else is writing " \
	  "to the directory.") \
	/* ---- a live quorum ---- */ \
	X(CANNOT_CONNECT, ERROR, "cannot-connect", \
	  "no controller is reachable, or none is the quorum leader", \
	  "The port is closed, the network is down, TLS is enabled on one side only, or no " \
	  "leader is elected. Releases before 3.7 do not report the other controllers' " \
	  "addresses.", \
	  "Specify all controllers, using their controller listener ports. The message shows " \
	  "the error for each address.") \
	X(NOT_A_CONTROLLER, ERROR, "not-a-controller", \
	  "the port is not a controller listener", \
	  "Brokers do not serve the metadata log. See controller.listener.names for the " \
	  "correct listener.", \
	  "Use the controller listener port.") \
	X(ACCESS_REFUSED, ERROR, "access-refused", \
	  "authentication, certificate validation or authorization failed", \
	  "Reading the metadata log requires CLUSTER_ACTION permission on the cluster. kmeta " \
	  "retries only if an earlier attempt succeeded, because each failure logs an error on " \
	  "the server.", \
	  "Correct the password, certificate or permission named in the message.") \
	X(BAD_RESPONSE, ERROR, "bad-response", \
	  "invalid response from a server", \
	  "Another program is listening on that port, a proxy is altering the data, or the " \
	  "Kafka release is too new for this version of kmeta. The response was discarded.", \
	  "Check the host and port. If you run a newer Kafka release, upgrade kmeta.") \
	X(DIVERGING, ERROR, "diverging", \
	  "the backup has diverged from the quorum's log", \
	  "The quorum belongs to a different cluster, or it lost committed records and wrote " \
	  "new ones at those offsets.", \
	  "Keep the backup, and fetch into a new directory; kmeta diff --log shows where the " \
	  "two logs diverge.") \
	X(LOG_GONE, ERROR, "log-gone", \
	  "the quorum has deleted the requested part of the log", \
	  "Kafka deletes segments covered by its snapshots. Too much time has passed since the " \
	  "last fetch.", \
	  "Fetch the remaining records (kmeta fetch --over-gap), or fetch into a new directory.") \
	/* ---- bytes of a file: what follows cannot be trusted up to the next sound batch ---- */ \
	X(TRUNCATED, ERROR, "truncated", \
	  "the file ends inside a batch", \
	  "The last batch was only partially written, which is common after a crash. Kafka " \
	  "will truncate it on startup. If the file is not the newest segment, records have " \
	  "been lost.", \
	  "No action is needed if this is the newest segment. Otherwise, back up the " \
	  "directory, and compare it with another node.") \
	X(ZERO_TAIL, WARNING, "zero-tail", \
	  "the file ends in zeros, typical of a power failure or preallocation", \
	  "File systems leave zeros after a power failure, and Kafka preallocates files. No " \
	  "record is lost unless the zeros replaced a batch.", \
	  "If this is the newest segment, no action is needed; Kafka will truncate the zeros " \
	  "on startup. Otherwise, back up the directory first, because Kafka will delete all " \
	  "later segments.") \
	X(BAD_LENGTH, ERROR, "bad-length", \
	  "a batch length is below the header size or above the limit", \
	  "The length field is corrupt, or these bytes are not a batch at all. kmeta looks for " \
	  "the next batch with a valid checksum.", \
	  "Back up the directory before starting Kafka, because Kafka truncates corrupt " \
	  "segments and exits on a corrupt snapshot. Then compare the log with another node's, " \
	  "and check the disk.") \
	X(BAD_MAGIC, ERROR, "bad-magic", \
	  "the magic byte is not 2", \
	  "Metadata logs always use magic 2. Any other value indicates corruption, or a " \
	  "regular topic in a legacy message format.", \
	  "Back up the directory before starting Kafka, because Kafka truncates corrupt " \
	  "segments and exits on a corrupt snapshot. Then compare the log with another node's, " \
	  "and check the disk.") \
	X(CRC_MISMATCH, ERROR, "crc-mismatch", \
	  "stored and computed CRC-32C differ", \
	  "The batch is corrupt: at least one bit changed after the batch was written. Its " \
	  "records are readable, but cannot be trusted.", \
	  "Back up the directory before starting Kafka, because Kafka truncates corrupt " \
	  "segments and exits on a corrupt snapshot. Then compare the log with another node's, " \
	  "and check the disk.") \
	X(BAD_CODEC, ERROR, "bad-codec", \
	  "the compression codec is unknown or not included in this build", \
	  "The codec ID is corrupt, or the library was built without that codec.", \
	  "Use a kmeta build that includes the codec. If the codec ID is corrupt, follow the " \
	  "steps for crc-mismatch.") \
	X(BAD_PAYLOAD, ERROR, "bad-payload", \
	  "compressed records cannot be decompressed", \
	  "If the checksum is valid, the batch was written incorrectly. Kafka does not " \
	  "compress metadata.", \
	  "Back up the directory before Kafka starts, and recover these records from another " \
	  "node.") \
	X(TOO_LARGE, ERROR, "too-large", \
	  "decompressed records, or the fields of a record, exceed the limit", \
	  "The records decompress to more than 64 MiB, or a record has more than 65536 fields. " \
	  "Kafka's batches are at most 8 MiB.", \
	  "Treat the file as malicious or corrupt; Kafka does not write such a batch.") \
	/* ---- the records of a batch ---- */ \
	X(BAD_COUNT, ERROR, "bad-count", \
	  "the record count does not match the batch's content", \
	  "The record count in the batch header is wrong. kmeta reads all records that are " \
	  "present.", \
	  "Back up the directory before Kafka starts, and compare with another node.") \
	X(BAD_RECORD, ERROR, "bad-record", \
	  "a record's length fields are inconsistent", \
	  "The length of a key, value or header extends past the end of the record. The rest " \
	  "of the batch cannot be read.", \
	  "Back up the directory before Kafka starts, and recover these records from another " \
	  "node.") \
	X(BAD_OFFSET, ERROR, "bad-offset", \
	  "a record's offset does not match its position in the batch", \
	  "Kafka numbers the records in a batch consecutively. The record can still be read.", \
	  "Compare with another node; another program may have written the batch.") \
	X(SLACK, ERROR, "slack", \
	  "trailing bytes after a batch's last record", \
	  "The last record ends before the batch does. Kafka would not write such a batch.", \
	  "Compare with another node; another program may have written the batch.") \
	/* ---- the value of one record ---- */ \
	X(BAD_CONTROL_KEY, ERROR, "bad-control-key", \
	  "a control record has no usable key", \
	  "The key of a control record holds the record type, so the record cannot be " \
	  "identified without a key.", \
	  "Compare with another node; another program may have written the record.") \
	X(NO_VALUE, ERROR, "no-value", \
	  "a metadata record has no value", \
	  "Every metadata record must have a value, even NO_OP. Kafka fails on a record " \
	  "without one.", \
	  "Do not start Kafka from this log: it will fail on this record. Use another node's " \
	  "log.") \
	X(BAD_FRAME, ERROR, "bad-frame", \
	  "a record's frame version, type or version cannot be read", \
	  "The value is too short, or its header fields are corrupt.", \
	  "Do not start Kafka from this log: it will fail on this record. Use another node's " \
	  "log.") \
	X(UNKNOWN_FRAME, ERROR, "unknown-frame", \
	  "the frame version is unknown", \
	  "Release 2.8 wrote frame version 0; all later releases write 1.", \
	  "Do not start Kafka from this log: it will fail on this record. Use another node's " \
	  "log.") \
	X(UNKNOWN_RECORD, WARNING, "unknown-record", \
	  "the record type is unknown", \
	  "A newer release wrote the record. kmeta shows its raw bytes, but cannot apply it to " \
	  "the state.", \
	  "Upgrade kmeta, and do not start an older Kafka release on this directory.") \
	X(UNKNOWN_VERSION, WARNING, "unknown-version", \
	  "the record version is unknown", \
	  "A newer release wrote the record, perhaps with unknown fields.", \
	  "Upgrade kmeta, and do not start an older Kafka release on this directory.") \
	X(LATER_VERSION, WARNING, "later-version", \
	  "the record version is unknown, but matches the newest known layout", \
	  "A newer release wrote the record, or the version field is corrupt. Kafka decodes " \
	  "the record using the newest version it supports.", \
	  "Upgrade kmeta, and compare the record with another node's copy.") \
	X(BAD_FIELD, ERROR, "bad-field", \
	  "a record field cannot be read", \
	  "A length, a count or a boolean is inconsistent with the remaining bytes. The fields " \
	  "before it are valid.", \
	  "Do not start Kafka from this log: it will fail on this record. Use another node's " \
	  "log.") \
	X(TRAILING_BYTES, ERROR, "trailing-bytes", \
	  "trailing bytes after a record's last field", \
	  "The record is longer than its layout allows. Either it is corrupt, or another " \
	  "release wrote it with a different layout.", \
	  "Try setting --dialect to the release that wrote the log. If that fails, use another " \
	  "node's log.") \
	/* ---- meaning of records: Kafka's image throws on errors, only its controller objects to warnings ---- */ \
	X(UNKNOWN_TOPIC, ERROR, "unknown-topic", \
	  "a record refers to a topic that does not exist", \
	  "The topic's record is missing, or the topic was already deleted. A controller will " \
	  "exit with an exception.", \
	  "Do not start Kafka from this log: loading will fail here. Use another node's log or " \
	  "an earlier snapshot.") \
	X(UNKNOWN_PARTITION, ERROR, "unknown-partition", \
	  "a record changes a partition that does not exist", \
	  "A PARTITION_CHANGE_RECORD has no preceding PARTITION_RECORD. A controller will exit " \
	  "with an exception.", \
	  "Do not start Kafka from this log: loading will fail here. Use another node's log or " \
	  "an earlier snapshot.") \
	X(UNKNOWN_BROKER, ERROR, "unknown-broker", \
	  "a record changes a broker that is not registered", \
	  "The registration record is missing, or the broker was already unregistered. A " \
	  "controller will exit with an exception.", \
	  "Do not start Kafka from this log: loading will fail here. Use another node's log or " \
	  "an earlier snapshot.") \
	X(STALE_EPOCH, ERROR, "stale-broker-epoch", \
	  "a record's broker epoch does not match the registration", \
	  "The change was meant for an earlier registration of the broker. A controller will " \
	  "exit with an exception.", \
	  "Do not start Kafka from this log: loading will fail here. Use another node's log or " \
	  "an earlier snapshot.") \
	X(UNKNOWN_ACL, ERROR, "unknown-acl", \
	  "a record removes an ACL that does not exist", \
	  "The ACL was already removed, or its record is missing. A controller will exit with " \
	  "an exception.", \
	  "Do not start Kafka from this log: loading will fail here. Use another node's log or " \
	  "an earlier snapshot.") \
	X(BAD_VALUE, ERROR, "bad-value", \
	  "a field has a value that Kafka does not accept", \
	  "For example, leaderRecoveryState is 2, or the number of directories does not match " \
	  "the number of replicas.", \
	  "Do not start Kafka from this log: loading will fail here. Use another node's log or " \
	  "an earlier snapshot.") \
	X(NO_TRANSACTION, ERROR, "no-transaction", \
	  "a transaction ends without a begin record", \
	  "An END_TRANSACTION or ABORT_TRANSACTION record has no preceding BEGIN_TRANSACTION " \
	  "(KIP-868).", \
	  "Do not start Kafka from this log: loading will fail here. Use another node's log.") \
	X(NESTED_TRANSACTION, ERROR, "nested-transaction", \
	  "transactions are nested", \
	  "A BEGIN_TRANSACTION record appears while another transaction is still open " \
	  "(KIP-868).", \
	  "Do not start Kafka from this log: loading will fail here. Use another node's log.") \
	X(UNSUPPORTED, ERROR, "unsupported-record", \
	  "no Kafka release implements this record type", \
	  "ACCESS_CONTROL_RECORD is defined in every release, but no release replays it.", \
	  "Do not start Kafka from this log: loading will fail here. Another program wrote the " \
	  "record.") \
	X(DUPLICATE_TOPIC, WARNING, "duplicate-topic", \
	  "a new topic's name or ID is already in use", \
	  "Brokers accept the record. Since Kafka 3.6, controllers exit if the topic name is " \
	  "already in use.", \
	  "Compare with another node: earlier records may be missing.") \
	X(NOTHING_THERE, WARNING, "nothing-there", \
	  "a record removes something that does not exist", \
	  "The record has no effect on a broker. A controller that replays it will exit.", \
	  "Compare with another node: earlier records may be missing.") \
	X(OTHER_EPOCH, WARNING, "other-broker-epoch", \
	  "a broker is unregistered with the wrong epoch", \
	  "Brokers apply the record anyway, but a controller that replays it will exit.", \
	  "Compare with another node: earlier records may be missing.") \
	X(MISSING_RECORDS, ERROR, "missing-records", \
	  "the state is unknown, because records are missing", \
	  "A segment, a snapshot or the start of the log is missing. The message shows the " \
	  "nearest known state.", \
	  "Run kmeta on a directory that has the missing segment or a later snapshot, or use " \
	  "--partial.") \
	X(UNUSABLE_CHECKPOINT, ERROR, "unusable-checkpoint", \
	  "a snapshot is corrupt or incomplete, so kmeta used an older one", \
	  "Kafka picks the newest snapshot by file name, even if it is incomplete. Move a " \
	  "corrupt snapshot aside before starting Kafka.", \
	  "Before starting Kafka, move the corrupt snapshot aside, provided that an older " \
	  "snapshot and all later segments are valid.") \
	X(PRODUCER_IDS_BACK, WARNING, "producer-ids-back", \
	  "the next producer ID decreases", \
	  "Two producers may get the same ID. A controller that replays the record will exit.", \
	  "Compare with another node. Producer IDs may have been reused: restart any " \
	  "idempotent producers that started after this record.") \
	X(ODD_VALUE, WARNING, "odd-value", \
	  "a field has a value that Kafka never writes", \
	  "Kafka accepts this value, but never writes it. Either another program wrote the " \
	  "record, or a bit flipped before the checksum was computed.", \
	  "Compare with another node using kmeta diff. If both have the same value, find out " \
	  "which program wrote the record.") \
	/* ---- form of a record: Kafka reads it, but would not write it so ---- */ \
	X(TAGS_UNSORTED, WARNING, "tags-unsorted", \
	  "a record's tags are not in ascending order", \
	  "Kafka writes tagged fields in ascending order. Another program wrote the record.", \
	  "No action is needed if the record's content is correct. Otherwise, find out which " \
	  "program wrote it.") \
	X(TAG_REPEATED, WARNING, "tag-repeated", \
	  "a tag is duplicated; Kafka uses the last value", \
	  "Kafka never writes a tag twice. Another program wrote the record.", \
	  "No action is needed if the record's content is correct. Otherwise, find out which " \
	  "program wrote it.") \
	X(TAG_DEFAULT, WARNING, "tag-default", \
	  "a tagged field is written with its default value", \
	  "Kafka omits tagged fields that have their default value, so another program wrote " \
	  "the record.", \
	  "No action is needed if the record's content is correct. Otherwise, find out which " \
	  "program wrote it.") \
	X(BAD_BOOLEAN, WARNING, "bad-boolean", \
	  "a boolean is neither 0 nor 1", \
	  "Kafka reads any nonzero byte as true, but writes only 0 or 1.", \
	  "Compare with another node: a bit may have flipped.") \
	X(BAD_UTF8, WARNING, "bad-utf8", \
	  "a string is not UTF-8", \
	  "Java replaces invalid bytes with U+FFFD, so Kafka sees a different name.", \
	  "Compare with another node: a bit may have flipped.") \
	X(BAD_ATTRIBUTES, WARNING, "bad-attributes", \
	  "a batch has attributes that metadata logs never use", \
	  "For example, the batch is marked as transactional, or unused bits are set. Kafka " \
	  "ignores these attributes.", \
	  "Compare with another node: a bit may have flipped.") \
	X(BAD_TIME, WARNING, "bad-time", \
	  "a timestamp is negative, or inconsistent with its batch or snapshot", \
	  "A controller's clock was wrong, or the field was corrupted before the checksum was " \
	  "computed.", \
	  "Check the controllers' clocks, and compare with another node.") \
	/* ---- checkpoints ---- */ \
	X(NO_HEADER, ERROR, "no-header", \
	  "a snapshot does not begin with a header", \
	  "The beginning of the snapshot is missing, or the file is not a snapshot.", \
	  "Before starting Kafka, move the file aside, provided that an older snapshot and all " \
	  "later segments are complete.") \
	X(NO_FOOTER, ERROR, "no-footer", \
	  "a snapshot is incomplete: its footer is missing", \
	  "The snapshot was not written completely. Kafka will still load it, and the metadata " \
	  "will be incomplete.", \
	  "Before starting Kafka, move the file aside, provided that an older snapshot and all " \
	  "later segments are complete.") \
	X(SECOND_HEADER, ERROR, "second-header", \
	  "a snapshot has a second header", \
	  "Two snapshots were concatenated, or the file was partially overwritten.", \
	  "Before starting Kafka, move the file aside, provided that an older snapshot and all " \
	  "later segments are complete.") \
	X(BEHIND_FOOTER, ERROR, "behind-footer", \
	  "a snapshot has data after its footer", \
	  "Two snapshots were concatenated, or the file was partially overwritten.", \
	  "Before starting Kafka, move the file aside, provided that an older snapshot and all " \
	  "later segments are complete.") \
	X(OTHER_NAME, ERROR, "other-name", \
	  "a file's name does not match its content", \
	  "Kafka relies on the file name for a snapshot's end offset and epoch, and for a " \
	  "segment's base offset.", \
	  "If the file belongs in this directory, rename it to match its content (see kmeta " \
	  "dump).") \
	X(ODD_NAME, NOTE, "odd-name", \
	  "a file name does not follow Kafka's format", \
	  "Kafka ignores the file. If it belongs in this directory, restore its original name.", \
	  "No action is needed if this is just a copy. In a metadata directory, restore the " \
	  "original file name.") \
	X(NOT_FOR_SNAPSHOT, WARNING, "not-for-snapshot", \
	  "a snapshot contains an unexpected record type", \
	  "Kafka applies the record anyway when it loads the snapshot.", \
	  "Use another node's snapshot.") \
	X(PAST_LOG, ERROR, "past-log", \
	  "the offset in a file name is past the end of the log", \
	  "The end of the log is missing: no segment reaches the offset of a snapshot or an " \
	  "index.", \
	  "Look for the missing segment. Do not start this node as the only voter, or the " \
	  "missing records will be lost.") \
	X(LOG_BEHIND, NOTE, "log-behind", \
	  "a snapshot is newer than the log: Kafka will delete the log on the next startup", \
	  "The node stopped after fetching the snapshot but before deleting its log. Kafka " \
	  "will continue from the snapshot.", \
	  "No action is needed: this is normal when a follower catches up. If there are no " \
	  "other nodes, back up the log first.") \
	X(CHECKPOINT_DIFFERS, ERROR, "checkpoint-differs", \
	  "a snapshot does not match the replayed log", \
	  "A node that starts from the snapshot will have a different state than one that " \
	  "replays the log.", \
	  "Use kmeta diff to compare with another node and determine whether the snapshot or " \
	  "the log is correct. If the snapshot is wrong, move it aside before starting Kafka.") \
	X(LEFT_BEHIND, NOTE, "left-behind", \
	  "Kafka kept a deleted topic's config", \
	  "The node replayed a topic's creation, configs and deletion in a single " \
	  "MetadataDelta, as happens on startup. Kafka then keeps the configs, and applies " \
	  "them to a new topic with the same name.", \
	  "To clear the config on all nodes, set it with kafka-configs and then delete it.") \
	/* ---- other files of a directory ---- */ \
	X(BAD_INDEX, WARNING, "bad-index", \
	  "an index does not match its segment; Kafka will rebuild it on startup", \
	  "Harmless: Kafka will rebuild the index. Until then, lookups in the segment may be " \
	  "wrong.", \
	  "No action is needed: Kafka will rebuild the index. Check the disk if there are " \
	  "other signs of failure.") \
	X(OTHER_EPOCHS, ERROR, "other-epochs", \
	  "leader-epoch-checkpoint or quorum-state does not match the batches", \
	  "Kafka uses leader-epoch-checkpoint to tell followers where each epoch ends. A stale " \
	  "epoch in quorum-state is corrected automatically.", \
	  "Move leader-epoch-checkpoint aside while the node is stopped: Kafka will rebuild it " \
	  "from the log.") \
	X(BAD_EPOCHS, ERROR, "bad-epochs", \
	  "leader-epoch-checkpoint is malformed", \
	  "Kafka reads the file when it starts, and fails if a line is malformed.", \
	  "Move the file aside: Kafka will rebuild it from the log.") \
	X(BAD_QUORUM_STATE, ERROR, "bad-quorum-state", \
	  "quorum-state is malformed", \
	  "The file holds the node's vote and epoch. Kafka fails to start if it cannot be " \
	  "parsed.", \
	  "If the other voters are healthy, move the file aside on this node only. This " \
	  "discards the node's vote.") \
	X(BAD_PROPERTIES, ERROR, "bad-properties", \
	  "meta.properties or partition.metadata is malformed or inconsistent with the log", \
	  "Kafka compares the IDs in these files with its configuration and with each other " \
	  "when it starts.", \
	  "Copy the file from another node. If it is meta.properties, change node.id and " \
	  "directory.id to this node's own values.") \
	X(WAS_LONGER, NOTE, "log-was-longer", \
	  "a producer snapshot or a rotated segment shows that the log was longer", \
	  "Kafka writes a producer snapshot when it rolls a segment and on shutdown. An offset " \
	  "past the log end means that the last segment is missing, or that the log was " \
	  "truncated. So does a renamed copy of the newest segment, if that segment is empty.", \
	  "Check whether a segment is missing. If the node rejoined or truncated its log, no " \
	  "action is needed.") \
	X(BAD_PRODUCERS, WARNING, "bad-producer-state", \
	  "a producer state snapshot is corrupt", \
	  "NNN.snapshot holds producer state, not metadata. Kafka will delete it on the next " \
	  "startup, but the corruption points to a faulty disk or copy.", \
	  "Kafka will delete the file, so no repair is needed. Check the disk.") \
	X(LEFTOVER, NOTE, "leftover", \
	  "a leftover file that Kafka will delete on startup", \
	  "A write or a deletion was interrupted. The file only takes up space.", \
	  "No action is needed: Kafka will delete it on the next startup.") \
	/* ---- checks that were not made ---- */ \
	X(NOT_CHECKED, NOTE, "not-checked", \
	  "a check could not be run", \
	  "Another problem prevented the check, or there was nothing to compare with; see the " \
	  "message. The log may have undetected problems.", \
	  "Fix the reported problem, and verify again.") \
	X(OPEN_TRANSACTION, NOTE, "open-transaction", \
	  "the log ends inside a transaction", \
	  "The controller was writing a group of related records. A new leader will abort the " \
	  "transaction.", \
	  "No action is needed if the controller is running. Otherwise, the next leader will " \
	  "abort the transaction.") \
	/* ---- what Kafka says when it starts ---- */ \
	X(NO_CHECKPOINT, ERROR, "no-checkpoint", \
	  "the start of the log is missing, and no snapshot covers it", \
	  "Kafka keeps a snapshot at or after its log start offset, and refuses to start " \
	  "without one. A snapshot was deleted or not copied, or a segment is missing.", \
	  "Restore the snapshot from a backup or another node. Alternatively, if the other " \
	  "voters are healthy, move this node's segments aside and let the node fetch a " \
	  "snapshot.") \
	X(INSIDE_BATCH, ERROR, "inside-batch", \
	  "a snapshot ends inside a log batch", \
	  "Kafka writes snapshots only at batch boundaries. After loading this snapshot, Kafka " \
	  "will replay the whole batch, and will fail if the records cannot be applied twice.", \
	  "Move the snapshot aside, provided that an older snapshot and all later segments are " \
	  "valid.") \
	X(WRONG_RELEASE, ERROR, "wrong-release", \
	  "the feature levels are not supported by the specified Kafka release, or by any " \
	  "release", \
	  "Each release supports a range of levels for metadata.version and every other " \
	  "feature, and exits on a level outside that range. Release 4.0 and later require at " \
	  "least 3.3-IV3.", \
	  "Run a release that can start from the log; kmeta verify names them. If a feature " \
	  "level is too old, run Kafka 3.9 and upgrade the feature first. If no release " \
	  "supports the level, the log is corrupt.") \
	X(NO_VOTERS, ERROR, "no-voters", \
	  "the voter set is missing from the log", \
	  "With kraft.version 1 the log itself stores the voters (KIP-853). Without voters, no " \
	  "node can ever become leader.", \
	  "Use a directory or snapshot that contains the voter set.") \
	X(NEVER_LEADS, ERROR, "never-leads", \
	  "the only voter matches this node's node.id or directory.id, but not both", \
	  "Voters are identified by both node.id and directory.id. If only one matches, the " \
	  "node will start but wait forever for a leader.", \
	  "If this directory holds the voter's data, set directory.id in meta.properties to " \
	  "the voter's directory ID. Otherwise, use the voter's original directory.") \
	X(OTHER_VOTERS, ERROR, "other-voters", \
	  "the voters in quorum-state differ from the configuration", \
	  "Kafka 3.8 and earlier refuse to start if controller.quorum.voters does not match " \
	  "the quorum-state file.", \
	  "Restore the previous controller.quorum.voters. Alternatively, move quorum-state " \
	  "aside, but only if no other node could have become leader in the meantime.") \
	X(NO_PROPERTIES, ERROR, "no-properties", \
	  "a log directory has no meta.properties", \
	  "Kafka will not start with an unformatted log directory.", \
	  "Recreate meta.properties with the original node.id and cluster.id, and the " \
	  "directory.id from the voter set. Do not run kafka-storage format, which would start " \
	  "a new log.") \
	X(STRAY_FOLDER, NOTE, "stray-folder", \
	  "a log directory contains a non-partition subdirectory", \
	  "A broker will not start with such a directory (for example, lost+found); a " \
	  "controller-only node ignores it.", \
	  "Move the directory elsewhere, or point log.dirs at a subdirectory of the mount " \
	  "point.") \
	/* ---- nodes ---- */ \
	X(NODES_DIFFER, ERROR, "nodes-differ", \
	  "two nodes have different batches at the same offset", \
	  "One node's log was modified manually, or the node followed a different leader. " \
	  "Committed records must be identical on all nodes.", \
	  "Back up both logs, and run kmeta diff --log to see where they diverge. For " \
	  "committed offsets, trust the majority.") \
	X(STATES_DIFFER, WARNING, "states-differ", \
	  "two nodes have different states at the same offset", \
	  "The logs are the same, but one node's snapshot differs: that node has different " \
	  "configs or registrations than the rest.", \
	  "Run kmeta verify on each node separately to compare its snapshots with its log. " \
	  "Then, provided that the other nodes are healthy, stop the affected node and empty " \
	  "its metadata directory so that it fetches the metadata again.") \
	X(OTHER_CLUSTER, ERROR, "other-cluster", \
	  "a node has a different cluster.id than the others", \
	  "The node was reformatted, or the directory belongs to another cluster. The other " \
	  "nodes will reject it with INCONSISTENT_CLUSTER_ID.", \
	  "Do not start this node until you have found its correct log directory.") \
	X(SAME_NODE, WARNING, "same-node-id", \
	  "two directories have the same node.id", \
	  "Nodes with the same ID conflict with each other in the quorum.", \
	  "Assign each node a unique ID before starting any of them.") \
	X(SAME_DIRECTORY, NOTE, "same-directory", \
	  "two directories have the same node.id and directory.id", \
	  "One directory is a copy of the other. Never run Kafka on both.", \
	  "Start Kafka on only one of the directories.") \
	X(OTHER_DIRECTORY, WARNING, "other-directory-id", \
	  "a directory ID does not match the voter set", \
	  "The disk was replaced or reformatted. The node is an observer until the voter is " \
	  "removed and added again (kafka-metadata-quorum, KIP-853).", \
	  "Replace the old voter with this node, using kafka-metadata-quorum remove-controller " \
	  "and add-controller.") \
	/* ---- order of the log ---- */ \
	X(EPOCH_BACK, ERROR, "epoch-back", \
	  "a leader epoch decreases, or rises without a leader change", \
	  "An epoch begins with a leader change, and never decreases. A bit has flipped, or the " \
	  "batches were reordered, or come from another log.", \
	  "Back up the directory first. Batches from two logs may be mixed: compare with " \
	  "another node.") \
	X(BAD_BASE, ERROR, "bad-base-offset", \
	  "a batch has a negative base offset, or its last offset overflows", \
	  "No checksum covers the base offset, so a single flipped bit may be the cause.", \
	  "Back up the directory before Kafka starts, and compare with another node.") \
	X(BAD_DELTA, ERROR, "bad-offset-delta", \
	  "a batch's last offset does not match its record count", \
	  "The last offset must equal the base offset plus the record count minus one.", \
	  "Back up the directory before Kafka starts, and compare with another node.") \
	X(OFFSET_GAP, ERROR, "offset-gap", \
	  "there is a gap in the offsets", \
	  "Records are missing. A valid metadata log has no gaps, so the state may be " \
	  "incomplete.", \
	  "Look for the missing segment. Back up the directory before starting Kafka, which " \
	  "may delete the records after the gap.") \
	X(GAP_AT_END, ERROR, "gap-at-end", \
	  "an empty segment follows a gap", \
	  "Kafka derives the log end offset from the segment's file name. In 3.8 and later, " \
	  "the quorum will have no leader, because the log reader waits for the missing " \
	  "records.", \
	  "Look for the missing segment. If it cannot be found, move the empty segment and its " \
	  "indexes aside.") \
	X(OFFSET_OVERLAP, ERROR, "offset-overlap", \
	  "offsets decrease", \
	  "Batches were written twice, or segments overlap. Kafka may crash, or delete the segment.", \
	  "Back up the directory first, and compare with another node.") \
	/* ---- later ones: programs have the numbers of those above compiled in ---- */ \
	X(INSIDE_TRANSACTION, ERROR, "inside-transaction", \
	  "a snapshot ends inside a metadata transaction", \
	  "Kafka never writes a snapshot inside a transaction. After loading this snapshot, it " \
	  "will read an end record with no matching begin record, and exit.", \
	  "Move the snapshot aside, provided that an older snapshot and all later segments are " \
	  "valid.") \
	X(UNREADABLE, ERROR, "unreadable", \
	  "part of a file is unreadable", \
	  "The cause is a bad sector or a file system checksum error; \"system_error\" is the " \
	  "errno. kmeta reads the rest of the file, but Kafka will fail on the unreadable " \
	  "range.", \
	  "Check dmesg, and copy the readable data with ddrescue before doing anything else. " \
	  "Then use kmeta salvage to recover the missing batches from other nodes.") \
	X(CONTROLLER_ENDS, WARNING, "controller-ends", \
	  "a record is accepted by brokers, but crashes controllers", \
	  "Controllers validate records more strictly than brokers do during replay, and exit " \
	  "on any error.", \
	  "Do not start a controller from this log. Use another node's log, or write the state " \
	  "as a snapshot with kmeta recover and verify the result.") \
	X(NEEDS_UNSTABLE, NOTE, "needs-unstable", \
	  "a feature level is unstable in this release (for testing only)", \
	  "By default, an unstable feature level makes controllers exit and prevents brokers " \
	  "from registering.", \
	  "Use a later Kafka release, or set unstable.feature.versions.enable=true. If that " \
	  "config is already set, run kmeta verify with --unstable.") \
	X(LOG_MISSING, ERROR, "log-missing", \
	  "the segments are missing or empty, although the node previously had a log", \
	  "The *.log files were deleted or not copied. Kafka will start from the newest " \
	  "snapshot (or an empty state), without any later records.", \
	  "Look for a copy of the segments (check the brokers too). Start this node only after " \
	  "the other voters have elected a leader.") \
	X(STRAY_FILE, WARNING, "stray-file", \
	  "a segment, index or snapshot file has an invalid name (no offset)", \
	  "Kafka parses the offset from each of these file names on startup, and exits if a " \
	  "name is invalid.", \
	  "Move the file out of the directory.") \
	X(DISK_FULL, WARNING, "disk-full", \
	  "the file system has no space or no inodes left", \
	  "Kafka writes files on every startup. It memory-maps its index files, so it may " \
	  "crash with an InternalError that does not mention the disk.", \
	  "Free up space, but do not delete anything in the metadata directory. No action is " \
	  "needed if this is just a copy.") \
	X(DISK_NEARLY_FULL, NOTE, "disk-nearly-full", \
	  "there is enough disk space for Kafka to start, but not for the index files and a " \
	  "snapshot", \
	  "Kafka exits when it cannot write its metadata log.", \
	  "Free up space, but do not delete anything in the metadata directory.") \
	X(READ_ONLY, NOTE, "read-only", \
	  "the file system is mounted read-only, or a file lacks owner read/write permission", \
	  "Kafka opens all segments and indexes for writing, and exits if it cannot. The " \
	  "kernel remounts a file system read-only after disk errors.", \
	  "No action is needed if this is just a copy, or if Kafka uses a different mount. " \
	  "Otherwise check dmesg, or the file permissions.") \
	X(OTHER_OWNER, WARNING, "other-owner", \
	  "file ownership is inconsistent, so Kafka may be unable to access a file", \
	  "This is common after copying files as root. If Kafka runs as the user who owns the " \
	  "other files, it will exit, unless an ACL or group membership grants access.", \
	  "Use chown -R to make the Kafka user the owner of the files.") \
	X(SETTING_DROPPED, NOTE, "setting-dropped", \
	  "Kafka dropped an unsupported config from a snapshot", \
	  "Since release 4.2.1, Kafka drops unknown topic, group and client metrics configs " \
	  "when it replays the log.", \
	  "No action is needed: the config has no effect in that release.") \
	X(VOTERS_REPLACED, NOTE, "voters-replaced", \
	  "a log still lists the voters from before a restore", \
	  "A restore writes the new voters to a snapshot, not to the log. Nodes that kept " \
	  "their log follow the new leader, and learn the voter set when it next changes.", \
	  "This is expected on a broker after a restore. Otherwise, compare with a voter's log.") \
	X(UNKNOWN_FEATURE, WARNING, "unknown-feature", \
	  "unknown feature or feature level", \
	  "The feature was set by a newer Kafka release or another distribution. No known " \
	  "release can start from this log.", \
	  "Roll back to the Kafka version that last ran on this node. If kmeta supports that " \
	  "version, restore the log from another node.") \
	X(UNKNOWN_TAG, NOTE, "unknown-tag", \
	  "a record has an unknown tagged field", \
	  "The field was written by a newer release or another distribution. Kafka ignores " \
	  "unknown tagged fields.", \
	  "No action is needed. kmeta recover preserves these fields only with --keep-log.") \
	X(DEFINED_RECORD, NOTE, "defined-record", \
	  "a record was decoded with a definition from --schemas", \
	  "kmeta can print the record, but does not know its effect on the state.", \
	  "No action is needed if the definitions match the Kafka version that the cluster " \
	  "runs.") \
	X(RECORDED_GAP, NOTE, "recorded-gap", \
	  "a backup is missing records that the quorum had already deleted", \
	  "kmeta fetch --over-gap skipped these records and noted the gap in fetch.json. The " \
	  "state is unknown from the gap up to the next snapshot.", \
	  "No action is needed. To avoid gaps, fetch more often than the quorum deletes old " \
	  "segments.") \
	X(BAD_OFFSETS_FILE, ERROR, "bad-offset-checkpoint", \
	  "an offset checkpoint in a log directory is corrupt", \
	  "A broker reads recovery-point-offset-checkpoint and three similar files on startup. " \
	  "If one is malformed, the log directory goes offline; if it is the only log " \
	  "directory, the broker exits.", \
	  "Move the file aside while Kafka is stopped: the broker will recreate it.") \
	X(BAD_PARTITION_FILE, ERROR, "bad-partition-file", \
	  "a partition's partition.metadata or leader-epoch-checkpoint is corrupt", \
	  "The log directory will go offline. If it is the only log directory, the broker will " \
	  "exit.", \
	  "If leader-epoch-checkpoint is corrupt, move it aside. If partition.metadata is " \
	  "corrupt, recreate it with the correct topic ID, or the broker will treat the " \
	  "partition as stray. Run 'kmeta DIR' to get the commands.") \
	X(STRAY_PARTITION, ERROR, "stray-partition", \
	  "a non-empty partition will be marked as stray or deleted on the next startup", \
	  "The partition is not in the metadata log, or its directory does not have the " \
	  "topic's ID. A broker renames such a directory to NAME-stray; release 3.6 deletes it.", \
	  "Do not start any node yet. Run 'kmeta DIR' to see how to preserve the records.") \
	X(PUT_ASIDE, ERROR, "partition-put-aside", \
	  "a non-empty partition directory is marked as stray or scheduled for deletion", \
	  "A broker was started with metadata that did not include the topic. Brokers ignore " \
	  "NAME-stray directories and delete NAME-delete directories.", \
	  "Stop Kafka. Run 'kmeta DIR' to see how to restore the records.") \
	X(UNUSED_PARTITION, NOTE, "unused-partition", \
	  "a partition is still on disk after being deleted or moved to another broker", \
	  "The broker was down when the partition was removed. It will mark the directory as " \
	  "stray on startup, but will not delete it.", \
	  "No action is needed. If you do not need the records, you can delete the directory " \
	  "to free space.") \
	X(OTHER_NODE_ID, ERROR, "other-node-id", \
	  "the node ID in meta.properties does not match the log or the configuration", \
	  "Kafka exits if node.id differs between meta.properties and the configuration. If " \
	  "node.id was changed in both places, the broker will treat all partitions as stray, " \
	  "because they are assigned to the old ID.", \
	  "Restore the node's previous ID in meta.properties and in the configuration.") \
	X(REFUSED_SETTING, NOTE, "refused-setting", \
	  "a topic has a config value that some releases reject", \
	  "A broker validates all topic configs on startup, and exits if a value is invalid.", \
	  "Change the value with kafka-configs.sh before starting an affected release.") \
	X(NOT_WRITABLE, NOTE, "not-writable", \
	  "the current user cannot write to a file that Kafka needs to modify", \
	  "If Kafka runs as the same user as kmeta, it will exit with \"Permission denied\".", \
	  "No action is needed if Kafka runs as the file's owner. Otherwise, change the owner " \
	  "with chown -R.") \
	X(BAD_SETTINGS, ERROR, "bad-settings", \
	  "the server configuration is invalid, or does not match the log directory", \
	  "Kafka checks server.properties when it starts. A controller in a static quorum must " \
	  "also be listed in controller.quorum.voters.", \
	  "Fix the configuration; do not modify the log directory.") \
	X(ODD_SETTINGS, WARNING, "odd-settings", \
	  "the server configuration is inconsistent with the log or with the other nodes", \
	  "Kafka will start, but the voters may be unable to reach each other, or may disagree " \
	  "on what counts as a majority.", \
	  "Fix the configuration, unless a proxy maps the port or the voters are being changed.") \
	X(IN_USE, ERROR, "in-use", \
	  "another process is using the server's log directory or port", \
	  "Usually, a previous instance of the server is still running or shutting down. This " \
	  "problem can be detected only from the server log.", \
	  "Stop the other process, or wait for it to exit. Do not delete .lock: two servers " \
	  "sharing a directory will corrupt it.") \
	X(MISSING_PARTITION, ERROR, "missing-partition", \
	  "a replica that may become leader is missing acknowledged records or its entire " \
	  "directory", \
	  "The broker silently recreates a missing partition directory. If that replica then " \
	  "becomes leader, the followers will truncate their logs to match.", \
	  "Do not start any node yet. Run kmeta on all nodes' log directories. If another " \
	  "replica has the records, kmeta recover will make that replica the leader.") \
	X(ODD_PARTITION_FILE, ERROR, "odd-partition-file", \
	  "a partition's segment or index file has an invalid name (no offset)", \
	  "The broker parses the offset from each of these file names on startup, and exits if " \
	  "a name is invalid.", \
	  "Move the file out of the directory.") \
	X(PARTITION_TWICE, ERROR, "partition-twice", \
	  "the same partition exists in two log directories of a node", \
	  "The directory was copied, or a failed disk came back. The broker will exit.", \
	  "Move the copy with fewer records out of its log directory. Run 'kmeta DIR...' to " \
	  "get the commands.") \
	X(QUORUM_AT_RISK, WARNING, "quorum-at-risk", \
	  "all files are valid, but the voters may elect a leader with an incomplete log, or " \
	  "no leader at all", \
	  "A voter has an empty or outdated log, or is unreachable. This finding is reported " \
	  "only by kmeta verify.", \
	  "Start the nodes in the order shown by 'kmeta DIR...'.") \
	X(TOO_FEW_REPLICAS, WARNING, "too-few-replicas", \
	  "a server is rejecting requests because there are not enough replicas", \
	  "By default, Kafka's internal topics require three brokers. This problem can be " \
	  "detected only from the server log.", \
	  "Start the missing brokers, or lower the config named in the message.") \
	X(NO_CHECKSUM, WARNING, "no-checksum", \
	  "a text dump cannot be verified against its checksums", \
	  "The dump has no checksums, contains a partial batch, or omits data covered by a " \
	  "checksum.", \
	  "Verify the original files, or the output of kmeta dump --json --batch " \
	  "--show-secrets.") \
	X(UNFLUSHED_RECORDS, WARNING, "unflushed-records", \
	  "a replica has lost records that were not flushed before an unclean stop", \
	  "Kafka acknowledges records before they are on disk, so a host reset can lose those " \
	  "above the recovery point. The replica fetches them again if another replica in the " \
	  "ISR has them. This finding is reported only by kmeta verify --before-start.", \
	  "If the other nodes are running, add --ask-quorum to the check. Otherwise, run " \
	  "kmeta on all nodes' log directories before you start any node.") \
	X(LEFTOVER_PARTITION, WARNING, "leftover-partition", \
	  "a partition's topic is not in the metadata log, and was probably deleted", \
	  "A broker that catches up from a snapshot does not receive the record that deleted a " \
	  "topic. It will mark the directory as stray on startup; release 3.6 deletes it.", \
	  "No action is needed if the topic was deleted. Otherwise, run kmeta on all nodes' " \
	  "log directories.") \
	X(PARTITION_GAP, WARNING, "partition-gap", \
	  "the only replica of a partition lacks segments before its end", \
	  "A segment was deleted together with its indexes, so consumers skip its records. A " \
	  "start loses nothing more. This finding is reported only by kmeta verify " \
	  "--before-start; other checks report missing-partition.", \
	  "Stop the broker, and restore the segments from a backup if you have one.")
/* clang-format on */

/*
 * The faults as numbers: KMETA_CRC_MISMATCH, KMETA_OFFSET_GAP and so on, in the order of
 * KMETA_CODES. KMETA_SOUND, which is 0, means that nothing is wrong, and KMETA_CODE_COUNT is the
 * size of a table with a row for each code. The numbers stay the same as long as the first number
 * of the release does; store names for longer.
 */
#define KMETA_CODE_(name, severity, text, meaning, cause, advice) KMETA_##name,
enum kmeta_code { KMETA_SOUND, KMETA_CODES(KMETA_CODE_) KMETA_CODE_COUNT };
#undef KMETA_CODE_

#endif
