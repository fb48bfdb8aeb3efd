package io.regent.testkit.internal.brokers;

import java.lang.Thread.UncaughtExceptionHandler;
import java.nio.file.Path;
import java.util.Map;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.util.ServiceUtils;

/** Starts a ZooKeeper server in this JVM. */
final class EmbeddedZooKeeper {
    /** ZooKeeper's tick time. The shortest session timeout is two ticks. */
    private static final int TICK_MS = 500;

    private static final int ANY = -1;
    private static final int UNLIMITED_CONNECTIONS = 0;

    private EmbeddedZooKeeper() {}

    /**
     * Starts a server on the loopback address.
     *
     * @param data the server's data directory
     */
    static TestingServer start(int port, Path data) {
        // A server with a fatal error would otherwise exit this JVM.
        ServiceUtils.setSystemExitProcedure(ServiceUtils.LOG_ONLY);
        UncaughtExceptionHandler ofTest = Thread.getDefaultUncaughtExceptionHandler();
        try {
            return new TestingServer(
                    new InstanceSpec(
                            data.toFile(),
                            port,
                            ANY,
                            ANY,
                            true,
                            ANY,
                            TICK_MS,
                            UNLIMITED_CONNECTIONS,
                            Map.of("clientPortAddress", "127.0.0.1")),
                    true);
        } catch (Exception e) {
            throw new IllegalStateException("ZooKeeper cannot start", e);
        } finally {
            // Restore the test's default exception handler, which ZooKeeper's server has replaced.
            Thread.setDefaultUncaughtExceptionHandler(ofTest);
        }
    }
}
