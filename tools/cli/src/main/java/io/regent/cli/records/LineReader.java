package io.regent.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.regent.admin.common.Units;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** Splits a stream into lines of bytes, and returns each as soon as it is complete. One thread. */
final class LineReader {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final byte[] BYTE_ORDER_MARK = "\ufeff".getBytes(UTF_8);

    private final InputStream in;
    private final int maxBytes;
    private final boolean raw;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int limit;
    private boolean isFirst = true;

    /** A terminal reports the end of its input only once, and would block at a further read. */
    private boolean hasEnded;

    /** @param raw keeps a carriage return before the line feed, and a UTF-8 byte order mark before the first line */
    LineReader(InputStream in, int maxBytes, boolean raw) {
        this.in = in;
        this.maxBytes = maxBytes;
        this.raw = raw;
    }

    /** Blocks until another line begins, or the stream ends. */
    boolean hasNext() throws IOException {
        if (position == limit && !hasEnded) {
            position = 0;
            limit = Math.max(0, in.read(buffer));
            hasEnded = limit == 0;
        }
        return position < limit;
    }

    /**
     * The next line, without its ending. The last one needs none.
     *
     * @throws Message.Malformed if it is too long; it is skipped then
     */
    byte[] next() throws IOException, Message.Malformed {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        long length = 0;
        boolean isTerminated = false;
        while (!isTerminated && hasNext()) {
            int start = position;
            while (position < limit && buffer[position] != '\n') {
                position++;
            }
            length += position - start;
            if (length <= maxBytes) {
                line.write(buffer, start, position - start);
            }
            isTerminated = position < limit;
        }
        position += isTerminated ? 1 : 0;
        boolean mayHaveMark = isFirst;
        isFirst = false;
        if (length > maxBytes) {
            throw new Message.Malformed(
                    "has " + Units.bytes(length) + ", and the limit for a line is " + Units.bytes(maxBytes));
        }
        return raw ? line.toByteArray() : trim(line.toByteArray(), mayHaveMark, isTerminated);
    }

    private static byte[] trim(byte[] line, boolean mayHaveMark, boolean isTerminated) {
        int mark = BYTE_ORDER_MARK.length;
        int from =
                mayHaveMark && line.length >= mark && Arrays.equals(line, 0, mark, BYTE_ORDER_MARK, 0, mark) ? mark : 0;
        int to = isTerminated && line.length > from && line[line.length - 1] == '\r' ? line.length - 1 : line.length;
        return to - from == line.length ? line : Arrays.copyOfRange(line, from, to);
    }
}
