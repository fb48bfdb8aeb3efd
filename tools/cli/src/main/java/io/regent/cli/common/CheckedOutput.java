package io.regent.cli.common;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.Objects;
import java.util.Optional;

/** Remembers why a write has failed, which a {@code PrintWriter} does not tell. Any thread. */
public final class CheckedOutput extends FilterOutputStream {
    private volatile Optional<IOException> failure = Optional.empty();

    /** @param out a stream without a buffer */
    public CheckedOutput(OutputStream out) {
        super(out);
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            failure = Optional.of(e);
            throw e;
        }
    }

    /**
     * Why output was lost, such as a full disk. A reader that has left its pipe, as {@code head} does, is no failure.
     */
    public Optional<IOException> failure() {
        return failure.filter(error -> !isBrokenPipe(error));
    }

    /**
     * The message is the only sign of EPIPE, and depends on the locale. So it is compared with that of a pipe without a
     * reader.
     */
    public static boolean isBrokenPipe(IOException error) {
        try {
            Pipe pipe = Pipe.open();
            pipe.source().close();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                sink.write(ByteBuffer.allocate(1));
            }
            return false;
        } catch (IOException broken) {
            return Objects.equals(broken.getMessage(), error.getMessage());
        }
    }
}
