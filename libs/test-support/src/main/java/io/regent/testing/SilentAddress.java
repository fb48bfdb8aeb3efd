package io.regent.testing;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;

/**
 * A loopback address that neither accepts nor refuses connections, like that of a host that is gone. It is a listening
 * socket whose backlog is full. One thread.
 */
public final class SilentAddress implements AutoCloseable {

    /** Far more connections than the backlog holds. */
    private static final int MAX_FILLERS = 100;

    private static final int CONNECT_TIMEOUT_MS = 200;

    private final ServerSocket listening = new ServerSocket();
    private final List<Socket> fillers = new ArrayList<>();

    /** @param loopback a literal address, such as 127.0.0.2 */
    public SilentAddress(String loopback, int port) throws IOException {
        listening.setReuseAddress(true);
        listening.bind(new InetSocketAddress(loopback, port), 1);
        while (accepts()) {
            if (fillers.size() > MAX_FILLERS) {
                close();
                throw new IOException("the backlog of " + loopback + ":" + port + " does not fill up");
            }
        }
    }

    private boolean accepts() throws IOException {
        Socket filler = new Socket();
        fillers.add(filler);
        try {
            filler.connect(listening.getLocalSocketAddress(), CONNECT_TIMEOUT_MS);
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
        for (Socket filler : fillers) {
            filler.close();
        }
    }
}
