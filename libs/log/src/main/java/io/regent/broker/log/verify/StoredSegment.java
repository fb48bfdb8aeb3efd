package io.regent.broker.log.verify;

import com.google.common.io.Closer;
import com.google.common.primitives.Longs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;

/**
 * A segment's file as another process than its broker sees it, and what its place says about it.
 *
 * @param later the files of the later segments. Only the last segment may be preallocated
 * @param isInUse whether its broker is running, or has crashed and has yet to recover the log
 */
public record StoredSegment(Path file, Collection<Path> later, boolean isInUse) {
    /** The offset in a file's name. It is empty for a copy under another name. */
    public static Optional<Long> offsetOf(Path file) {
        return Optional.ofNullable(Longs.tryParse(file.getFileName().toString().replaceFirst("^(\\d{20})\\..*", "$1")));
    }

    /** Another file of the same segment. A second suffix, such as {@code .deleted}, is kept. */
    public static Path sibling(Path file, String suffix) {
        return file.resolveSibling(file.getFileName().toString().replaceFirst("\\.(log|(time|txn)?index)\\b", suffix));
    }

    public Optional<Long> baseOffset() {
        return offsetOf(file);
    }

    /** The base offset of the next segment that the cleaner has not merged away, or {@link Long#MAX_VALUE}. */
    long endOffset() {
        if (file.toString().endsWith(".log") && baseOffset().isPresent()) {
            for (Path next : later) {
                if (Files.exists(next)) {
                    return offsetOf(next).orElse(Long.MAX_VALUE);
                }
            }
        }
        return Long.MAX_VALUE;
    }

    boolean isLast() {
        return later.isEmpty();
    }

    /** Whether a broker may be appending to it. */
    boolean isActive() {
        return isLast() && isInUse;
    }

    /** Opens the entries that its indexes have now. Without a base offset, they mean nothing. */
    public SegmentIndexes openIndexes(Closer files) throws IOException {
        SegmentIndexes indexes = SegmentIndexes.open(file, baseOffset().orElse(0L), files);
        for (IndexFile index : indexes.all()) {
            if (baseOffset().isEmpty()) {
                index.limitTo(0);
            } else if (isLast() || isInUse) {
                index.ignorePadding(isActive());
            }
        }
        return indexes;
    }
}
