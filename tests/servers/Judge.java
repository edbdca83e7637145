// SPDX-License-Identifier: Apache-2.0
import java.lang.reflect.*;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.controller.QuorumFeatures;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.raft.BatchReader;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.fault.FaultHandler;
import org.apache.kafka.snapshot.SnapshotReader;

/**
 * Judge DIRECTORY...: has Kafka's own controller and loader replay metadata logs, without a server. For each it prints the
 * first fault that stops a controller, a tab, and the first that stops a broker. It does not see what the Raft layer refuses.
 * Classes and parameters differ between 3.6 and 4.4, so many calls use reflection.
 */
@SuppressWarnings({"unchecked", "rawtypes"})
public class Judge {
    private static final int NODE = 1, MAX_BATCH_BYTES = 8 << 20;
    private static final int LENGTH_AT = 8, COUNTED_FROM = 12, LAST_DELTA_AT = 23;
    private static final String BOOTSTRAP = "handleLoadBootstrap";

    private final Path directory;
    private final List<String> controllerFaults = new CopyOnWriteArrayList<>(), brokerFaults = new CopyOnWriteArrayList<>();
    private RaftClient.Listener controllerListener;
    private volatile long endOffset;
    private int epoch;

    private Judge(Path directory) {
        this.directory = directory;
    }

    // ---- reflection ----

    private static Class<?> find(String name, String... packages) throws ClassNotFoundException {
        for (String place : packages)
            if (ClassLoader.getSystemResource("org/apache/kafka/" + place.replace('.', '/') + "/" + name + ".class") != null)
                return Class.forName("org.apache.kafka." + place + "." + name);
        throw new ClassNotFoundException(name);
    }

    /** Takes each parameter from the offered values by its type. Returns null if one is not among them. */
    private static Object[] choose(Executable code, Object... offered) {
        List<Object> left = new ArrayList<>(List.of(offered)), chosen = new ArrayList<>();
        for (Class<?> type : code.getParameterTypes()) {
            Class<?> boxed = java.lang.invoke.MethodType.methodType(type).wrap().returnType();
            Object value = left.stream().filter(boxed::isInstance).findFirst().orElse(null);
            if (value == null)
                return null;
            left.removeIf(each -> each == value);
            chosen.add(value);
        }
        return chosen.toArray();
    }

    /** The target of a static method is its class. */
    private static Object call(Object target, String namePattern, Object... offered) throws Exception {
        for (Method method : (target instanceof Class<?> type ? type : target.getClass()).getDeclaredMethods())
            if (method.getName().matches(namePattern) && choose(method, offered) != null) {
                method.setAccessible(true);
                return method.invoke(target, choose(method, offered));
            }
        throw new NoSuchMethodException(target + " " + namePattern);
    }

