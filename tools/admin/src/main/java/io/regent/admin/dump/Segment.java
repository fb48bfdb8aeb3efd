package io.regent.admin.dump;

import com.google.common.primitives.Longs;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A segment's file, and what its place says about it.
 *
 * @param isLast whether no later segment exists. Only then may it be preallocated
 * @param isInUse whether its broker is running, or has crashed and has yet to recover the log
 */
record Segment(Path file, boolean isLast, boolean isInUse) {
    /** Empty for a copy under another name. */
    Optional<Long> baseOffset() {
        return Optional.ofNullable(Longs.tryParse(file.getFileName().toString().replaceFirst("^(\\d{20})\\..*", "$1")));
    }

    /** Whether a broker may be appending to it. */
    boolean isActive() {
        return isLast && isInUse;
    }

    /** Another file of the same segment. A second suffix, such as {@code .deleted}, is kept. */
    static Path sibling(Path file, String suffix) {
        return file.resolveSibling(file.getFileName().toString().replaceFirst("\\.(log|(time|txn)?index)\\b", suffix));
    }
}
