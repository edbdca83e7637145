/* SPDX-License-Identifier: Apache-2.0 */
/*
 * classes.c: says which changes of each dynamic setting are harmless: they delete no record, weaken
 * no promise about one, and give no right. tools/lint names the settings that have no class here.
 */
#include <stdio.h>

#include "cluster/alter/parts.h"
#include "core/record/settings.h"

/* clang-format off */
const struct alter_class alter_classes[] = {
	{ "retention.ms", ORDER_LARGER, "retention time may decrease", true },
	{ "retention.bytes", ORDER_LARGER, "retention size may decrease", true },
	{ "local.retention.ms", ORDER_LARGER, "local retention time may decrease", true },
	{ "local.retention.bytes", ORDER_LARGER, "local retention size may decrease", true },
	{ "delete.retention.ms", ORDER_LARGER, "tombstones may be deleted sooner", true },
	{ "min.compaction.lag.ms", ORDER_LARGER, "compaction may begin sooner", true },
	{ "max.compaction.lag.ms", ORDER_LARGER, "compaction may be forced sooner", true },
	{ "min.cleanable.dirty.ratio", ORDER_LARGER, "compaction may begin sooner", true },
	{ "cleanup.policy", ORDER_SAME, "the cleanup policy changes", true },
	{ "message.timestamp.type", ORDER_SAME, "retention may use different timestamps", true },
	{ "unclean.leader.election.enable", ORDER_FALSE, "an unclean election may lose records", true },
	{ "remote.storage.enable", ORDER_SAME, "toggling tiered storage may delete remote segments", true },
	{ "remote.log.delete.on.disable", ORDER_FALSE, "remote segments may be deleted", true },
	{ "remote.log.copy.disable", ORDER_SAME, "local segments may get different retention limits", true },

	/* Retention and the cleaner spare the newest segment. */
	{ "segment.ms", ORDER_LARGER, ROLLS_SOONER, true },
	{ "segment.bytes", ORDER_LARGER, ROLLS_SOONER, true },
	{ "segment.index.bytes", ORDER_LARGER, ROLLS_SOONER, true },
	{ "index.interval.bytes", ORDER_LARGER, ROLLS_SOONER, true },
	{ "segment.jitter.ms", ORDER_SMALLER, ROLLS_SOONER, true },
	{ "internal.segment.bytes", ORDER_SAME, ROLLS_SOONER, true },

	{ "min.insync.replicas", ORDER_LARGER, "acknowledged records may be stored on fewer replicas", false },
	{ "file.delete.delay.ms", ORDER_LARGER, "files marked for deletion may be removed sooner", false },
	{ "flush.messages", ORDER_SMALLER, "flushes to disk may be delayed", false },
	{ "flush.ms", ORDER_SMALLER, "flushes to disk may be delayed", false },
	{ "remote.copy.lag.ms", ORDER_SAME, "segments may be uploaded to remote storage later", false },
	{ "remote.copy.lag.bytes", ORDER_SAME, "segments may be uploaded to remote storage later", false },
	{ "message.timestamp.before.max.ms", ORDER_SMALLER, "new records may expire immediately", false },
	{ "message.timestamp.difference.max.ms", ORDER_SMALLER, "new records may expire immediately", false },
	{ "message.format.version", ORDER_SAME, "records may lose their headers", false },
};
/* clang-format on */

const size_t alter_classes_count = sizeof(alter_classes) / sizeof(alter_classes[0]);

