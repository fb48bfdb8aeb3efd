package io.regent.broker.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.common.utils.Utils;

/** Gives a transaction index the fault of those that the followers of Kafka and of Regent 1.1.0 write. */
public final class OldTransactionIndexes {
    private static final int ENTRY_BYTES = 34;
    private static final int MARKER_POSITION = 18;
    private static final int STABLE_POSITION = 26;

    private OldTransactionIndexes() {}

    /** Sets the stable offset of each abort at which no other transaction was open, given the offset of its marker. */
    public static void raiseStableOffsets(Path file, LongUnaryOperator stableOffset) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        for (int entry = 0; entry < bytes.limit(); entry += ENTRY_BYTES) {
            long marker = bytes.getLong(entry + MARKER_POSITION);
            if (bytes.getLong(entry + STABLE_POSITION) > marker) {
                bytes.putLong(entry + STABLE_POSITION, stableOffset.applyAsLong(marker));
            }
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            Utils.writeFully(channel, bytes);
        }
    }
}
