package io.regent.lab.bench;

import io.regent.cli.common.CommandFailure;
import io.regent.cli.node.RegentJvm;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Makes a virtual machine get memory from its host before a node needs it. The host provides a page when it is first touched,
 * which is several times slower than reusing one that another process has just freed. The system that is measured first would
 * look slower.
 *
 * <p>Any thread.
 */
final class HostMemory {
    /** The size of an Apache Kafka node; Regent's nodes are smaller. */
    private static final String SIZE = "1g";

    private static final long TIMEOUT_S = 60;

    private HostMemory() {}

    /** Runs a JVM that touches its whole heap and ends. */
    static void touch() {
        try {
            Process toucher = new ProcessBuilder(
                            RegentJvm.currentJava(),
                            "-Xms" + SIZE,
                            "-Xmx" + SIZE,
                            "-XX:+UseSerialGC",
                            "-XX:+AlwaysPreTouch",
                            "-version")
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!toucher.waitFor(TIMEOUT_S, TimeUnit.SECONDS)) {
                toucher.destroyForcibly();
            }
        } catch (IOException e) {
            throw new CommandFailure("cannot start a JVM: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted while touching memory", e);
        }
    }
}
