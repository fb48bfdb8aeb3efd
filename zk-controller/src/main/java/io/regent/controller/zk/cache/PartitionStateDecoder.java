package io.regent.controller.zk.cache;

import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PartitionStateZnode;
import java.util.Arrays;
import java.util.zip.CRC32;

/**
 * Decodes partition states, and reuses recent results: most of the hundreds of thousands of partitions in a cluster
 * share their leader, leader epoch and ISR with many others. Equal states also become one object. One thread.
 */
final class PartitionStateDecoder {

    /** A power of two. With their contents, all slots take about half a megabyte, and two at most. */
    private static final int SLOTS = 4_096;

    /** States that controllers write are shorter. Longer ones are not kept. */
    private static final int MAX_BYTES = 512;

    private final byte[][] contents = new byte[SLOTS][];
    private final PartitionState[] states = new PartitionState[SLOTS];

    /** A hash that is fast even before the JIT has compiled anything, since it is native code. */
    private final CRC32 hash = new CRC32();

    /** Returns what {@link PartitionStateZnode#decode} returns. */
    PartitionState decode(PartitionId partition, byte[] data, int znodeVersion) throws BadZnodeException {
        if (data == null || data.length > MAX_BYTES) {
            return PartitionStateZnode.decode(partition, data, znodeVersion);
        }
        hash.reset();
        hash.update(data);
        int slot = (int) hash.getValue() & (SLOTS - 1);
        PartitionState state = states[slot];
        if (!Arrays.equals(data, contents[slot])) {
            state = PartitionStateZnode.decode(partition, data, znodeVersion);
            contents[slot] = data;
        } else if (state.version() != znodeVersion) {
            state = state.withVersion(znodeVersion);
        }
        states[slot] = state;
        return state;
    }
}
