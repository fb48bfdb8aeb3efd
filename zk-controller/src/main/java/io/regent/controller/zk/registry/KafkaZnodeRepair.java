package io.regent.controller.zk.registry;

import com.google.common.collect.Iterables;
import io.regent.controller.zk.client.ZkSecurity;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ConfigZnode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.ACL;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives those of Kafka's znodes that anyone can change the ACL of their path, as Kafka's migration tool does.
 *
 * <p>That would lock out a broker without the login. So it happens only if the registration of every running broker has the ACL that this
 * node sets, which is so when the last broker of a rolling restart starts. A tree is searched only if its root is open, and the root is
 * repaired last. An ordinary start therefore reads few ACLs, and the next start continues an interrupted repair.
 */
final class KafkaZnodeRepair {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaZnodeRepair.class);

    /** Other znodes beside these may belong to other applications. */
    private static final List<String> ROOTS = List.of(
            "/admin",
            "/brokers",
            "/cluster",
            "/config",
            "/controller",
            "/controller_epoch",
            "/delegation_token",
            "/feature",
            "/isr_change_notification",
            "/kafka-acl",
            "/kafka-acl-changes",
            "/kafka-acl-extended",
            "/kafka-acl-extended-changes",
            "/latest_producer_id_block",
            "/log_dir_event_notification",
            "/migration");

    /** ZooKeeper has no batches for ACLs, but it syncs concurrent writes to its disk together. */
    private static final int CONCURRENT_CALLS = 32;

    /** Limits the tasks that wait for a thread. */
    private static final int ZNODES_PER_BATCH = 1_000;

    private final AclSession session;

    KafkaZnodeRepair(AclSession session) {
        this.session = session;
    }

    /** @param secure the ACL that ZooKeeper stores for this node's znodes */
    void run(Set<ACL> secure) throws Exception {
        List<String> open = openRoots();
        if (!haveAllBrokers(secure)) {
            if (!open.isEmpty()) {
                LOG.warn(
                        "{} is true, but anyone who reaches ZooKeeper can change {}. A Regent node protects them at its start once all"
                                + " running brokers have this setting and the same login",
                        ZkSecurity.SET_ACL,
                        open);
            }
            return;
        }
        for (String root : open) {
            LOG.info("Restricting writes to {} and all below it to the brokers' ZooKeeper login", root);
            repairBelow(root);
            repair(root);
        }
        // A credential that anyone can replace is worth a search at each start.
        repairBelow(ConfigZnode.EntityType.USERS.parent());
        if (!session.settings().chroot().isEmpty()) {
            repair("/");
        } else if (session.isOpen("/").orElse(false)) {
            LOG.warn(
                    "Anyone who reaches ZooKeeper can delete /controller, since / is open. Other applications may use /, so set its ACL in ZooKeeper's shell");
        }
    }

    private List<String> openRoots() throws Exception {
        List<String> open = new ArrayList<>();
        // A tool may have protected /config before brokers that set no ACLs created its children.
        for (String root : Iterables.concat(readableChildren(ConfigZnode.ROOT), ROOTS)) {
            if (session.isOpen(root).orElse(false)) {
                open.add(root);
            }
        }
        return open;
    }

    private boolean haveAllBrokers(Set<ACL> secure) throws Exception {
        for (String registration : session.children(BrokerZnode.PARENT)) {
            try {
                if (!session.aclOf(registration).containsAll(secure)) {
                    return false;
                }
            } catch (KeeperException.NoNodeException e) {
                LOG.debug("{} was deleted meanwhile", registration);
            }
        }
        return true;
    }

    private void repairBelow(String root) throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_CALLS)) {
            Deque<String> remaining = new ArrayDeque<>(readableChildren(root));
            while (!remaining.isEmpty()) {
                List<Callable<List<String>>> batch = new ArrayList<>();
                while (!remaining.isEmpty() && batch.size() < ZNODES_PER_BATCH) {
                    String path = remaining.removeLast();
                    batch.add(() -> {
                        repair(path);
                        return readableChildren(path);
                    });
                }
                for (Future<List<String>> children : threads.invokeAll(batch)) {
                    remaining.addAll(children.get());
                }
            }
        }
    }

    private List<String> readableChildren(String path) throws Exception {
        try {
            return session.children(path);
        } catch (KeeperException.NoAuthException ofAnotherIdentity) {
            return List.of();
        }
    }

    /** An ACL that is not open stays, since an operator may have added other identities to it. */
    private void repair(String path) throws Exception {
        try {
            if (session.isOpen(path).orElse(false)) {
                session.setAcl(path);
            }
        } catch (KeeperException.NoNodeException e) {
            LOG.debug("{} was deleted meanwhile", path);
        } catch (KeeperException.NoAuthException e) {
            LOG.warn(
                    "Anyone can change the znode {}, and this node may not set its ACL. Set it as ZooKeeper's super user",
                    path);
        }
    }
}
