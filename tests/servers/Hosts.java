// SPDX-License-Identifier: Apache-2.0
// Hosts.java: prints which clients the host of an ACL matches for Kafka's StandardAuthorizer, as
// testdata/in-effect/hosts-RELEASE.txt has it: java -cp 'LIBS/*' tests/servers/Hosts.java
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizerData;
import org.apache.kafka.server.authorizer.Action;

public class Hosts {
    private static final String HOSTS = "* 10.0.0.7 10.0.0.0/24 10.0.0.7/29 10.0.0.7/32 10.0.0.0/23 0.0.0.0/0 10.0.0.0/33 10.0.0.0/ "
        + "10.0.0.* localhost ::1 0:0:0:0:0:0:0:1 2001:DB8:0:0:0:0:0:1 2001:db8:0:0:0:0:0:1 2001:db8::/32 2001:DB8::/31 ::/0 ::1/128 "
        + "::ffff:10.0.0.7";
    private static final String CLIENTS = "10.0.0.0 10.0.0.7 10.0.0.8 10.0.0.70 10.0.0.255 10.0.1.1 200.1.1.1 127.0.0.1 ::1 "
        + "2001:db8::1 2001:db9::1 ::ffff:10.0.0.7";

    public static void main(String[] arguments) throws Exception {
        Method find = StandardAuthorizerData.class.getDeclaredMethod("findResult", Action.class, Set.class, String.class, StandardAcl.class);
        Action read = new Action(AclOperation.READ, new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL), 1, false, false);
        find.setAccessible(true);
        for (String host : HOSTS.split(" ")) {
            StandardAcl acl = new StandardAcl(ResourceType.TOPIC, "t", PatternType.LITERAL, "User:a", host, AclOperation.READ, AclPermissionType.ALLOW);
            System.out.print(host);
            for (String client : CLIENTS.split(" "))
                if (find.invoke(null, read, Set.of(new KafkaPrincipal("User", "a")), InetAddress.getByName(client).getHostAddress(), acl) != null)
                    System.out.print(" " + client);
            System.out.println();
        }
    }
}
