package io.regent.broker.cluster;

import com.yammer.metrics.core.Meter;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZooKeeperSession;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/** The beans of a node's ZooKeeper session, under Kafka's names. Thread-safe. */
final class ZooKeeperMetrics implements ZkSession.Listener, AutoCloseable {
    private static final String STATE = "SessionState";
    private static final String CONNECTS = "ZooKeeperSyncConnectsPerSec";
    private static final String DISCONNECTS = "ZooKeeperDisconnectsPerSec";
    private static final String EXPIRES = "ZooKeeperExpiresPerSec";
    private static final String LATENCY = "ZooKeeperRequestLatencyMs";

    private final KafkaMetricsGroup events = new KafkaMetricsGroup("kafka.server", "SessionExpireListener");
    private final KafkaMetricsGroup client = new KafkaMetricsGroup("kafka.server", "ZooKeeperClientMetrics");
    private final Meter connects = events.newMeter(CONNECTS, "syncconnects", TimeUnit.SECONDS);
    private final Meter disconnects = events.newMeter(DISCONNECTS, "disconnects", TimeUnit.SECONDS);
    private final Meter expires = events.newMeter(EXPIRES, "expires", TimeUnit.SECONDS);
    private final ZooKeeperSession session;

    /** @param session a session that has already connected once */
    ZooKeeperMetrics(ZooKeeperSession session) {
        this.session = session;
        connects.mark();
        events.newGauge(STATE, () -> session.state().name());
        session.timeCalls(client.newHistogram(LATENCY)::update);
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
        List.of(STATE, CONNECTS, DISCONNECTS, EXPIRES).forEach(events::removeMetric);
        client.removeMetric(LATENCY);
    }
}