/* The classes without a direction need no row for each setting. Names have blanks around them. */
static const struct {
	struct alter_class class;
	const char *names;
} lists[] = {
	{ { .order = ORDER_ANY },
	  /* topics, and their defaults */
	  " compression.gzip.level compression.lz4.level compression.type compression.zstd.level"
	  " follower.replication.throttled.replicas leader.replication.throttled.replicas"
	  " max.decompressed.message.bytes max.message.bytes message.max.bytes"
	  " message.downconversion.enable log.message.downconversion.enable preallocate log.preallocate"
	  " message.timestamp.after.max.ms log.message.timestamp.after.max.ms"
	  /* brokers */
	  " background.threads follower.replication.throttled.rate leader.replication.throttled.rate"
	  " group.consumer.assignment.interval.ms group.consumer.assignor.offload.enable"
	  " group.share.assignment.interval.ms group.share.assignor.offload.enable"
	  " group.streams.assignment.interval.ms group.streams.assignor.offload.enable"
	  " group.coordinator.cached.buffer.max.bytes share.coordinator.cached.buffer.max.bytes"
	  " max.connection.creation.rate max.connections num.io.threads num.network.threads"
	  " num.recovery.threads.per.data.dir num.replica.fetchers remote.fetch.max.wait.ms"
	  " remote.list.offsets.request.timeout.ms remote.log.index.file.cache.total.size.bytes"
	  " remote.log.manager.copier.thread.pool.size remote.log.manager.copy.max.bytes.per.second"
	  " remote.log.manager.fetch.max.bytes.per.second remote.log.manager.follower.thread.pool.size"
	  " remote.log.reader.threads replica.alter.log.dirs.io.max.bytes.per.second"
	  /* groups, and client metrics */
	  " consumer.assignment.interval.ms consumer.assignor.offload.enable"
	  " consumer.heartbeat.interval.ms consumer.session.timeout.ms share.assignment.interval.ms"
	  " share.assignor.offload.enable share.heartbeat.interval.ms share.partition.max.record.locks"
	  " share.session.timeout.ms streams.acceptable.recovery.lag streams.assignment.interval.ms"
	  " streams.assignor.name streams.assignor.offload.enable streams.heartbeat.interval.ms"
	  " streams.initial.rebalance.delay.ms streams.num.standby.replicas streams.num.warmup.replicas"
	  " streams.rack.aware.assignment.tags streams.session.timeout.ms"
	  " streams.task.offset.interval.ms interval.ms match metrics " },
	{ { .order = ORDER_NONE,
	    .risk = "this change may restart a log cleaner that was intentionally stopped" },
	  " log.cleaner.backoff.ms log.cleaner.dedupe.buffer.size log.cleaner.io.buffer.load.factor"
	  " log.cleaner.io.buffer.size log.cleaner.io.max.bytes.per.second log.cleaner.threads"
	  " remote.log.manager.expiration.thread.pool.size " },
	{ { .order = ORDER_NONE, .risk = "consumers may skip records or receive different ones" },
	  " share.auto.offset.reset share.delivery.count.limit share.isolation.level"
	  " share.record.lock.duration.ms share.renew.acknowledge.enable"
	  " errors.deadletterqueue.auto.create.topics.enable errors.deadletterqueue.copy.record.enable"
	  " errors.deadletterqueue.group.enable errors.deadletterqueue.topic.name"
	  " errors.deadletterqueue.topic.name.prefix producer.id.expiration.ms"
	  " transaction.partition.verification.enable " },
	{ { .order = ORDER_NONE,
	    .risk = "this change may affect where new replicas are placed, or which records they "
	            "fetch" },
	  " cordoned.log.dirs follower.fetch.last.tiered.offset.enable " },
	{ { .order = ORDER_NONE,
	    .risk = "this change may let blocked hosts connect, or load plugin code" },
	  " max.connections.per.ip max.connections.per.ip.overrides metric.reporters " },
	{ { .order = ORDER_TOGETHER, .risk = "this change affects authentication" },
	  " advertised.listeners config.providers listener.security.protocol.map listeners"
	  " principal.builder.class sasl.enabled.mechanisms sasl.jaas.config sasl.kerberos.kinit.cmd"
	  " sasl.kerberos.min.time.before.relogin sasl.kerberos.principal.to.local.rules"
	  " sasl.kerberos.service.name sasl.kerberos.ticket.renew.jitter"
	  " sasl.kerberos.ticket.renew.window.factor sasl.login.refresh.buffer.seconds"
	  " sasl.login.refresh.min.period.seconds sasl.login.refresh.window.factor"
	  " sasl.login.refresh.window.jitter sasl.mechanism.inter.broker.protocol ssl.cipher.suites"
	  " ssl.client.auth ssl.enabled.protocols ssl.endpoint.identification.algorithm"
	  " ssl.engine.factory.class ssl.key.password ssl.keymanager.algorithm"
	  " ssl.keystore.certificate.chain ssl.keystore.key ssl.keystore.location"
	  " ssl.keystore.password ssl.keystore.type ssl.protocol ssl.provider"
	  " ssl.secure.random.implementation ssl.trustmanager.algorithm ssl.truststore.certificates"
	  " ssl.truststore.location ssl.truststore.password ssl.truststore.type " },
};

enum { LISTS = sizeof(lists) / sizeof(lists[0]) };

static bool list_has(const char *names, struct kmeta_bytes name)
{
	char word[100];

	return alter_is_name(name) && name.size < sizeof(word) - 2 &&
	       snprintf(word, sizeof(word), " %.*s ", BYTES_ARGS(name)) && strstr(names, word);
}

const char *alter_synonym(const struct alter_class *class)
{
	const struct setting_synonym *synonym =
		class->of_topic ? setting_synonym(class->of_topic, 0) : NULL;

	return synonym ? synonym->of_broker : NULL;
}

const struct alter_class *alter_class_of(int64_t type, struct kmeta_bytes name)
{
	static const struct alter_class unknown = { .order = ORDER_NONE, .risk = "unknown config" };
	static const char of_listener[] = "listener.name.";

	/* The last list has the logins, and nearly all that a listener can have is one. */
	if (name.size >= sizeof(of_listener) &&
	    !memcmp(name.data, of_listener, strlen(of_listener)))
		return &lists[LISTS - 1].class;
	if (!setting_find(type, name))
		return &unknown;
	for (size_t i = 0; i < alter_classes_count; i++) {
		const char *known = type == RESOURCE_TOPIC ? alter_classes[i].of_topic
		                                           : alter_synonym(&alter_classes[i]);

		if (known && bytes_are(name, known))
			return &alter_classes[i];
	}
	for (size_t i = 0; i < LISTS; i++)
		if (list_has(lists[i].names, name))
			return &lists[i].class;
	return &unknown;
}
