package io.regent.cli.records;

import io.regent.admin.common.CommandFailure;
import io.regent.cli.common.CheckedOutput;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.WritableByteChannel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Utils;

/**
 * Where {@code consume} prints. It has no buffer, so that a record counts as printed exactly when its line has left the
 * process.
 *
 * <p>One thread prints; any thread may stop or close it. Closing also ends a write that is blocked.
 */
final class RecordOutput implements AutoCloseable {
    private final WritableByteChannel channel;
    private final Supplier<CompletableFuture<Void>> readerWatch;
    private CompletableFuture<Void> readerGone;
    private volatile boolean isStopped;
    private Optional<IOException> failure = Optional.empty();

    /** @param readerWatch starts to watch for the end of the channel's reader */
    RecordOutput(WritableByteChannel channel, Supplier<CompletableFuture<Void>> readerWatch) {
        this.channel = channel;
        this.readerWatch = readerWatch;
    }

    /** Takes standard output for records. Whatever else is printed there, such as a log, goes to standard error. */
    static RecordOutput standard() {
        System.setOut(System.err);
        return new RecordOutput(new FileOutputStream(FileDescriptor.out).getChannel(), ReaderWatch::ofStandardOutput);
    }

    /** Returns false if the line was not written whole. The output takes no further line then. */
    boolean print(byte[] line) {
        if (isStopped) {
            return false;
        }
        ByteBuffer rest = ByteBuffer.wrap(line);
        try {
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
            return true;
        } catch (IOException e) {
            if (!(e instanceof ClosedChannelException) && !CheckedOutput.isBrokenPipe(e)) {
                failure = Optional.of(e);
            }
            close();
            return false;
        }
    }

    /** For times without records, when no write would reveal that the reader has gone. */
    void closeIfUnread() {
        if (readerGone == null) {
            readerGone = readerWatch.get();
        }
        if (readerGone.isDone()) {
            close();
        }
    }

    /** Lets a write finish, and takes no further line. */
    void stop() {
        isStopped = true;
    }

    boolean isOpen() {
        return !isStopped && channel.isOpen();
    }

    /**
     * @throws CommandFailure if a write has failed for another reason than the end of the reader, such as a full disk
     */
    void requireNoFailure() {
        if (failure.isPresent()) {
            throw new CommandFailure(
                    "cannot write to standard output: " + failure.get().getMessage(), failure.get());
        }
    }

    @Override
    public void close() {
        Utils.closeQuietly(channel, "standard output");
    }
}
