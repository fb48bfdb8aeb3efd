package io.regent.cli.records;

import io.regent.admin.output.Output;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.common.errors.RecordTooLargeException;

/**
 * Counts what has become of the lines that {@code produce} has read. Any thread.
 *
 * <p>An empty line is skipped if lines have keys, headers or JSON. Plain text cannot carry the separator in a key.
 */
final class ProducedLines {
    private final Consumer<String> warnings;
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private long written;
    private long refused;
    private long unacknowledged;

    /** @param warnings receives a message for each of the first refused lines */
    ProducedLines(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** Counts a line that cannot be written. Other lines are not affected. */
    synchronized void refuse(long line, String reason) {
        if (++refused <= Output.MAX_LISTED) {
            warnings.accept("line " + line + " " + reason);
        }
    }

    /** Counts the line as unacknowledged until the callback is called. */
    synchronized Callback sending(long line) {
        unacknowledged++;
        return (stored, error) -> complete(line, error);
    }

    private synchronized void complete(long line, Exception error) {
        if (error == null) {
            unacknowledged--;
            written++;
        } else if (error instanceof RecordTooLargeException) {
            unacknowledged--;
            refuse(line, "is too large for the topic's max.message.bytes, which counts bytes after --compression");
        } else {
            failure.complete(error);
        }
    }

    /** Completes with the first fatal send error. */
    CompletableFuture<Throwable> failure() {
        return failure;
    }

    synchronized long written() {
        return written;
    }

    synchronized long notWritten() {
        return refused + unacknowledged;
    }
}
