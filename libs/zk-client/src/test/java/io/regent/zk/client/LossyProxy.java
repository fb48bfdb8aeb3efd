package io.regent.zk.client;

import io.regent.testing.TcpProxy;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.ClientCnxn;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;

/**
 * Adds faults of ZooKeeper's protocol to a {@link TcpProxy}. Above all it can lose a reply: the request takes effect,
 * but the connection breaks before its reply arrives.
 */
public final class LossyProxy implements AutoCloseable {

    private static final int NONE = Integer.MIN_VALUE;
    private static final Set<Integer> SINCE_3_6 = Set.of(OpCode.multiRead, OpCode.addWatch, OpCode.setWatches2);
    private static final int UNKNOWN_TYPE = 999;

    private final TcpProxy proxy;
    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
    private final AtomicInteger losses = new AtomicInteger();
    private final AtomicInteger toLose = new AtomicInteger();
    private volatile int lostType = NONE;
    private volatile boolean old;

    LossyProxy(int target) throws IOException {
        proxy = new TcpProxy(target, this::forward);
    }

    public String connectString() {
        return proxy.address();
    }

    public static String connectString(int port) {
        return "127.0.0.1:" + port;
    }

    /** Loses the reply to the next multi that writes. */
    public void loseNextMulti() {
        loseNext(OpCode.multi, 1);
    }

    /** On each of this many connections, loses the reply to the first request of this type. */
    public void loseNext(int type, int connections) {
        lostType = type;
        toLose.set(connections);
    }

    /**
     * Makes the server reply "unimplemented" to requests that came with ZooKeeper 3.6, as an older one does, or lets it
     * answer them again.
     */
    public void pretendOld(boolean yes) {
        old = yes;
    }

    /** Sends the connected clients the reply of a server that refuses their login. */
    void refuseLogins() throws IOException {
        byte[] reply = ByteBuffer.allocate(16)
                .putInt(ClientCnxn.AUTHPACKET_XID)
                .putLong(0)
                .putInt(Code.AUTHFAILED.intValue())
                .array();
        for (Socket client : clients) {
            if (!client.isClosed()) {
                writeFrame(new DataOutputStream(client.getOutputStream()), reply);
            }
        }
    }

    public int losses() {
        return losses.get();
    }

    /** Breaks all connections, and lets no new one through until {@link #restore}. */
    public void partition() {
        proxy.closeNewConnections(true);
        proxy.disconnect();
    }

    public void restore() {
        proxy.closeNewConnections(false);
    }

    private void forward(Socket client, Socket server) throws IOException {
        clients.add(client);
        AtomicInteger lostXid = new AtomicInteger(NONE);
        Thread.startVirtualThread(() -> requests(client, server, lostXid));
        replies(client, server, lostXid);
    }

    private void requests(Socket client, Socket server, AtomicInteger lostXid) {
        try {
            DataInputStream in = new DataInputStream(client.getInputStream());
            DataOutputStream out = new DataOutputStream(server.getOutputStream());
            boolean handshake = true;
            while (true) {
                byte[] frame = readFrame(in);
                ByteBuffer header = ByteBuffer.wrap(frame);
                if (!handshake
                        && frame.length >= 8
                        && header.getInt(4) == lostType
                        && lostXid.get() == NONE
                        && toLose.getAndDecrement() > 0) {
                    lostXid.set(header.getInt(0));
                }
                if (!handshake && old && SINCE_3_6.contains(header.getInt(4))) {
                    header.putInt(4, UNKNOWN_TYPE);
                }
                handshake = false;
                try {
                    writeFrame(out, frame);
                } catch (IOException e) {
                    // The server has closed the connection. The other thread still has to pass on its last replies.
                    return;
                }
            }
        } catch (IOException e) {
            close(client);
            close(server);
        }
    }

    private void replies(Socket client, Socket server, AtomicInteger lostXid) throws IOException {
        DataInputStream in = new DataInputStream(server.getInputStream());
        DataOutputStream out = new DataOutputStream(client.getOutputStream());
        boolean handshake = true;
        while (true) {
            byte[] frame = readFrame(in);
            if (!handshake && ByteBuffer.wrap(frame).getInt(0) == lostXid.get()) {
                losses.incrementAndGet();
                return;
            }
            handshake = false;
            writeFrame(out, frame);
        }
    }

    private static byte[] readFrame(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length > ClientConfig.MAX_REPLY_BYTES) {
            throw new IOException("a four-letter word is no frame");
        }
        byte[] frame = new byte[length];
        in.readFully(frame);
        return frame;
    }

    private static void writeFrame(DataOutputStream out, byte[] frame) throws IOException {
        byte[] whole = ByteBuffer.allocate(4 + frame.length)
                .putInt(frame.length)
                .put(frame)
                .array();
        out.write(whole);
        out.flush();
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() throws IOException {
        proxy.close();
    }
}
