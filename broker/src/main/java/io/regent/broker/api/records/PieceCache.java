package io.regent.broker.api.records;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Holds the converted records that are being sent, one piece for each response, within one limit for all of them.
 *
 * <p>Any thread may call it. Over the limit, the pieces of the slowest readers are dropped, to be converted again when
 * they continue to read. So a client that does not read delays nobody, and no connection has to be closed.
 */
final class PieceCache {
    private final long limitBytes;

    /** Least recently read first. */
    @GuardedBy("this")
    private final SequencedMap<Object, ByteBuffer> pieces = new LinkedHashMap<>(16, 0.75f, true);

    @GuardedBy("this")
    private long heldBytes;

    PieceCache(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** The newest piece stays even if it alone exceeds the limit, or it could never be sent. */
    synchronized void put(Object owner, ByteBuffer piece) {
        remove(owner);
        heldBytes += piece.capacity();
        while (heldBytes > limitBytes && !pieces.isEmpty()) {
            remove(pieces.firstEntry().getKey());
        }
        pieces.put(owner, piece);
    }

    synchronized Optional<ByteBuffer> get(Object owner) {
        return Optional.ofNullable(pieces.get(owner));
    }

    synchronized void remove(Object owner) {
        ByteBuffer removed = pieces.remove(owner);
        heldBytes -= removed == null ? 0 : removed.capacity();
    }

    synchronized long heldBytes() {
        return heldBytes;
    }
}
