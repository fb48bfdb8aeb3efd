package io.regent.it.random;

import io.regent.admin.connect.BrokerProbe;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** A connection to one broker that is opened again after a failure. One thread. */
final class Connection implements Closeable {
    private final Cluster cluster;
    private final int broker;
    private BrokerProbe probe;

    Connection(Cluster cluster, int broker) {
        this.cluster = cluster;
        this.broker = broker;
    }

    /** Returns nothing if the broker is unreachable or does not respond in time. */
    <T extends AbstractResponse> Optional<T> send(AbstractRequest request, Class<T> response) throws IOException {
        try {
            if (probe == null) {
                probe = cluster.connect(broker);
            }
            return Optional.of(response.cast(probe.send(request.apiKey(), request.version(), request)));
        } catch (IOException e) {
            close();
            return Optional.empty();
        }
    }

    @Override
    public void close() throws IOException {
        if (probe != null) {
            probe.close();
            probe = null;
        }
    }
}
