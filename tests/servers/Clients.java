// SPDX-License-Identifier: Apache-2.0
// Tries Kafka's Admin client for each line "FILE ADDRESSES" of the input, and prints "yes" or why not.
import java.util.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.utils.Utils;

public class Clients {
    public static void main(String[] arguments) {
        for (Scanner lines = new Scanner(System.in); lines.hasNextLine();) {
            String[] words = lines.nextLine().split(" ", 2);
            try {
                Properties properties = Utils.loadProps(words[0]);
                properties.putAll(Map.of("bootstrap.controllers", words[1], "request.timeout.ms", "10000", "default.api.timeout.ms", "15000"));
                try (Admin admin = Admin.create(properties)) {
                    admin.describeCluster().clusterId().get();
                }
                System.out.println("yes");
            } catch (Throwable error) {
                while (error.getCause() != null)
                    error = error.getCause();
                System.out.println(error.toString().replace('\n', ' '));
            }
        }
    }
}
