package io.regent.broker.replica.control;

import io.regent.testing.TcpProxy;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/** Forwards requests to a broker, and each of its responses at 1 MB/s after a delay. */
final class SlowResponses implements TcpProxy.Relay {
    private static final int BYTES_PER_MS = 1_000;
    private static final int STEP_MS = 20;

    private final int delayMs;

    final AtomicInteger deliveredBytes = new AtomicInteger();

    SlowResponses(int delayMs) {
        this.delayMs = delayMs;
    }

    @Override
    public void forward(Socket client, Socket server) throws IOException, InterruptedException {
        while (true) {
            forwardFrame(client, server, 0);
            forwardFrame(server, client, delayMs);
        }
    }

    private void forwardFrame(Socket from, Socket to, int afterMs) throws IOException, InterruptedException {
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
}
