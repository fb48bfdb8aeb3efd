package io.regent.it;

import io.regent.cli.cluster.NodeName;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * A proxy before the inter-broker listener of each broker. Clients and ZooKeeper are reached directly.
 *
 * <p>One thread.
 */
final class BrokerProxies implements AutoCloseable {
    private final Map<Integer, RejectingProxy> proxies = new HashMap<>();

    /** Adds the listener and its proxy to each broker of a cluster whose brokers have not started. */
    void addTo(ItCluster cluster) throws IOException {
        for (NodeName broker : cluster.local().brokers()) {
            int port = TestPorts.next();
            RejectingProxy proxy = new RejectingProxy(port);
            proxies.put(broker.brokerId(), proxy);
            String listeners = "PLAINTEXT://127.0.0.1:" + cluster.local().portOf(broker) + ",BROKERS://127.0.0.1:";
            cluster.configure(
                    broker.brokerId(),
                    "inter.broker.listener.name=BROKERS",
                    "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT",
                    "listeners=" + listeners + port,
                    "advertised.listeners=" + listeners + proxy.port());
        }
    }

    RejectingProxy of(int broker) {
        return proxies.get(broker);
    }

    @Override
    public void close() throws IOException {
        for (RejectingProxy proxy : proxies.values()) {
            proxy.close();
        }
    }
}
