// SPDX-License-Identifier: Apache-2.0
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metadata.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.record.*;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * LargeInput DIRECTORY log MEBIBYTES, or DIRECTORY checkpoint PARTITIONS: writes an input for the benchmark.
 * It uses the classes of Kafka 3.9, and writes the same bytes every time.
 */
public class LargeInput {
    private static final int TOPICS = 20000, BROKERS = 60, BATCH_BYTES = 8000000;
    private static final long SEGMENT_BYTES = 64L << 20;

    private final Random random = new Random(1), idRandom = new Random(77);
    private final Uuid[] ids = new Uuid[TOPICS];
    private final int[] partitionCounts = new int[TOPICS];
    private final List<byte[]> batch = new ArrayList<>();
    private int batchBytes, epoch = 3;
    private long offset, fileBytes, time = 1730000000000L;
    private OutputStream file;

    private LargeInput() {
        for (int topic = 0; topic < TOPICS; topic++) {
            ids[topic] = newId();
            partitionCounts[topic] = 1 + idRandom.nextInt(24);
        }
    }

    private Uuid newId() {
        return new Uuid(idRandom.nextLong(), idRandom.nextLong());
    }

    // ---- batches ----

    private void open(Path path) throws IOException {
        file = new BufferedOutputStream(Files.newOutputStream(path), 1 << 20);
        fileBytes = 0;
    }

    private void write(MemoryRecords records) throws IOException {
        file.write(records.buffer().array(), 0, records.sizeInBytes());
        fileBytes += records.sizeInBytes();
    }

    private void add(ApiMessage message, int version) {
        ApiMessageAndVersion record = new ApiMessageAndVersion(message, (short) version);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        ByteBuffer value = ByteBuffer.allocate(MetadataRecordSerde.INSTANCE.recordSize(record, cache));
        MetadataRecordSerde.INSTANCE.write(record, cache, new ByteBufferAccessor(value));
        batch.add(value.array());
        batchBytes += value.capacity() + 16;
    }

    private ByteBuffer room() {
        return ByteBuffer.allocate(batchBytes + 200);
    }

    private void endBatchAbove(int bytes) throws IOException {
        if (batchBytes <= bytes)
            return;
        MemoryRecordsBuilder builder = MemoryRecords.builder(room(), RecordBatch.MAGIC_VALUE_V2, Compression.NONE,
            TimestampType.CREATE_TIME, offset, RecordBatch.NO_TIMESTAMP, epoch);
        time += random.nextInt(500);
        for (byte[] value : batch)
            builder.appendWithOffset(offset++, time, null, value);
        write(builder.build());
        batch.clear();
        batchBytes = 0;
    }

    // ---- records ----

    private static String name(int topic) {
        return "service-" + topic % 997 + ".events.v" + topic;
    }

    private static List<Integer> replicas(int place) {
        return List.of(1 + place % BROKERS, 1 + (place + 7) % BROKERS, 1 + (place + 19) % BROKERS);
    }

    private List<Uuid> directories() {
        return List.of(new Uuid(9, 300), new Uuid(9, 301 + random.nextInt(3)), new Uuid(9, 310));
    }

    private static List<LeaderChangeMessage.Voter> voters(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(id -> new LeaderChangeMessage.Voter().setVoterId(id)).toList();
    }

    private void addVersion() {
        add(new FeatureLevelRecord().setName("metadata.version").setFeatureLevel((short) 21), 0);
    }

    private void addTopic(int topic, Uuid id, int partitions) throws IOException {
        add(new TopicRecord().setName(name(topic)).setTopicId(id), 0);
        for (int partition = 0; partition < partitions; partition++) {
            List<Integer> replicas = replicas(topic + partition);
            add(new PartitionRecord().setTopicId(id).setPartitionId(partition).setReplicas(replicas).setIsr(replicas)
                .setLeader(replicas.get(0)).setLeaderEpoch(random.nextInt(90)).setPartitionEpoch(random.nextInt(300))
                .setDirectories(directories()), 1);
            endBatchAbove(BATCH_BYTES);
        }
    }

