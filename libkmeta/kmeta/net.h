/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kmeta/net.h: fetches the metadata log of a live quorum, as a stream of batches and checkpoints.
 *
 * Since release 3.3 any permitted client can fetch the metadata log from the leader's controller
 * listener, byte for byte (KIP-595, KIP-630). A program that counts the committed batches of a
 * quorum:
 *
 *	static int count_batches(const char *addresses)
 *	{
 *		struct kmeta_quorum *quorum;
 *		struct kmeta_checkpoint_id from;
 *		struct kmeta_batch batch;
 *		struct kmeta_finding why;
 *		enum kmeta_status status;
 *		int count = 0;
 *
 *		if (kmeta_quorum_open(&quorum, addresses, NULL, &why) != KMETA_OK)
 *			return -1;
 *		status = kmeta_quorum_begin(quorum, false, &from, &why);
 *		if (status == KMETA_OK)
 *			kmeta_quorum_seek(quorum, from.end_offset, from.epoch);
 *		while (status == KMETA_OK &&
 *		       (status = kmeta_quorum_next(quorum, 0, &batch, NULL, &why)) == KMETA_OK)
 *			count++;
 *		kmeta_quorum_close(quorum);
 *		return status == KMETA_END ? count : -1;
 *	}
 *
 * The library does not trust what a server sends: it checks lengths and counts, and returns a batch
 * only if its checksum is right and its offset is the next. The client does not take part in the
 * quorum: its replica id is -1, and it sends one request at a time. After an error of the network
 * the library tries again, with growing pauses. After a refused login, certificate or permission it
 * does so only if that has worked before: a restarted controller refuses until there is a leader.
 */
#ifndef KMETA_NET_H
#define KMETA_NET_H

#include <kmeta/record.h>

