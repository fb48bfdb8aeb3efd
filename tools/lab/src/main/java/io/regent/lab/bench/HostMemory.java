package io.regent.lab.bench;

import io.regent.admin.common.CommandFailure;
import io.regent.local.node.RegentJvm;
import io.regent.local.process.Processes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Makes a virtual machine get memory from its host before a node needs it. The host provides a page when it is first
 * touched, which is several times slower than reusing one that another process has just freed. The system that is
 * measured first would look slower.
 *
 * <p>Any thread.
 */
final class HostMemory {
    /** The size of an Apache Kafka node; Regent's nodes are smaller. */
    private static final String SIZE = "1g";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private HostMemory() {}

    /** Runs a JVM that touches its whole heap and ends. */
    static void touch() {
        List<String> jvm = RegentJvm.plainCommand(
                List.of("-Xms" + SIZE, "-Xmx" + SIZE, "-XX:+UseSerialGC", "-XX:+AlwaysPreTouch"), "-version");
        try {
            var _ = Processes.run(jvm, TIMEOUT);
        } catch (Processes.TimedOutException e) {
            // The benchmark also works with memory that is only partly touched.
        } catch (IOException e) {
            throw new CommandFailure("cannot start a JVM: " + e.getMessage(), e);
        }
    }
}
