package io.regent.lab.drill.system;

import io.regent.admin.check.EnsembleTimes;
import io.regent.admin.common.CommandFailure;
import io.regent.lab.node.NodeBeans;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.management.ObjectName;

/**
 * Reads and controls ZooKeeper's servers through JMX. Unlike a four-letter word, this needs no new connection and no
 * TLS handshake for each question, which would slow down the election that is being timed. Any thread.
 */
final class LocalEnsemble implements Ensemble {
    private static final ObjectName ALL = NodeBeans.name("org.apache.ZooKeeperService:*");

    /** A member has this bean only while it serves, below the bean of its role. */
    private static final ObjectName DATA = NodeBeans.name("org.apache.ZooKeeperService:name3=InMemoryDataTree,*");

    private record Attached(long pid, NodeBeans beans) {}

    private final LocalCluster cluster;
    private final EnsembleTimes times;
    private final Map<Integer, Attached> attached = new HashMap<>();

    LocalEnsemble(LocalCluster cluster, EnsembleTimes times) {
        this.cluster = cluster;
        this.times = times;
    }

    @Override
    public List<Integer> servers() {
        return cluster.state().zooKeepers().stream()
                .map(NodeName::zooKeeperNumber)
                .toList();
    }

    @Override
    public EnsembleTimes times() {
        return times;
    }

    @Override
    public String connectString(int server) {
        String chroot = cluster.zooKeeperConnect().replaceFirst("^[^/]*", "");
        return cluster.state().addressOf(NodeName.zooKeeper(server)) + chroot;
    }

    @Override
    public synchronized Role roleOf(int server) {
        return beansOf(server).matching(DATA).stream()
                .map(bean -> "Leader".equals(bean.getKeyProperty("name2")) ? Role.LEADER : Role.FOLLOWER)
                .findFirst()
                .orElse(Role.ELECTING);
    }

    @Override
    public synchronized boolean hasSession(int server, long session) {
        return connection(server, session).isPresent();
    }

    @Override
    public synchronized void disconnect(int server, long session) {
        try {
            connection(server, session).ifPresent(bean -> beansOf(server).call(bean, "terminateConnection"));
        } catch (CommandFailure e) {
            // The client may just have left by itself.
            if (hasSession(server, session)) {
                throw e;
            }
        }
    }

    /** As {@link OwnNodes#expiryOf}. */
    synchronized Runnable expiryOf(long session) {
        for (int server : servers()) {
            Optional<ObjectName> found = connection(server, session);
            if (found.isPresent()) {
                NodeBeans beans = beansOf(server);
                return () -> beans.call(found.get(), "terminateSession");
            }
        }
        throw new CommandFailure("no ZooKeeper server has the session 0x" + Long.toHexString(session));
    }

    private Optional<ObjectName> connection(int server, long session) {
        String id = "0x" + Long.toHexString(session);
        return beansOf(server).matching(ALL).stream()
                .filter(bean -> bean.getKeyPropertyList().containsValue(id))
                .findFirst();
    }

    private NodeBeans beansOf(int server) {
        long pid = cluster.state()
                .processOf(NodeName.zooKeeper(server))
                .orElseThrow()
                .pid();
        return attached.compute(
                        server,
                        (same, known) ->
                                known != null && known.pid() == pid ? known : new Attached(pid, NodeBeans.of(pid)))
                .beans();
    }
}