    private void addRetention(int topic) {
        add(new ConfigRecord().setResourceType((byte) 2).setResourceName(name(topic)).setName("retention.ms")
            .setValue(String.valueOf(random.nextInt(1 << 30))), 0);
    }

    private void addChanges(int count) {
        for (int done = 0; done < count; done++) {
            int topic = random.nextInt(TOPICS), partition = random.nextInt(partitionCounts[topic]), kind = random.nextInt(10);
            List<Integer> replicas = replicas(topic + partition);
            PartitionChangeRecord change = new PartitionChangeRecord().setTopicId(ids[topic]).setPartitionId(partition);
            if (kind < 5)
                change.setIsr(replicas.subList(0, 2)).setLeader(replicas.get(random.nextInt(2)));
            else if (kind < 9)
                change.setIsr(replicas);
            else
                change.setReplicas(replicas(topic + partition + 1)).setAddingReplicas(List.of(5))
                    .setRemovingReplicas(List.of(6)).setDirectories(directories());
            add(change, 1);
        }
    }

    // ---- files ----

    private void writeSnapshot(Path directory, int partitions) throws IOException {
        open(directory.resolve(String.format("%020d-%010d.checkpoint", 90000000, epoch)));
        write(MemoryRecords.withSnapshotHeaderRecord(offset++, time, epoch, room(),
            new SnapshotHeaderRecord().setLastContainedLogTimestamp(time)));
        addVersion();
        for (int topic = 0, left = partitions; left > 0; topic++) {
            int count = Math.min(left, 1 + topic * 31 % 100);
            addTopic(topic, topic < TOPICS ? ids[topic] : newId(), count);
            left -= count;
            if (topic % 5 == 0)
                addRetention(topic);
            endBatchAbove(BATCH_BYTES);
        }
        endBatchAbove(0);
        write(MemoryRecords.withSnapshotFooterRecord(offset++, time, epoch, room(), new SnapshotFooterRecord()));
        file.close();
    }

    private void writeTopics() throws IOException {
        addVersion();
        endBatchAbove(0);
        for (int topic = 0; topic < TOPICS; topic++) {
            addTopic(topic, ids[topic], partitionCounts[topic]);
            if (topic % 40 == 0)
                endBatchAbove(0);
        }
        endBatchAbove(0);
    }

    /** Most batches of a real log have one record, but the restart of a broker changes thousands of partitions. */
    private void writeRandomBatch() throws IOException {
        int kind = random.nextInt(1000);
        if (kind < 550)
            add(new NoOpRecord(), 0);
        else if (kind < 900)
            addChanges(1);
        else if (kind < 990)
            addChanges(2 + random.nextInt(60));
        else if (kind < 994)
            addChanges(500 + random.nextInt(1500));
        else if (kind < 997)
            addRetention(random.nextInt(TOPICS));
        else
            add(new ProducerIdsRecord().setBrokerId(1 + random.nextInt(BROKERS)).setBrokerEpoch(offset)
                .setNextProducerId(offset * 1000), 0);
        endBatchAbove(0);
    }

    private void writeLog(Path directory, long bytes) throws IOException {
        for (long left = bytes; left > 0; left -= fileBytes) {
            open(directory.resolve(String.format("%020d.log", offset)));
            LeaderChangeMessage election = new LeaderChangeMessage().setLeaderId(1 + random.nextInt(3))
                .setVoters(voters(1 + random.nextInt(3))).setGrantingVoters(voters(random.nextInt(3)));
            write(MemoryRecords.withLeaderChangeMessage(offset++, time, ++epoch, room(), election));
            if (left == bytes)
                writeTopics();
            while (fileBytes < Math.min(SEGMENT_BYTES, left))
                writeRandomBatch();
            file.close();
        }
    }

    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createDirectories(Path.of(arguments[0], "__cluster_metadata-0"));
        if (arguments[1].equals("checkpoint"))
            new LargeInput().writeSnapshot(directory, Integer.parseInt(arguments[2]));
        else
            new LargeInput().writeLog(directory, Long.parseLong(arguments[2]) << 20);
    }
}
