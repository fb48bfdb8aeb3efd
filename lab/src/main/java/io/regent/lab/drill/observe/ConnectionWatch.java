package io.regent.lab.drill.observe;

import io.regent.lab.drill.system.BrokerAddress;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;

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
    public ConnectionWatch(BrokerAddress broker, Listener testimony) throws IOException {
        socket.connect(new InetSocketAddress(broker.host(), broker.port()), CONNECT_TIMEOUT_MS);
        Thread thread = new Thread(() -> watch(testimony), "death-witness");
        thread.setDaemon(true);
        thread.start();
    }

    private void watch(Listener testimony) {
        try {
            // A broker sends nothing without a request. Ignore data: only the end of the stream counts.
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // A reset means the same as an orderly close.
            report(testimony);
            return;
        }
        report(testimony);
    }

    private void report(Listener testimony) {
        long now = System.nanoTime();
        if (!closed) {
            testimony.connectionClosed(now);
        }
    }

    @Override
    public void close() {
        closed = true;
        try {
            socket.close();
        } catch (IOException e) {
            // The connection is not used any more.
            return;
        }
    }
}
