package io.regent.admin.dump;

import java.util.Optional;

/**
 * Which batches and records a dump prints. The others are verified too.
 *
 * @param to the last offset that is printed
 * @param decoder empty if the name of each log's directory decides
 */
public record DumpOptions(boolean batches, boolean records, long from, long to, Optional<Decoder> decoder) {
    static final DumpOptions SUMMARY = new DumpOptions(false, false, 0, 0, Optional.empty());

    boolean prints(long firstOffset, long lastOffset) {
        return batches && lastOffset >= from && firstOffset <= to;
    }
}
