package io.regent.lab.drill.transfer;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * One half of a transfer: a record in the partition of an account.
 *
 * @param transaction the number of the transaction that wrote it
 * @param amount below 0 for the debit, above 0 for the credit
 */
record Booking(int order, int transaction, int account, int amount) {
    /** Each broker of a drill's cluster leads some of them. */
    static final int ACCOUNTS = 6;

    /** Amounts differ, so that two errors hardly ever cancel in the sum. */
    private static final int MAX_AMOUNT = 997;

    private static final int BYTES = 3 * Integer.BYTES;

    /** The debit and the credit of an order. Its number says how much moves between which two accounts. */
    static List<Booking> of(int order, int transaction) {
        int from = order % ACCOUNTS;
        int to = (from + 1 + order % (ACCOUNTS - 1)) % ACCOUNTS;
        int amount = 1 + order % MAX_AMOUNT;
        return List.of(new Booking(order, transaction, from, -amount), new Booking(order, transaction, to, amount));
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putInt(order)
                .putInt(transaction)
                .putInt(amount)
                .array();
    }

    /** Empty when the value does not have this format. */
    static Optional<Booking> decode(int account, byte[] value) {
        return Optional.ofNullable(value)
                .filter(bytes -> bytes.length == BYTES)
                .map(ByteBuffer::wrap)
                .map(buffer -> new Booking(buffer.getInt(), buffer.getInt(), account, buffer.getInt()));
    }
}
