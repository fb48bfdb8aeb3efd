package io.regent.zk.client;

import io.regent.common.EssentialThreads;
import java.io.IOException;
import org.apache.jute.InputArchive;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;

/** ZooKeeper's client, extended to leave its session to another client. Thread-safe. */
final class SessionClient extends MovingClient {

    private volatile boolean ending;

    /**
     * Opens a client for a session. ZooKeeper decides whether the session still exists.
     *
     * @param sessionId {@link #NEW_SESSION}, with {@link #NO_PASSWORD}, or the session id of an earlier client
     * @throws IOException when no socket can be created
     */
    SessionClient(ZkSettings settings, Watcher watcher, long sessionId, byte[] password, ServerRotation servers)
            throws IOException {
        super(
                settings.connect(),
                settings.sessionTimeoutMs(),
                watcher,
                sessionId,
                password,
                servers,
                new ClientConfig(settings.security()));
        // The client names its send and event threads after the thread that creates it. They end with the session.
        EssentialThreads.current()
                .watchStarted(
                        Thread.currentThread().getName() + "-",
                        () -> !ending && getState().isAlive());
        monitorServers(settings.security(), true);
    }

    /**
     * Closes the connection and keeps the session, as the end of this process would. The client never connects again.
     * Blocks for a second at most.
     */
    void abandonSession() {
        ending = true;
        cnxn.disconnect();
    }

    @Override
    public synchronized void close() throws InterruptedException {
        ending = true;
        super.close();
    }

    /**
     * Runs the task on the thread that talks to ZooKeeper, once it is connected. While the task blocks, nothing is
     * sent, not even pings.
     */
    void executeOnNetworkThread(Runnable task) {
        RequestHeader header = new RequestHeader();
        header.setType(OpCode.exists);
        cnxn.queuePacket(header, new ReplyHeader(), new DelayedRead(task), null, null, null, null, null, null);
    }

    /** A read of the root whose request is written only when the task has run. */
    private record DelayedRead(Runnable task) implements Record {
        @Override
        public void serialize(OutputArchive to, String tag) throws IOException {
            task.run();
            new ExistsRequest("/", false).serialize(to, tag);
        }

        @Override
        public void deserialize(InputArchive from, String tag) {
            throw new UnsupportedOperationException("a client only serializes requests");
        }
    }
}
