package io.regent.broker.log.segment;

import java.io.IOException;
import java.util.Optional;

/**
 * Tells a closed segment that has lost its last batches from one that compaction has shortened. The evidence is the
 * last entry of an index. Both of its fields must name a batch that is gone, so that one flipped bit in an index raises
 * no alarm. Stateless.
 */
public final class TruncatedTailDetector {
    private TruncatedTailDetector() {}

    /**
     * Returns the range that is missing behind a segment's last batch.
     *
     * @param nextOffset the offset after that batch
     */
    public static Optional<DamagedRange> find(
            SegmentWalk.Source source, SegmentWalk.Extent extent, IndexEnds indexes, long nextOffset)
            throws IOException {
        DamagedRange gap = new DamagedRange(
                DamagedRange.Kind.RECORDS,
                extent.baseOffset(),
                extent.size(),
                extent.size(),
                nextOffset,
                extent.endOffset(),
                "is missing, although the segment's indexes name it or a later one");
        boolean namesPosition = indexes.position()
                .filter(last -> gap.contains(last.offset) && last.position > 0 && last.position >= extent.size())
                .isPresent();
        boolean namesOffset =
                indexes.time().filter(last -> gap.contains(last.offset)).isPresent();
        return namesPosition || (namesOffset && indexes.timestamp() > largestTimestamp(source, extent))
                ? Optional.of(gap)
                : Optional.empty();
    }

    private static long largestTimestamp(SegmentWalk.Source source, SegmentWalk.Extent extent) throws IOException {
        long largest = 0;
        for (SegmentWalk walk = new SegmentWalk(source, extent); walk.hasNext(); ) {
            if (walk.next() instanceof SegmentWalk.Sound sound) {
                largest = Math.max(largest, sound.header().maxTimestamp());
            }
        }
        return largest;
    }
}
