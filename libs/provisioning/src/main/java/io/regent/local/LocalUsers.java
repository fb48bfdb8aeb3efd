package io.regent.local;

import io.regent.common.ScramCredentials;
import io.regent.metadata.znode.AclZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkSecurity;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;

/**
 * Stores the users of a {@link LocalSecurity} in ZooKeeper. That must happen before the first broker starts, since
 * brokers log in to each other. No change notifications are sent. Used by one thread.
 */
public final class LocalUsers implements AutoCloseable {

    private static final int TIMEOUT_MS = 30_000;

    /**
     * The operations that an application needs for each type of resource. Each of these operations implies Describe.
     */
    private static final Map<String, List<String>> APPLICATION_OPERATIONS = Map.of(
            "Topic", List.of("Read", "Write", "Create", "DescribeConfigs"),
            "Group", List.of("Read"),
            "TransactionalId", List.of("Write"));

    private final CuratorFramework curator;
    private final String chroot;
    private final ZkSecurity zooKeeper;

    /** @param connect a connect string, as in {@code zookeeper.connect}; its chroot need not exist */
    public LocalUsers(String connect, ZkSecurity zooKeeper) throws IOException {
        int slash = connect.indexOf('/');
        String servers = slash < 0 ? connect : connect.substring(0, slash);
        this.chroot = connect.substring(servers.length()).replaceFirst("/$", "");
        this.zooKeeper = zooKeeper;
        this.curator =
                call("connect to " + servers, () -> Curators.connect(servers, TIMEOUT_MS, TIMEOUT_MS, zooKeeper));
    }

    /** Whether {@link #register} has completed for this cluster before. */
    public boolean areRegistered() throws IOException {
        String path = chroot + pathOf(LocalSecurity.BROKER);
        return call("read " + path, () -> curator.checkExists().forPath(path)) != null;
    }

    /**
     * Lets a user produce and consume with all topics, groups and transactional ids, and create topics. Replaces the
     * ACLs on {@code *}.
     */
    public void allowApplication(String user) throws IOException {
        for (Map.Entry<String, List<String>> resource : APPLICATION_OPERATIONS.entrySet()) {
            List<AclZnode.Entry> entries = resource.getValue().stream()
                    .map(operation -> new AclZnode.Entry("User:" + user, "Allow", "*", operation))
                    .toList();
            write(AclZnode.path(AclZnode.PatternType.LITERAL, resource.getKey(), "*"), AclZnode.encode(entries));
        }
    }

    /** Writes each user's credential, replacing an earlier one. */
    public void register(LocalSecurity security) throws IOException {
        List<String> brokerLast = security.users().stream()
                .sorted(Comparator.comparing(LocalSecurity.BROKER::equals))
                .toList();
        for (String user : brokerLast) {
            write(pathOf(user), credential(security.passwordOf(user)));
        }
    }

    private static String pathOf(String user) {
        return ConfigZnode.path(ConfigZnode.EntityType.USERS, user);
    }

    private static byte[] credential(String password) {
        return ConfigZnode.encode(ScramCredentials.of(
                List.of(LocalSecurity.MECHANISM.mechanismName()), password, ScramCredentials.MIN_ITERATIONS));
    }

    /** Creates the parents one by one, as the ACL of each depends on its path inside the chroot. */
    private void write(String path, byte[] data) throws IOException {
        String full = chroot + path;
        for (int end = full.indexOf('/', 1); end > 0; end = full.indexOf('/', end + 1)) {
            create(full.substring(0, end), null);
        }
        if (!create(full, data)) {
            call("write " + full, () -> curator.setData().forPath(full, data));
        }
    }

    /** Creates a znode with the ACL of its path. Returns false if the znode already exists. */
    private boolean create(String full, byte[] data) throws IOException {
        String inChroot = full.length() > chroot.length() ? full.substring(chroot.length()) : "/";
        return call("create " + full, () -> {
            try {
                curator.create().withACL(zooKeeper.acls(inChroot)).forPath(full, data);
                return true;
            } catch (KeeperException.NodeExistsException e) {
                return false;
            }
        });
    }

    private static <T> T call(String action, Callable<T> call) throws IOException {
        try {
            return call.call();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while trying to " + action, e);
        } catch (Exception e) {
            throw new IOException("cannot " + action + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        curator.close();
    }
}
