package io.regent.broker.cluster;

import io.regent.common.HealthFinding;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.zk.client.WatchedZnode;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.store.ClusterIdCheck;
import java.util.List;
import org.apache.zookeeper.AddWatchMode;

/**
 * Reports that somebody has removed or changed {@code /cluster/id} under a running node. Nothing else would show that
 * until the node's next connection or start. Thread-safe.
 */
public final class ClusterIdWatch implements ZkSession.Listener {

    private static final HealthFinding.Kind MISSING = new HealthFinding.Kind(
            "znode-missing",
            "znode /cluster/id does not have the id {}, so nodes apply no new settings, and cannot reconnect or"
                    + " restart; write it back if the other znodes are intact");

    private final WatchedZnode<Boolean> znode;
    private volatile List<HealthFinding> problems = List.of();

    public ClusterIdWatch(ClusterConnection cluster) {
        ZkSession session = cluster.session();
        znode = new WatchedZnode<>(
                ClusterIdZnode.PATH,
                AddWatchMode.PERSISTENT,
                session,
                true,
                handle -> ClusterIdCheck.read(handle)
                        .thenApply(id -> cluster.clusterId().equals(id.orElse(""))),
                isIntact -> problems = isIntact ? List.of() : List.of(MISSING.of(cluster.clusterId())));
        session.thread().execute(() -> {
            session.addListener(this);
            session.handle().ifPresent(this::began);
        });
    }

    @Override
    public void began(ZkHandle handle) {
        znode.watch(handle);
    }

    @Override
    public void reconnected(ZkHandle handle) {
        znode.watch(handle);
    }

    public List<HealthFinding> problems() {
        return problems;
    }
}
