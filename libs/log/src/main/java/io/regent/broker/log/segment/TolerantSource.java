package io.regent.broker.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.OptionalInt;

/** Reads a page that the disk cannot read as zeros, so that a walk finds a damaged range there. */
public record TolerantSource(SegmentWalk.Source file) implements SegmentWalk.Source {
    private static final int PAGE_BYTES = 4096;

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        OptionalInt read = attempt(target.slice(), position);
        int bytes = read.isPresent() ? read.getAsInt() : readPage(target, position);
        target.position(target.position() + Math.max(bytes, 0));
        return bytes;
    }

    private int readPage(ByteBuffer target, long position) throws IOException {
        int length = (int) Math.min(target.remaining(), PAGE_BYTES - position % PAGE_BYTES);
        OptionalInt read = attempt(target.slice().limit(length), position);
        if (read.isEmpty()) {
            target.put(target.position(), new byte[length]);
        }
        return read.orElse(length);
    }

    private OptionalInt attempt(ByteBuffer target, long position) throws ClosedChannelException {
        try {
            return OptionalInt.of(file.read(target, position));
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            return OptionalInt.empty();
        }
    }
}
