package io.regent.broker;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Forwards connections to a local port, and can hold their bytes back without closing them. */
final class StallingProxy implements AutoCloseable {

    private final ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> clients = new CopyOnWriteArrayList<>();
    private volatile Stall stall = new Stall(0, new CompletableFuture<>());

    /** @param connections how many connections are stalled, counted from the first that was accepted */
    private record Stall(int connections, CompletableFuture<Void> ended) {}

    StallingProxy(int target) throws IOException {
        Thread.startVirtualThread(() -> accept(target));
    }

    String address() {
        return "127.0.0.1:" + listening.getLocalPort();
    }

    int accepted() {
        return clients.size();
    }

    /** Behaves like a paused server. */
    void stallAll() {
        stall = new Stall(Integer.MAX_VALUE, new CompletableFuture<>());
    }

    /** Behaves like a server that is busy with the requests of its present connections. */
    void stallExisting() {
        stall = new Stall(accepted(), new CompletableFuture<>());
    }

    void resume() {
        stall.ended().complete(null);
    }

    private void accept(int target) {
        try {
            while (true) {
                Socket client = listening.accept();
                int number = clients.size();
                clients.add(client);
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                Thread.startVirtualThread(() -> copy(number, client, server));
                Thread.startVirtualThread(() -> copy(number, server, client));
            }
        } catch (IOException e) {
            // The proxy was closed.
        }
    }

    private void copy(int number, Socket from, Socket to) {
        byte[] buffer = new byte[8_192];
        try (from;
                to) {
            int length;
            while ((length = from.getInputStream().read(buffer)) >= 0) {
                Stall now = stall;
                if (number < now.connections()) {
                    now.ended().join();
                }
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException e) {
            // One side has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        resume();
        listening.close();
        for (Socket client : clients) {
            client.close();
        }
    }
}
