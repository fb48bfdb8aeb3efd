package io.regent.lab.drill.observe;

import io.regent.lab.drill.system.BrokerAddress;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.apache.kafka.common.utils.Utils;

/**
 * Holds an idle connection to a broker, to learn when the operating system closes it: the first sign of the broker's death.
 *
 * <p>Calls the listener at most once, on a daemon thread of its own.
 */
public final class ConnectionWatch implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MS = 2_000;

    public interface Listener {
        void connectionClosed(long nanos);
    }

    private final Socket socket = new Socket();
    private volatile boolean closed;

    /**
     * Connects and starts to watch.
     *
     * @throws IOException when the broker does not accept the connection
     */
    @SuppressWarnings("AddressSelection") // Connects to the first address of the host name, as Kafka's clients do.
    public ConnectionWatch(BrokerAddress broker, Listener listener) throws IOException {
        socket.connect(new InetSocketAddress(broker.host(), broker.port()), CONNECT_TIMEOUT_MS);
        Thread thread = new Thread(() -> watch(listener), "connection-watch");
        thread.setDaemon(true);
        thread.start();
    }

    private void watch(Listener listener) {
        try {
            // A broker sends nothing without a request. Ignore data: only the end of the stream counts.
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // A reset means the same as an orderly close.
        }
        long now = System.nanoTime();
        if (!closed) {
            listener.connectionClosed(now);
        }
    }

    @Override
    public void close() {
        closed = true;
        Utils.closeQuietly(socket, "the idle connection to a broker");
    }
}
