package io.regent.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.ItCluster;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * Checks the ACLs of all znodes of a cluster with {@code zookeeper.set.acl=true}. The znodes that Apache Kafka has made
 * pass the same check, which shows that its rules are Kafka's.
 */
final class ZnodeAcls {
    private static final String SUPER_USER = "super:secret-of-the-super-user";
    private static final List<String> SENSITIVE =
            List.of("/config/users", "/config/brokers", "/delegation_token/tokens");

    private ZnodeAcls() {}

    /** The option of the ZooKeeper server's JVM that lets this class read all znodes. */
    static String jvmOption() throws NoSuchAlgorithmException {
        return "-Dzookeeper.DigestAuthenticationProvider.superDigest="
                + DigestAuthenticationProvider.generateDigest(SUPER_USER);
    }

    /** Returns the paths that it has checked. */
    static List<String> assertAsKafkaSetsThem(ItCluster cluster, Id owner) throws Exception {
        Map<String, List<ACL>> acls = new TreeMap<>();
        try (ZooKeeperView view = cluster.zooKeeper()) {
            view.client().addAuthInfo("digest", SUPER_USER.getBytes(StandardCharsets.UTF_8));
            for (String top : view.client().getChildren("/", false)) {
                if (!top.equals("zookeeper")) {
                    collect(view.client(), "/" + top, acls);
                }
            }
        }
        assertThat(acls)
                .allSatisfy((path, acl) ->
                        assertThat(acl).as(path).containsExactlyInAnyOrderElementsOf(expected(path, owner)));
        return List.copyOf(acls.keySet());
    }

    private static List<ACL> expected(String path, Id owner) {
        if (path.equals("/consumers")) {
            return ZooDefs.Ids.OPEN_ACL_UNSAFE;
        }
        List<ACL> acl = new ArrayList<>(List.of(new ACL(ZooDefs.Perms.ALL, owner)));
        if (SENSITIVE.stream().noneMatch(path::startsWith)) {
            acl.addAll(ZooDefs.Ids.READ_ACL_UNSAFE);
        }
        return acl;
    }

    /** A client without a login can change nothing under {@code /regent}, and cannot read credentials. */
    static void assertClosedToOthers(ItCluster cluster) throws Exception {
        try (ZooKeeperView view = cluster.zooKeeper()) {
            ZooKeeper anonymous = view.client();
            Map<String, List<ACL>> regents = new TreeMap<>();
            collect(anonymous, "/regent", regents);
            assertThat(regents).hasSizeGreaterThan(1);
            for (String path : regents.keySet()) {
                assertRefused(() ->
                        anonymous.create(path + "/other", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
                assertRefused(() -> anonymous.setData(path, new byte[0], -1));
                assertRefused(() -> anonymous.setACL(path, ZooDefs.Ids.OPEN_ACL_UNSAFE, -1));
                // Deleting needs a permission on the parent, and the root is open, as in Kafka.
                if (!path.equals("/regent")) {
                    assertRefused(() -> anonymous.delete(path, -1));
                }
            }
            SENSITIVE.forEach(path -> assertRefused(() -> anonymous.getChildren(path, false)));
        }
    }

    private static void assertRefused(ThrowingCallable call) {
        // A znode may have been deleted since it was listed.
        assertThatThrownBy(call)
                .isInstanceOfAny(KeeperException.NoAuthException.class, KeeperException.NoNodeException.class);
    }

    private static void collect(ZooKeeper zooKeeper, String path, Map<String, List<ACL>> acls)
            throws KeeperException, InterruptedException {
        try {
            acls.put(path, zooKeeper.getACL(path, null));
            for (String child : zooKeeper.getChildren(path, false)) {
                collect(zooKeeper, path + "/" + child, acls);
            }
        } catch (KeeperException.NoNodeException deletedMeanwhile) {
            acls.remove(path);
        }
    }
}
