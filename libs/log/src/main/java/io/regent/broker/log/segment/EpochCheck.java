package io.regent.broker.log.segment;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongFunction;

/**
 * Finds a single batch whose leader epoch is not the one that the log's checkpoint has for its offset. It is given the
 * sound batches of one segment in their order. Used by one thread.
 *
 * <p>The batch is damaged if the next batch confirms the checkpoint's epoch, and the batch does not simply continue the
 * epoch before it. At the end of an epoch or a segment it is usually only doubtful, since a restore of ZooKeeper and a
 * damaged checkpoint look the same there. Several such batches in a row have one of those causes.
 */
public final class EpochCheck {
    private static final int UNLIKELY_JUMP = 1024;

    private record Seen(BatchHeader header, int expectedEpoch, boolean isListed) {
        boolean agrees() {
            return header.leaderEpoch() == expectedEpoch;
        }
    }

    private final long segment;
    private final LongFunction<OptionalInt> epochAt;
    private Optional<Seen> beforeLast = Optional.empty();
    private Optional<Seen> last = Optional.empty();

    /** @param epochAt the epoch of an offset according to the checkpoint, which is unknown before its first entry */
    public EpochCheck(long segment, LongFunction<OptionalInt> epochAt) {
        this.segment = segment;
        this.epochAt = epochAt;
    }

    /** Whether an epoch is a known one with one high bit set, which hardly any series of elections explains. */
    public static boolean seemsFlipped(int epoch, int known) {
        int bit = epoch ^ known;
        return known >= 0 && Integer.bitCount(bit) == 1 && (epoch & bit) != 0 && (bit < 0 || bit >= UNLIKELY_JUMP);
    }

    /** Takes the next batch, and returns the verdict on the one before it. */
    public Optional<DamagedRange> add(BatchHeader batch) {
        OptionalInt expected = batch.hasCurrentFormat() ? epochAt.apply(batch.lastOffset()) : OptionalInt.empty();
        if (expected.isPresent()) {
            // The checkpoint begins behind the first batch if recovery has found that batch's epoch out of order.
            last = last.map(seen ->
                    !seen.isListed() && seen.header().position() == 0 && seen.expectedEpoch() > expected.getAsInt()
                            ? new Seen(seen.header(), expected.getAsInt(), false)
                            : seen);
        }
        return advance(Optional.of(new Seen(batch, expected.orElse(batch.leaderEpoch()), expected.isPresent())));
    }

    /** Whether the last batch disagrees, and so needs the next one for its verdict. */
    public boolean isUndecided() {
        return !agrees(last);
    }

    /** Returns the verdict on the last batch of the segment. */
    public Optional<DamagedRange> finish() {
        return advance(Optional.empty());
    }

    private Optional<DamagedRange> advance(Optional<Seen> next) {
        Optional<DamagedRange> verdict = !agrees(last) && agrees(beforeLast) && agrees(next)
                ? Optional.of(rangeOf(last.orElseThrow(), next))
                : Optional.empty();
        beforeLast = last;
        last = next;
        return verdict;
    }

    private DamagedRange rangeOf(Seen odd, Optional<Seen> next) {
        BatchHeader batch = odd.header();
        boolean continuesEarlierEpoch = beforeLast.isEmpty()
                ? 0 <= batch.leaderEpoch() && batch.leaderEpoch() < odd.expectedEpoch()
                : hasEpoch(beforeLast, batch.leaderEpoch());
        boolean isCertain = seemsFlipped(batch.leaderEpoch(), odd.expectedEpoch())
                || (odd.isListed() && hasEpoch(next, odd.expectedEpoch()) && !continuesEarlierEpoch);
        return new DamagedRange(
                isCertain ? DamagedRange.Kind.EPOCH : DamagedRange.Kind.DOUBTFUL_EPOCH,
                segment,
                batch.position(),
                batch.endPosition(),
                batch.firstOffset(),
                batch.nextOffset(),
                "has the leader epoch " + batch.leaderEpoch() + " instead of " + odd.expectedEpoch());
    }

    private static boolean agrees(Optional<Seen> batch) {
        return batch.isEmpty() || batch.get().agrees();
    }

    private static boolean hasEpoch(Optional<Seen> batch, int epoch) {
        return batch.filter(seen -> seen.header().leaderEpoch() == epoch).isPresent();
    }
}