    private static Object proxy(Class<?> type, InvocationHandler handler) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    }

    // ---- the controller ----

    private Object answerAsRaft(Object client, Method method, Object[] given) throws Exception {
        return switch (method.getName()) {
            case "register" -> controllerListener = (RaftClient.Listener) given[0];
            case "highWatermark" -> OptionalLong.of(endOffset);
            case "nodeId" -> OptionalInt.of(NODE);
            case "leaderAndEpoch" -> new LeaderAndEpoch(OptionalInt.of(NODE), epoch + 1);
            case "logEndOffset" -> endOffset;
            case "prepareAppend", "scheduleAppend", "scheduleAtomicAppend" ->
                endOffset += ((List) given[given.length - 1]).size() - 1;
            case "kraftVersion" -> find("KRaftVersion", "server.common").getEnumConstants()[1];
            default -> method.getReturnType() == Optional.class ? Optional.empty() : null;
        };
    }

    private static FaultHandler into(List<String> faults) {
        return (message, cause) -> {
            faults.add((message + ": " + cause).replaceAll("\\s", " "));
            return new RuntimeException(message, cause);
        };
    }

    private QuorumController makeController() throws Exception {
        Constructor<?> features = QuorumFeatures.class.getDeclaredConstructors()[0];
        features.setAccessible(true);
        Object supported = call(QuorumFeatures.class, "default.*Map", false);
        return new QuorumController.Builder(NODE, "AAAAAAAAAAAAAAAAAAAAAA")
            .setRaftClient((RaftClient) proxy(RaftClient.class, this::answerAsRaft))
            .setQuorumFeatures((QuorumFeatures) features.newInstance(
                choose(features, NODE, new ApiVersions(), supported, List.of(NODE))))
            .setFatalFaultHandler(into(controllerFaults))
            .setNonFatalFaultHandler(into(new ArrayList<>()))
            .setBootstrapMetadata(BootstrapMetadata.fromVersion(
                (MetadataVersion) call(MetadataVersion.class, "latest(Production)?"), "test"))
            .setConfigSchema(kafka.server.KafkaRaftServer.configSchema())
            .setStaticConfig(Map.of("min.insync.replicas", 1))
            .build();
    }

    private static void awaitEvents(QuorumController controller) throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        call(controller, "appendControlEvent", "await", (Runnable) done::countDown);
        done.await(20, TimeUnit.SECONDS);
    }

    // ---- the files ----

    private List<Path> files(String ending) throws Exception {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(path -> path.toString().endsWith(ending)).sorted().toList();
        }
    }

    private static Object reader(Class<?> type, Object bytes, long from) throws Exception {
        String[] utilities = {"common.utils.internals", "common.utils"};
        return call(type, "of", bytes, from, MetadataRecordSerde.INSTANCE, MAX_BATCH_BYTES, true,
            find("BufferSupplier", utilities).getField("NO_CACHING").get(null),
            find("LogContext", utilities).getConstructor().newInstance(),
            proxy(find("CloseListener", "raft.internals"), (self, method, given) -> null));
    }

    /** Returns the offset at which it ends. */
    private long loadSnapshot(RaftClient.Listener listener, Path file) throws Exception {
        String[] numbers = file.getFileName().toString().split("[-.]");
        long end = Long.parseLong(numbers[0]);
        epoch = Integer.parseInt(numbers[1]);
        endOffset = end;
        Object id = find("OffsetAndEpoch", "raft", "server.common").getConstructor(long.class, int.class).newInstance(end, epoch);
        Object bytes = call(find("FileRawSnapshotReader", "snapshot"), "open", directory, id);
        SnapshotReader snapshot = (SnapshotReader) reader(find("RecordsSnapshotReader", "snapshot"), bytes, end);
        // From 4.4 on, the snapshot at offset 0 has format options, which are not state.
        if (end == 0 && Stream.of(RaftClient.Listener.class.getMethods()).anyMatch(each -> each.getName().equals(BOOTSTRAP)))
            call(listener, BOOTSTRAP, snapshot);
        else
            listener.handleLoadSnapshot(snapshot);
        return end;
    }

    /** Hands over the batches that end after the snapshot, as Raft does. Returns the end offset of the log. */
    private long replay(RaftClient.Listener listener) throws Exception {
        List<Path> snapshots = files(".checkpoint");
        long end = snapshots.isEmpty() ? 0 : loadSnapshot(listener, snapshots.get(snapshots.size() - 1));
        for (Path segment : files(".log")) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
            long from = end;
            for (int at = 0; at < bytes.limit();) {
                end = Math.max(end, bytes.getLong(at) + bytes.getInt(at + LAST_DELTA_AT) + 1);
                at += COUNTED_FROM + bytes.getInt(at + LENGTH_AT);
                if (end == from)
                    bytes.position(at);
            }
            Object records = call(find("MemoryRecords", "common.record.internal", "common.record"), "readableRecords", bytes.slice());
            if (bytes.hasRemaining())
                listener.handleCommit((BatchReader) reader(find("RecordsBatchReader", "raft.internals"), records, from));
        }
        return end;
    }

    private String judge() throws Exception {
        try (QuorumController controller = makeController();
             MetadataLoader loader = new MetadataLoader.Builder().setFaultHandler(into(brokerFaults))
                 .setHighWaterMarkAccessor(() -> OptionalLong.of(endOffset)).build()) {
            replay(loader);
            call(loader, "waitForAllEventsToBeHandled");
            long end = replay(controllerListener);
            awaitEvents(controller);
            endOffset = end;
            if (controllerFaults.isEmpty())
                controllerListener.handleLeaderChange(new LeaderAndEpoch(OptionalInt.of(NODE), epoch + 1000));
            // The change of leader queues the activation as a further event.
            awaitEvents(controller);
            awaitEvents(controller);
            controllerFaults.addAll(brokerFaults);
            return controllerFaults.stream().findFirst().orElse("") + "\t" + brokerFaults.stream().findFirst().orElse("");
        }
    }

    public static void main(String[] arguments) throws Exception {
        for (String directory : arguments)
            System.out.println(new Judge(Path.of(directory)).judge());
        System.exit(0);
    }
}
