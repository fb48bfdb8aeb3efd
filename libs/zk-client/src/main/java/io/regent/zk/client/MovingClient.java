package io.regent.zk.client;

import java.io.IOException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;

/**
 * ZooKeeper's client, extended to change its server quickly. To the client a move is an ordinary reconnect, so it keeps
 * the session, the login and the last zxid that it has seen. Thread-safe.
 */
class MovingClient extends ZooKeeper {

    /** The id of a session that ZooKeeper has not opened yet. */
    static final long NEW_SESSION = 0;

    static final byte[] NO_PASSWORD = new byte[16];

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
        servers.attach(ClientInternals.of(cnxn), () -> Refusals.wasLoginRejected(this));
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

    final ServerRotation servers() {
        return (ServerRotation) hostProvider;
    }
}
