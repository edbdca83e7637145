// SPDX-License-Identifier: Apache-2.0
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/** Describe SERVERS: prints the topics, their configs and those of broker 1, the ACLs and the quotas, with tabs. */
public class Describe {
    private static void printConfigs(Admin admin, Type type, String name, ConfigSource own) throws Exception {
        ConfigResource resource = new ConfigResource(type, name);
        for (ConfigEntry entry : admin.describeConfigs(Set.of(resource)).all().get().get(resource).entries())
            if (entry.source() == own)
                System.out.printf("config\t%s\t%s\t%s=%s%n", name, type, entry.name(), entry.value());
    }

    public static void main(String[] arguments) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
            for (TopicDescription topic : admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get().values()) {
                System.out.printf("topic\t%s\t%s\t%d%n", topic.name(), topic.topicId(), topic.partitions().size());
                printConfigs(admin, Type.TOPIC, topic.name(), ConfigSource.DYNAMIC_TOPIC_CONFIG);
            }
            printConfigs(admin, Type.BROKER, "", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
            printConfigs(admin, Type.BROKER, "1", ConfigSource.DYNAMIC_BROKER_CONFIG);
            admin.describeAcls(AclBindingFilter.ANY).values().get().forEach(acl -> System.out.println("acl\t" + acl));
            admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get().forEach((entity, values) -> values.forEach(
                (key, value) -> System.out.printf("quota\t%s\t%s=%s%n", new TreeMap<>(entity.entries()), key, value)));
        }
    }
}
