package io.regent.broker;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.utils.Utils;

/** A proxy between one broker and the ZooKeeper of a {@link TestCluster}, which a test can cut. */
final class ZooKeeperRoute implements AutoCloseable {
    enum Cut {
        /** Connections stay open, and nothing gets through. */
        SILENT,
        /** Connections are closed, and nothing gets through new ones. */
        DISCONNECTED
    }

    private final ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final String chroot;
    private volatile CompletableFuture<Void> open = CompletableFuture.completedFuture(null);

    ZooKeeperRoute(String zooKeeperConnect) throws IOException {
        String[] serverAndChroot = zooKeeperConnect.split("/", 2);
        chroot = serverAndChroot[1];
        Thread.ofPlatform().daemon().start(() -> accept(Utils.getPort(serverAndChroot[0])));
    }

    String zooKeeperConnect() {
        return "127.0.0.1:" + listening.getLocalPort() + "/" + chroot;
    }

    void cut(Cut kind) {
        open = new CompletableFuture<>();
        if (kind == Cut.DISCONNECTED) {
            closeConnections();
        }
    }

    void restore() {
        open.complete(null);
    }

    private void accept(int serverPort) {
        try {
            while (true) {
                Socket client = listening.accept();
                sockets.add(client);
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
                Thread.ofPlatform().daemon().start(() -> copy(client, server));
                Thread.ofPlatform().daemon().start(() -> copy(server, client));
            }
        } catch (IOException e) {
            // The route was closed.
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[8192];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            int length;
            while ((length = from.getInputStream().read(buffer)) >= 0) {
                open.join();
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException e) {
            // One side has closed the connection.
        }
    }

    private void closeConnections() {
        sockets.forEach(socket -> Utils.closeQuietly(socket, "connection"));
    }

    @Override
    public void close() throws IOException {
        restore();
        listening.close();
        closeConnections();
    }
}
