package io.regent.broker.log.disk;

import com.google.common.base.Throwables;
import io.regent.common.AttemptLimit;
import java.io.IOException;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.Objects;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a lack of file descriptors or memory mappings from a failed disk. All brokers may run short together, and the
 * shortage passes, so it takes no log directory offline. Any thread may call it.
 *
 * <p>Reads, appends, rolls, flushes and checkpoints fail in such a way that they can be repeated. Work that cannot be
 * repeated begins with a {@link #probe}. If it runs short nevertheless, only its own log goes offline.
 */
public final class FileShortage {
    /** The delay before background work is repeated. */
    public static final long RETRY_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(FileShortage.class);
    private static final AttemptLimit LOG_LINES = AttemptLimit.oncePer(Duration.ofSeconds(10));

    private FileShortage() {}

    /** Java reports these errors only as text. */
    public static boolean isCauseOf(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .filter(IOException.class::isInstance)
                .map(Throwable::getMessage)
                .filter(Objects::nonNull)
                .anyMatch(text ->
                        text.contains("Too many open files") || text.equals("Map failed") || probeFailsWith(text));
    }

    /** The system's message depends on its language and its C library. */
    private static boolean probeFailsWith(String text) {
        try {
            probe();
            return false;
        } catch (IOException e) {
            return e.getMessage() != null && text.contains(e.getMessage());
        }
    }

    /** Fails unless two descriptors are free. */
    public static void probe() throws IOException {
        Pipe pipe = Pipe.open();
        pipe.sink().close();
        pipe.source().close();
    }

    public static String describe(String what, Throwable failure) {
        return "The broker ran out of file descriptors or memory mappings while " + what + ": "
                + Throwables.getRootCause(failure).getMessage()
                + ". Raise the limit on open files or vm.max_map_count, or keep fewer segments";
    }

    /** Logs the shortage at a bounded rate. */
    public static void report(String what, Throwable failure) {
        if (LOG_LINES.tryAcquire(Time.SYSTEM.hiResClockMs())) {
            LOG.warn("{}", describe(what, failure));
        }
    }

    /** Runs a step that the caller can do without, and returns false if a shortage has prevented it. */
    public static boolean attempt(String what, DiskTask step) throws IOException {
        try {
            step.run();
            return true;
        } catch (IOException | KafkaStorageException e) {
            if (!isCauseOf(e)) {
                throw e;
            }
            report(what, e);
            return false;
        }
    }
}
