package io.regent.zk.client;

import java.io.IOException;
import java.util.Optional;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.RequestHeader;

/**
 * ZooKeeper's client, extended to change its server quickly. To the client a move is an ordinary reconnect, so it keeps
 * the session, the login and the last zxid that it has seen. Thread-safe.
 */
class MovingClient extends ZooKeeper {

    /** The id of a session that ZooKeeper has not opened yet. */
    static final long NEW_SESSION = 0;

    static final byte[] NO_PASSWORD = new byte[16];

    private final Optional<ClientInternals> internals;

    /**
     * @param sessionId {@link #NEW_SESSION}, with {@link #NO_PASSWORD}, or the session id of an earlier client
     * @throws IOException when no socket can be created
     */
    MovingClient(
            String connect,
            int sessionTimeoutMs,
            Watcher watcher,
            long sessionId,
            byte[] password,
            ServerRotation servers,
            ClientConfig config)
            throws IOException {
        super(connect, sessionTimeoutMs, watcher, sessionId, password, false, servers, config);
        internals = ClientInternals.of(cnxn);
        servers.attach(internals, () -> Refusals.wasLoginRejected(this));
    }

    /** Starts a {@link ServerMonitor}, if there may be another server to move to. */
    final void monitorServers(ZkSecurity security, boolean leavesEstablished) {
        if (servers().mayHaveSeveral()) {
            Thread.ofPlatform()
                    .daemon()
                    .name("zookeeper-monitor")
                    .start(new ServerMonitor(this, servers(), security, leavesEstablished));
        }
    }

    /** Ends the session as ZooKeeper's client does, but without its sleep after the server has confirmed the end. */
    @Override
    public synchronized void close() throws InterruptedException {
        try {
            if (getState().isConnected()) {
                RequestHeader header = new RequestHeader();
                header.setType(OpCode.closeSession);
                if (cnxn.submitRequest(header, null, null, null).getErr() == Code.OK.intValue()) {
                    internals.ifPresent(ClientInternals::skipLastSleep);
                }
            }
        } finally {
            // A client that is closing sends no second request.
            super.close();
        }
    }

    final ServerRotation servers() {
        return (ServerRotation) hostProvider;
    }
}
