package io.regent.broker.log;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Counts what work costs on the calling thread. */
public final class Costs {
    private static final Path THREAD_IO = Path.of("/proc/thread-self/io");

    private Costs() {}

    public static long allocatedBytes(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /** System calls that read. The test is skipped where the system does not count them. */
    public static long reads(Runnable work) {
        return growthOf("syscr", work);
    }

    /** Bytes passed to system calls that write. The test is skipped where the system does not count them. */
    public static long writtenBytes(Runnable work) {
        return growthOf("wchar", work);
    }

    private static long growthOf(String counter, Runnable work) {
        assumeTrue(Files.isReadable(THREAD_IO), "this system has no " + THREAD_IO);
        long before = valueOf(counter);
        work.run();
        return valueOf(counter) - before;
    }

    private static long valueOf(String counter) {
        try (Stream<String> lines = Files.lines(THREAD_IO)) {
            String line =
                    lines.filter(each -> each.startsWith(counter)).findFirst().orElseThrow();
            return Long.parseLong(line.substring(line.indexOf(' ') + 1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
