package io.regent.broker.replica.control;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Node;

/**
 * Forwards requests to a local broker, and its responses at 1 MB/s after a delay. A connection ends when either side
 * closes it.
 */
final class SlowLink implements AutoCloseable {
    private static final int BYTES_PER_MS = 1_000;
    private static final int STEP_MS = 20;

    private final ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Node target;
    private final int delayMs;

    final AtomicInteger deliveredBytes = new AtomicInteger();

    SlowLink(Node target, int delayMs) throws IOException {
        this.target = target;
        this.delayMs = delayMs;
        Thread.startVirtualThread(this::accept);
    }

    Node node() {
        return new Node(target.id(), target.host(), listening.getLocalPort());
    }

    private void accept() {
        try (Socket client = listening.accept();
                Socket server = new Socket(target.host(), target.port())) {
            Thread.startVirtualThread(this::accept);
            while (true) {
                forward(client, server, 0);
                forward(server, client, delayMs);
            }
        } catch (IOException | InterruptedException e) {
            // One side has closed the connection, or the test is over.
        }
    }

    private void forward(Socket from, Socket to, int afterMs) throws IOException, InterruptedException {
        DataInputStream in = new DataInputStream(from.getInputStream());
        DataOutputStream out = new DataOutputStream(to.getOutputStream());
        int size = in.readInt();
        Thread.sleep(afterMs);
        out.writeInt(size);
        for (int left = size; left > 0; left -= BYTES_PER_MS * STEP_MS) {
            byte[] piece = in.readNBytes(Math.min(left, BYTES_PER_MS * STEP_MS));
            Thread.sleep(piece.length / BYTES_PER_MS);
            out.write(piece);
            deliveredBytes.addAndGet(piece.length);
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
    }
}
