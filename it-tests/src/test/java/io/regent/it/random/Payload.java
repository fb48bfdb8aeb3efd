package io.regent.it.random;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.kafka.common.utils.Utils;

/**
 * The identity of a record. Its key and all bytes of its value follow from it, so that any reader can detect damage.
 *
 * @param sequence counts the records of the writer
 * @param aborted whether the writer will abort the record's transaction
 * @param keySlot selects among the keys that an idempotent writer reuses; see {@link PendingSends}
 */
record Payload(int writer, int sequence, Writer.Kind kind, boolean aborted, int keySlot, int fillerBytes) {
    private static final int HEADER_BYTES = 4 * Integer.BYTES + 2;
    private static final List<Writer.Kind> KINDS = List.of(Writer.Kind.values());

    /** Returns nothing for a record that no writer can have sent. */
    static Optional<Payload> parse(byte[] key, byte[] value) {
        if (value == null || value.length < HEADER_BYTES) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        Payload payload = new Payload(
                in.getInt(),
                in.getInt(),
                KINDS.get(Math.floorMod(in.get(), KINDS.size())),
                in.get() != 0,
                in.getInt(),
                value.length - HEADER_BYTES);
        return Arrays.equals(key, payload.key()) && Arrays.equals(value, payload.value())
                ? Optional.of(payload)
                : Optional.empty();
    }

    /** Every second record has a key that others have too, so that compaction may remove it. */
    byte[] key() {
        String reused = kind == Writer.Kind.IDEMPOTENT ? writer + "-slot-" + keySlot : "shared";
        return Utils.utf8(sequence % 2 == 1 ? reused : writer + "-" + sequence);
    }

    byte[] value() {
        byte[] value = new byte[HEADER_BYTES + fillerBytes];
        new SplittableRandom(((long) writer << Integer.SIZE) + sequence).nextBytes(value);
        ByteBuffer.wrap(value)
                .putInt(writer)
                .putInt(sequence)
                .put((byte) KINDS.indexOf(kind))
                .put((byte) (aborted ? 1 : 0))
                .putInt(keySlot)
                .putInt(fillerBytes);
        return value;
    }

    @Override
    public String toString() {
        return "record " + sequence + " of writer " + writer;
    }
}
