package io.regent.local.cluster;

import io.regent.admin.common.CommandFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reads the last lines of a log, and then those that are appended to it. The file need not exist yet. One thread. */
public final class LogTail {
    /** The size of a read. A line of more bytes is split, so that memory is bounded. */
    private static final int CHUNK_BYTES = 65_536;

    private static final long NOT_OPENED = -1;

    private final Path file;
    private final int lastLines;
    private final Consumer<String> sink;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    private long position = NOT_OPENED;

    public LogTail(Path file, int lastLines, Consumer<String> sink) {
        this.file = file;
        this.lastLines = lastLines;
        this.sink = sink;
    }

    /**
     * Passes on the complete lines that are new. A file that has shrunk is read from its start.
     *
     * @throws CommandFailure if the file exists and cannot be read
     */
    public void readLines() {
        try (FileChannel channel = FileChannel.open(file)) {
            long end = channel.size();
            if (position == NOT_OPENED) {
                position = startOfLastLines(channel, end);
            } else if (position > end) {
                position = 0;
            }
            while (position < end && channel.read(chunk.clear(), position) > 0) {
                position += chunk.flip().remaining();
                while (chunk.hasRemaining()) {
                    accept(chunk.get());
                }
            }
        } catch (NoSuchFileException e) {
            position = 0;
        } catch (IOException e) {
            throw new CommandFailure("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /** Passes on a last line that has no line break. */
    public void finish() {
        if (line.size() > 0) {
            endLine();
        }
    }

    private void accept(byte next) {
        if (next == '\n' || line.size() == CHUNK_BYTES) {
            endLine();
        }
        if (next != '\n') {
            line.write(next);
        }
    }

    private void endLine() {
        sink.accept(line.toString(StandardCharsets.UTF_8));
        line.reset();
    }

    private long startOfLastLines(FileChannel channel, long size) throws IOException {
        if (lastLines == 0) {
            return size;
        }
        int found = 0;
        // The last byte belongs to the last line, even if it is a line break.
        for (long end = size - 1; end > 0; end -= CHUNK_BYTES) {
            long start = Math.max(0, end - CHUNK_BYTES);
            for (int i = channel.read(chunk.clear().limit((int) (end - start)), start) - 1; i >= 0; i--) {
                if (chunk.get(i) == '\n' && ++found == lastLines) {
                    return start + i + 1;
                }
            }
        }
        return 0;
    }
}
