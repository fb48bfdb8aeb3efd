package io.regent.it.host;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/** The idle hosts of this test JVM. Any thread. */
public final class HostPool {

    /** This is enough for a cluster of Regent and one of Kafka. An idle host holds about 300 MB. */
    private static final int MAX_IDLE = 10;

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(20);

    /** The host that has been idle for the longest time comes first. */
    private static final List<HostProcess> IDLE = new ArrayList<>();

    private static volatile boolean isEnabled;

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(HostPool::clear, "host-pool"));
    }

    private HostPool() {}

    /** Returns an idle or a new host for a node's command, or none if the node needs a JVM of its own. */
    public static Optional<HostProcess> take(List<String> nodeCommand) {
        return isEnabled ? HostCommand.replacing(nodeCommand).map(HostPool::idleOrNew) : Optional.empty();
    }

    private static synchronized HostProcess idleOrNew(HostCommand command) {
        for (HostProcess host : List.copyOf(IDLE)) {
            if (host.command().equals(command)) {
                IDLE.remove(host);
                if (host.awaitReusable(CHECK_TIMEOUT)) {
                    return host;
                }
                host.kill();
            }
        }
        return new HostProcess(command);
    }

    static synchronized void add(HostProcess host) {
        IDLE.add(host);
        if (IDLE.size() > MAX_IDLE) {
            IDLE.removeFirst().kill();
        }
    }

    static synchronized void clear() {
        IDLE.forEach(HostProcess::kill);
        IDLE.clear();
    }

    /**
     * Enables the pool for each class without {@link ColdJvms}, and keeps the hosts of a failed class from later ones.
     * JUnit loads this extension as a service.
     */
    public static final class PerClass implements BeforeAllCallback, AfterAllCallback, TestWatcher {
        private boolean hasFailed;

        @Override
        public void beforeAll(ExtensionContext context) {
            if (hasFailed) {
                clear();
                hasFailed = false;
            }
            isEnabled = !context.getRequiredTestClass().isAnnotationPresent(ColdJvms.class);
        }

        @Override
        public void testFailed(ExtensionContext context, Throwable cause) {
            hasFailed = true;
        }

        @Override
        public void afterAll(ExtensionContext context) {
            hasFailed |= context.getExecutionException().isPresent();
        }
    }
}
