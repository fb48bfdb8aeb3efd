package io.regent.container;

import io.regent.admin.common.CommandFailure;
import io.regent.zk.server.InProcessServer;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.zookeeper.server.DatadirCleanupManager;
import org.apache.zookeeper.util.ServiceUtils;

/** The ZooKeeper server of a container, in the broker's JVM: so the container needs no supervisor, and one heap. */
final class OwnZooKeeper implements AutoCloseable {

    private static final int TICK_MS = 2_000;
    private static final int KEPT_SNAPSHOTS = 3;
    private static final int PURGE_INTERVAL_MS = 3_600_000;

    private final InProcessServer server;
    private volatile boolean hasFailed;

    /**
     * @param address port 0 for any
     * @param data a directory inside the first log directory, so that records and metadata share a volume
     * @param setsConnect whether the broker learns the address only from this server
     */
    record Place(InetSocketAddress address, Path data, boolean setsConnect) {}

    private OwnZooKeeper(InProcessServer server) {
        this.server = server;
    }

    /** Returns when the server serves. */
    static OwnZooKeeper start(Place place) {
        // ZooKeeper does not lock its directory, and two servers would corrupt it.
        if (Volumes.isInUse(place.data().getParent())) {
            throw new CommandFailure(
                    "another broker uses " + place.data().getParent() + "; give each container its own volume");
        }
        // ZooKeeper warns unless this limit of connections is positive.
        System.getProperties().putIfAbsent("zookeeper.maxCnxns", Integer.toString(Integer.MAX_VALUE));
        try {
            File data = Files.createDirectories(place.data()).toFile();
            InProcessServer server = InProcessServer.start(place.address(), place.data(), TICK_MS, Map.of());
            new DatadirCleanupManager(data, data, KEPT_SNAPSHOTS, PURGE_INTERVAL_MS).start();
            OwnZooKeeper started = new OwnZooKeeper(server);
            // After a failed snapshot ZooKeeper would end the JVM with an exit code of its own.
            ServiceUtils.setSystemExitProcedure(code -> started.hasFailed = true);
            return started;
        } catch (BindException e) {
            throw new CommandFailure(
                    "ZooKeeper cannot listen on port " + place.address().getPort() + " (REGENT_ZOOKEEPER_PORT): "
                            + e.getMessage(),
                    e);
        } catch (IOException e) {
            throw new CommandFailure("ZooKeeper cannot start on " + place.data() + ": " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted while ZooKeeper started", e);
        }
    }

    String connectString() {
        return server.connectString();
    }

    boolean isRunning() {
        return !hasFailed && server.isRunning();
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
