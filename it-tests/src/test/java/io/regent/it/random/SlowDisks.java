package io.regent.it.random;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.matcher.ElementMatchers;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/**
 * Delays the access to log segments in a broker's process, Regent's or Kafka's, below all of the broker's locks.
 *
 * <p>An agent changes the JDK's file channel: before each operation on a segment, it looks for a marker file beside the log
 * directories. The marker's name is the partition and the operation, and its length is the delay in milliseconds. Markers outlast a
 * restart of the broker, and removing one ends its delays at once. Mapped indexes and Netty's native sendfile are not delayed.
 */
public record SlowDisks(Cluster cluster) {
    /** Methods of a file channel that nearly every request calls. */
    static final List<String> FREQUENT_OPERATIONS = List.of("read", "transferTo", "write", "force");

    static final String TRUNCATE = "truncate";

    private static final String MARKERS = "slow-disk";
    private static final long POLL_NS = 20_000_000;

    /** Writes the agent into a directory, and returns the JVM option that loads it. */
    public static String writeAgent(Path directory) throws IOException, ClassNotFoundException {
        var operations = ElementMatchers.namedOneOf(FREQUENT_OPERATIONS.toArray(String[]::new))
                .or(ElementMatchers.named(TRUNCATE));
        byte[] channel = new ByteBuddy()
                .redefine(Class.forName(SlowDiskAgent.CHANNEL_CLASS))
                .visit(Advice.to(Delay.class).on(operations.and(ElementMatchers.isPublic())))
                .make()
                .getBytes();
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", SlowDiskAgent.class.getName());
        manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
        Path jar = directory.resolve("slow-disk.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry(SlowDiskAgent.class.getName().replace('.', '/') + ".class"));
            out.write(ClassFileLocator.ForClassLoader.read(SlowDiskAgent.class));
        }
        return "-javaagent:" + jar + "=" + Files.write(directory.resolve("slow-channel.class"), channel);
    }

    void slowDown(int broker, List<TopicPartition> partitions, String operation, int delayMs) throws IOException {
        Path markers = Files.createDirectories(markersOf(broker));
        for (TopicPartition partition : partitions) {
            Files.write(markers.resolve(partition + "." + operation), new byte[delayMs]);
        }
    }

    void restore(int broker) throws IOException {
        Utils.delete(markersOf(broker).toFile());
    }

    private Path markersOf(int broker) {
        return cluster.logDirs(broker).getFirst().resolveSibling(MARKERS);
    }

    /** This code is copied into the file channel, so it can use only constants and the JDK. */
    static final class Delay {
        private Delay() {}

        @Advice.OnMethodEnter
        static void before(@Advice.FieldValue("path") String path, @Advice.Origin("#m") String operation) {
            if (path != null && path.endsWith(".log")) {
                File log = new File(path).getAbsoluteFile().getParentFile();
                // A log that was moved here has been opened in a directory with a suffix.
                String partition = log.getName().split("\\.", -1)[0];
                File marker = new File(
                        new File(log.getParentFile().getParent(), MARKERS), String.join(".", partition, operation));
                long startNs = System.nanoTime();
                while (System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(marker.length())) {
                    LockSupport.parkNanos(POLL_NS);
                }
            }
        }
    }
}