#ifdef __cplusplus
extern "C" {
#endif

/*
 * A quorum to read from; close it with kmeta_quorum_close(). Its "leader" and "leader_epoch" are what
 * the servers said last, and "kraft_version" is -1. Private members follow, so the calls take only the
 * pointer from kmeta_quorum_open(), never a copy or the result of kmeta_image_quorum().
 */
struct kmeta_quorum;

/* How to read a quorum. Set "size" to sizeof the struct and leave the rest zero for plaintext. */
struct kmeta_quorum_options {
	/* sizeof(struct kmeta_quorum_options) */
	size_t size;

	/*
	 * A properties file as for --command-config of Kafka's own tools: security.protocol,
	 * sasl.mechanism, sasl.jaas.config, ssl.truststore.*, ssl.keystore.* and so on. Values may
	 * hold ${env:NAME}, and references to Kafka's own config providers.
	 * The library reads a regular file again for each connection, and
	 * overwrites the secrets in memory once it is connected. It keeps the content of a pipe
	 * until the quorum is closed. NULL: plaintext.
	 */
	const char *properties;

	/*
	 * The id that the cluster must have, as Kafka prints it. NULL: any, but it must not change.
	 */
	const char *cluster_id;

	/*
	 * How many milliseconds to wait for a connection, for a response, and until a leader is
	 * found. 0: 30000. The system's own look-up of a host name may take longer.
	 */
	int64_t timeout;

	/* The most bytes to fetch in a second. 0: no limit. */
	int64_t most_per_second;

	/*
	 * Once a leader was found, never give up looking for the next one: for a program that
	 * follows a quorum through restarts.
	 */
	bool endless;

	/* A file descriptor above 0 that becomes readable when the calls must stop. 0: none. */
	int stop;

	/*
	 * Called with a line of text when the leader is found, lost or replaced, and for each
	 * property that is ignored. May be NULL.
	 */
	void (*note)(void *context, const char *message);

	/* Passed to "note". */
	void *context;
};

/*
 * Opens a quorum. "addresses" are those of controllers (the listener in controller.listener.names),
 * as HOST:PORT or [ADDRESS]:PORT, between commas; ID@ or LISTENER:// may come first.
 * From release 3.7 on one is enough. The call reads
 * the properties and does not connect yet. Strings are copied.
 *
 * OK: "quorum" is set, and the caller closes it. FAILED: KMETA_BAD_ARGUMENT for an address or a
 * property, KMETA_CANNOT_READ, KMETA_OUT_OF_MEMORY.
 */
KMETA_CHECKED enum kmeta_status kmeta_quorum_open(struct kmeta_quorum **quorum,
                                                  const char *addresses,
                                                  const struct kmeta_quorum_options *options,
                                                  struct kmeta_finding *why);

/* Closes all connections, overwrites secrets, and frees the object. NULL is fine. */
KMETA_API void kmeta_quorum_close(struct kmeta_quorum *quorum);

/*
 * What the quorum's servers have said so far: unknown numbers are -1, unknown texts empty. The
 * texts belong to the quorum and are valid until the next call on it.
 */
struct kmeta_quorum_info {
	const char *cluster_id; /* that of the options, if the servers do not tell it */
	const char *leader_address;
	int32_t leader, epoch;
	int64_t high_watermark; /* the offset after the last committed record */
	int64_t log_start;      /* the first offset that the leader still has */
};

KMETA_API struct kmeta_quorum_info kmeta_quorum_about(const struct kmeta_quorum *quorum);

/*
 * Returns the address HOST:PORT of a known controller by its number, from 0 on: first those that
 * the caller named, then those that the servers named. NULL: there are no more. Valid until the
 * next call on the quorum.
 */
KMETA_API const char *kmeta_quorum_address(const struct kmeta_quorum *quorum, size_t number);

/*
 * Names a checkpoint: its state is that of all records below the end offset. The epoch is that of
 * the last of them.
 */
struct kmeta_checkpoint_id {
	int64_t end_offset; /* 0: no checkpoint, the log is complete */
	int32_t epoch;
};

/*
 * Finds the checkpoint to begin with: the oldest one from which the leader's log goes on, or the
 * newest one if "newest" is true. { 0, 0 }: the log that the leader gives needs none. The log of a
 * restarted leader begins at no checkpoint, and only its newest one can be found; "log_start" of
 * kmeta_quorum_about() is then lower.
 *
 * OK: "from" is set. FAILED: KMETA_CANNOT_CONNECT, KMETA_NOT_A_CONTROLLER, KMETA_ACCESS_REFUSED,
 * KMETA_OTHER_CLUSTER, KMETA_BAD_RESPONSE, KMETA_STOPPED and so on.
 */
KMETA_CHECKED enum kmeta_status kmeta_quorum_begin(struct kmeta_quorum *quorum, bool newest,
                                                   struct kmeta_checkpoint_id *from,
                                                   struct kmeta_finding *why);

/*
 * A function of the caller that gets a checkpoint piece by piece, in order. If the connection
 * breaks, the checkpoint begins again with position 0. Return false to stop: the call then fails
 * with KMETA_STOPPED.
 */
typedef bool kmeta_checkpoint_write(void *context, int64_t position, struct kmeta_bytes bytes,
                                    int64_t total);

/*
 * Fetches the checkpoint that kmeta_quorum_begin() found, byte for byte. Its content is not
 * checked: read it with kmeta_source_open().
 *
 * OK: "write" got all of it. END: the leader has deleted it. FAILED: as above.
 */
KMETA_CHECKED enum kmeta_status kmeta_quorum_checkpoint(struct kmeta_quorum *quorum,
                                                        struct kmeta_checkpoint_id id,
                                                        kmeta_checkpoint_write *write,
                                                        void *context, struct kmeta_finding *why);

/*
 * Sets the offset that kmeta_quorum_next() returns next. "last_epoch" is the epoch of the record
 * before it: that of the checkpoint which ends there, or 0 at the start of the leader's log. It
 * does not connect.
 */
KMETA_API void kmeta_quorum_seek(struct kmeta_quorum *quorum, int64_t offset, int32_t last_epoch);

/*
 * Returns the next committed batch. It returns none above the high watermark, since another leader
 * may replace those. "wait" is how many milliseconds to wait for a batch at the high watermark, 0
 * for not at all. "bytes", unless NULL, is set to the batch as it is in the leader's log. The batch
 * and its bytes are valid until the next call. Its records are not decompressed: Kafka does not
 * compress its metadata log. From release 3.6 on, a leader with a checkpoint withholds a batch that
 * has only offset 0: the stream then begins at offset 1.
 *
 * OK: "batch" is set. END: there is none yet. FAILED: KMETA_DIVERGING or KMETA_LOG_GONE if the
 * leader's log does not have the offset, KMETA_CRC_MISMATCH if the checksum of a batch stayed wrong
 * after several fetches, or as above.
 */
KMETA_CHECKED enum kmeta_status kmeta_quorum_next(struct kmeta_quorum *quorum, int64_t wait,
                                                  struct kmeta_batch *batch,
                                                  struct kmeta_bytes *bytes,
                                                  struct kmeta_finding *why);

/* A voter or an observer of the quorum. */
struct kmeta_quorum_replica {
	int32_t id;
	bool is_voter;
	uint8_t directory[16]; /* all zero: unknown, as before release 3.9 */
	int64_t end_offset;    /* of its log, as far as the leader knows; -1: unknown */

	/*
	 * When it last fetched, and when it last had all of the log: milliseconds since 1970 by the
	 * leader's clock. -1: unknown.
	 */
	int64_t last_fetch, last_caught_up;

	/* "CONTROLLER://host:9093", several between commas; empty: unknown. */
	char endpoints[512];
};

/* A quorum as its leader sees it (DescribeQuorum, KIP-595, KIP-836, KIP-853). */
struct kmeta_quorum_status {
	char cluster_id[64]; /* empty: unknown */
	int32_t leader, epoch;
	int64_t high_watermark;
	int64_t leader_time; /* the leader's clock, milliseconds since 1970; -1: unknown */
	struct kmeta_quorum_replica *replicas; /* voters first */
	size_t count;
};

/*
 * Asks the leader for the state of its quorum. Brokers answer too. A refused login or permission is
 * tried once at each address.
 *
 * OK: "status" is set, and the caller releases it. FAILED: as above.
 */
KMETA_CHECKED enum kmeta_status kmeta_quorum_describe(struct kmeta_quorum *quorum,
                                                      struct kmeta_quorum_status *status,
                                                      struct kmeta_finding *why);

/*
 * After a call has found no leader: returns an address that it tried, why that failed, and whether a
 * controller answered there. The quorum owns the texts. NULL: there are no more.
 */
KMETA_API const char *kmeta_quorum_tried(const struct kmeta_quorum *quorum, size_t index,
                                         const char **reason, bool *answers);

/* Frees what a status holds, and sets it to { 0 }. */
KMETA_API void kmeta_quorum_status_release(struct kmeta_quorum_status *status);

#ifdef __cplusplus
}
#endif

#endif
