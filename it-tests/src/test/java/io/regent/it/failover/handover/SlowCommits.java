package io.regent.it.failover.handover;

import io.regent.testing.TcpProxy;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Delays each write of a partition's state on its way to ZooKeeper. Later requests keep their order, and the delays of
 * writes that overlap do not add up.
 */
record SlowCommits(Duration delay) implements TcpProxy.Relay {
    private static final int BUFFER_BYTES = 65_536;

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // A broken connection also ends the loop that reads it.
    public void forward(Socket client, Socket server) throws IOException {
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        ExecutorService responses = Executors.newSingleThreadExecutor();
        responses.submit(() -> {
            try (client) {
                return server.getInputStream().transferTo(client.getOutputStream());
            }
        });
        responses.shutdown();
        try (ExecutorService requests = Executors.newSingleThreadExecutor()) {
            InputStream in = client.getInputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                byte[] bytes = Arrays.copyOf(buffer, length);
                boolean writesState = new String(bytes, StandardCharsets.ISO_8859_1).contains("leader_epoch");
                long dueNs = System.nanoTime() + (writesState ? delay.toNanos() : 0);
                requests.submit(() -> {
                    TimeUnit.NANOSECONDS.sleep(dueNs - System.nanoTime());
                    server.getOutputStream().write(bytes);
                    return null;
                });
            }
        }
    }
}
