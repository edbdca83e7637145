// SPDX-License-Identifier: Apache-2.0
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;

/**
 * Reassign SERVERS TOPIC PARTITION [BROKER...]: begins a reassignment, or without brokers cancels it.
 * Kafka's tool refuses a broker that is down, and the client for Python lacks this call.
 */
public class Reassign {
    public static void main(String[] arguments) throws Exception {
        TopicPartition partition = new TopicPartition(arguments[1], Integer.parseInt(arguments[2]));
        List<Integer> replicas = Arrays.stream(arguments).skip(3).map(Integer::valueOf).toList();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
            admin.alterPartitionReassignments(Map.of(partition,
                replicas.isEmpty() ? Optional.empty() : Optional.of(new NewPartitionReassignment(replicas)))).all().get();
        }
    }
}
