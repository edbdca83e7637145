// SPDX-License-Identifier: Apache-2.0
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.*;

/** Client SERVERS BROKERS ORDER...: waits for so many brokers, runs the orders, and prints what the cluster answered. */
public class Client {
    static final int PARTITIONS = 3, RECORDS = 60;
    static final Properties settings = new Properties();

    public static void main(String[] arguments) throws Exception {
        final int brokers = Integer.parseInt(arguments[1]);
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("default.api.timeout.ms", "180000");
        try (Admin admin = Admin.create(settings)) {
            while (admin.describeCluster().nodes().get().size() != brokers)
                Thread.sleep(300);
            for (String order : Arrays.copyOfRange(arguments, 2, arguments.length)) {
                final String[] words = order.split(" ");
                switch (words[0]) {
                    case "create" -> admin.createTopics(List.of(new NewTopic(words[1], PARTITIONS, (short) brokers))).all().get();
                    case "write" -> write(words[1]);
                    case "read" -> read(admin.listTopics().names().get());
                    case "security" -> security(admin);
                    default -> throw new IllegalArgumentException(order);
                }
            }
        }
    }

    static void write(String topic) throws Exception {
        try (Producer<String, String> producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                final String value = UUID.randomUUID().toString();
                final RecordMetadata at = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, value)).get();
                System.out.printf("acknowledged %s %d %d %s%n", topic, at.partition(), at.offset(), value);
            }
        }
    }

    static void read(Set<String> topics) {
        final List<TopicPartition> all = new ArrayList<>();
        for (String topic : topics)
            for (int i = 0; i < PARTITIONS; i++)
                all.add(new TopicPartition(topic, i));
        try (Consumer<String, String> consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(all);
            consumer.seekToBeginning(all);
            final Map<TopicPartition, Long> ends = consumer.endOffsets(all);
            while (all.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition)))
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(300)))
                    System.out.printf("read %s %d %d %s%n", record.topic(), record.partition(), record.offset(), record.value());
        }
    }

    static void security(Admin admin) throws Exception {
        admin.describeUserScramCredentials().users().get().forEach(user -> System.out.println("user " + user));
        admin.describeAcls(AclBindingFilter.ANY).values().get().forEach(acl -> System.out.println("acl " + acl));
        admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get()
            .forEach((entity, quotas) -> quotas.forEach((key, value) -> System.out.println("quota " + entity + key)));
    }
}
