package io.regent.broker.cluster;

import com.yammer.metrics.core.Meter;
import io.regent.broker.metrics.MetricGroup;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZooKeeperSession;
import java.util.Map;

/** The beans of a node's ZooKeeper session, under Kafka's names. Thread-safe. */
final class ZooKeeperMetrics implements ZkSession.Listener, AutoCloseable {

    private final MetricGroup events = new MetricGroup("kafka.server", "SessionExpireListener");
    private final MetricGroup client = new MetricGroup("kafka.server", "ZooKeeperClientMetrics");
    private final Meter connects = events.meter("ZooKeeperSyncConnectsPerSec", "syncconnects", Map.of());
    private final Meter disconnects = events.meter("ZooKeeperDisconnectsPerSec", "disconnects", Map.of());
    private final Meter expires = events.meter("ZooKeeperExpiresPerSec", "expires", Map.of());
    private final ZooKeeperSession session;

    /** @param session a session that has already connected once */
    ZooKeeperMetrics(ZooKeeperSession session) {
        this.session = session;
        connects.mark();
        events.gauge("SessionState", () -> session.state().name());
        session.timeCalls(client.histogram("ZooKeeperRequestLatencyMs", Map.of())::update);
        session.addListener(this);
    }

    @Override
    public void began(ZkHandle handle) {
        connects.mark();
    }

    @Override
    public void reconnected(ZkHandle handle) {
        connects.mark();
    }

    @Override
    public void suspended() {
        disconnects.mark();
    }

    @Override
    public void expired() {
        expires.mark();
    }

    @Override
    public void close() {
        session.removeListener(this);
        events.close();
        client.close();
    }
}
