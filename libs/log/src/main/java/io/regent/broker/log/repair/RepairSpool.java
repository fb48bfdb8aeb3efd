package io.regent.broker.log.repair;

import io.regent.broker.log.files.ReplacementFile;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.utils.Crc32C;

/**
 * Holds the batches that a repair has fetched and accepted, until it has checked all of them. They wait in a temporary
 * file, since a quota may make each fetch slow. If the disk has no room for that, they are fetched again. Used by one
 * thread.
 */
final class RepairSpool implements Closeable {
    /** The accepted bytes of one fetch. */
    record Piece(long offset, int size, long checksum) {}

    private final RangeRepair.Source source;
    private final File segment;
    private final List<Piece> pieces = new ArrayList<>();

    /** Null unless the file has all pieces, of which there is at least one. */
    private ReplacementFile spool;

    private long returnedBytes;

    RepairSpool(RangeRepair.Source source, File segment) {
        this.source = source;
        this.segment = segment;
    }

    /** @param hasRoom whether the disk has room for this piece, besides the repair itself */
    void add(long offset, ByteBuffer bytes, boolean hasRoom) throws IOException {
        if (!hasRoom) {
            close();
        } else if (pieces.isEmpty()) {
            spool = new ReplacementFile(segment);
        }
        pieces.add(pieceOf(offset, bytes));
        if (spool != null) {
            spool.append(bytes.slice());
        }
    }

    private static Piece pieceOf(long offset, ByteBuffer bytes) {
        return new Piece(offset, bytes.remaining(), Crc32C.compute(bytes, 0, bytes.remaining()));
    }

    List<Piece> all() {
        return pieces;
    }

    /** Returns the bytes of a piece. It must be called once for each, in their order. */
    ByteBuffer bytesOf(Piece piece) throws IOException {
        ByteBuffer bytes = spool != null ? spool.read(returnedBytes, piece.size()) : fetchAgain(piece);
        returnedBytes += piece.size();
        if (!pieceOf(piece.offset(), bytes).equals(piece)) {
            throw new IOException("its copy has changed meanwhile");
        }
        return bytes;
    }

    private ByteBuffer fetchAgain(Piece piece) throws IOException {
        MemoryRecords fetched = source.fetch(piece.offset(), piece.size());
        return fetched.buffer().slice().limit(Math.min(piece.size(), fetched.sizeInBytes()));
    }

    /** Removes the temporary file. */
    @Override
    public void close() throws IOException {
        if (spool != null) {
            spool.close();
            spool = null;
        }
    }
}
