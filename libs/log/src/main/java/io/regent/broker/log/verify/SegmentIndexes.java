package io.regent.broker.log.verify;

import com.google.common.io.Closer;
import io.regent.broker.log.segment.IndexEnds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.apache.kafka.storage.internals.log.OffsetPosition;
import org.apache.kafka.storage.internals.log.TimestampOffset;

/** The three indexes of a segment, open for one pass. */
public record SegmentIndexes(IndexFile offsets, IndexFile times, IndexFile aborts) {
    /** Opens the indexes beside a segment's file, and registers them for closing. */
    public static SegmentIndexes open(Path segment, long baseOffset, Closer files) throws IOException {
        List<IndexFile> all = new ArrayList<>();
        for (IndexFile.Kind kind : IndexFile.Kind.values()) {
            all.add(files.register(new IndexFile(StoredSegment.sibling(segment, kind.suffix), kind, baseOffset)));
        }
        return new SegmentIndexes(all.get(0), all.get(1), all.get(2));
    }

    public List<IndexFile> all() {
        return List.of(offsets, times, aborts);
    }

    public IndexFile of(IndexFile.Kind kind) {
        return switch (kind) {
            case OFFSET -> offsets;
            case TIME -> times;
            case TRANSACTION -> aborts;
        };
    }

    IndexEnds ends() {
        return new IndexEnds(
                offsets.last().map(last -> new OffsetPosition(last.offset(), (int) last.value())),
                times.last().map(last -> new TimestampOffset(last.value(), last.offset())));
    }

    /** Whether the last entry of any index has such an offset. */
    boolean anyEndsAt(LongPredicate offset) {
        return all().stream()
                .flatMap(index -> index.last().stream())
                .anyMatch(last -> !last.isZeros() && offset.test(last.offset()));
    }
}
