package io.regent.broker.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads a file in spite of I/O errors. What the disk cannot read is returned as zeros and remembered, so that a walk
 * finds an unreadable range there. Used by one thread.
 *
 * <p>A failing read may take seconds. So after the first one, the source reads page by page, and tries no page twice.
 */
public final class BadSectorReader implements SegmentWalk.Source {
    private static final int PAGE_BYTES = 4096;

    /** Enough to pass a few bad pages. */
    private static final int FEW_FAILURES = 8;

    private final SegmentWalk.Source file;

    /** The unreadable parts by their end positions. They do not overlap. */
    private final NavigableMap<Integer, SegmentWalk.Unreadable> parts = new TreeMap<>();

    private int failuresLeft;
    private boolean readsPages;

    private BadSectorReader(SegmentWalk.Source file, int maxFailures) {
        this.file = file;
        this.failuresLeft = maxFailures;
    }

    /** Creates a source for a background thread, which tries every page. */
    public static BadSectorReader thorough(SegmentWalk.Source file) {
        return new BadSectorReader(file, Integer.MAX_VALUE);
    }

    /**
     * Creates a source for a thread that others wait for. It does not read the known unreadable ranges, and takes the
     * whole file for unreadable after a few failed reads.
     */
    static BadSectorReader bounded(SegmentWalk.Source file, List<DamagedRange> known) {
        BadSectorReader source = new BadSectorReader(file, FEW_FAILURES);
        for (DamagedRange range : known) {
            if (range.isUnreadable()) {
                source.add(range.position(), range.endPosition(), range.reason());
            }
        }
        return source;
    }

    @Override
    public Optional<SegmentWalk.Unreadable> unreadableIn(int position, int endPosition) {
        return Optional.ofNullable(parts.higherEntry(position))
                .map(Map.Entry::getValue)
                .filter(part -> part.position() < endPosition);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int from = Math.toIntExact(position);
        int length = Math.min(target.remaining(), readsPages ? PAGE_BYTES - from % PAGE_BYTES : Integer.MAX_VALUE);
        Optional<SegmentWalk.Unreadable> next = unreadableIn(from, from + length);
        if (next.isPresent() && next.get().position() <= from) {
            int zeros = Math.min(length, next.get().endPosition() - from);
            target.put(new byte[zeros]);
            return zeros;
        }
        int end = next.map(SegmentWalk.Unreadable::position).orElse(from + length);
        try {
            int bytes = file.read(target.slice().limit(end - from), position);
            target.position(target.position() + Math.max(bytes, 0));
            return bytes;
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            noteFailure(from, end, "cannot be read (" + e + ")");
            return read(target, position);
        }
    }

    private void noteFailure(int position, int endPosition, String reason) {
        if (--failuresLeft <= 0) {
            parts.clear();
            add(0, Integer.MAX_VALUE, reason);
        } else if (readsPages) {
            add(position, endPosition, reason);
        }
        readsPages = true;
    }

    private void add(int position, int endPosition, String reason) {
        SegmentWalk.Unreadable adjacent = parts.remove(position);
        parts.put(
                endPosition,
                new SegmentWalk.Unreadable(adjacent == null ? position : adjacent.position(), endPosition, reason));
    }
}
