package io.regent.lab.drill.observe;

import io.regent.admin.connect.BrokerProbe;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.node.KafkaClients;
import java.io.IOException;
import org.apache.kafka.common.utils.Utils;

/**
 * Holds an idle connection to a broker, to learn when the operating system closes it: the first sign of the broker's
 * death.
 *
 * <p>Calls the listener at most once, on a daemon thread of its own.
 */
public final class ConnectionWatch implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MS = 2_000;

    public interface Listener {
        void connectionClosed(long nanos);
    }

    private final BrokerProbe connection;
    private volatile boolean closed;

    /**
     * Connects and starts to watch. It logs in, since a broker closes a connection that does not.
     *
     * @throws IOException when the broker does not accept the connection
     */
    public ConnectionWatch(KafkaClients clients, BrokerAddress broker, Listener listener) throws IOException {
        connection = clients.probe(broker.host(), broker.port(), CONNECT_TIMEOUT_MS);
        Thread thread = new Thread(() -> watch(listener), "connection-watch");
        thread.setDaemon(true);
        thread.start();
    }

    private void watch(Listener listener) {
        connection.awaitClose();
        long now = System.nanoTime();
        if (!closed) {
            listener.connectionClosed(now);
        }
    }

    @Override
    public void close() {
        closed = true;
        Utils.closeQuietly(connection, "the idle connection to a broker");
    }
}
