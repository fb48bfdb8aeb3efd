package io.regent.lab.drill.load;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Records the writes to one partition: sent, acknowledged, and the longest time between two acknowledgements.
 *
 * <p>Any thread. Callers provide all times, on {@link System#nanoTime()}.
 */
public final class PartitionLedger {
    /** The terminal view shows ten columns a second. */
    static final long BUCKET_NANOS = 100_000_000L;

    /** The buckets cover five seconds, which fit on a terminal of 80 columns. */
    static final int BUCKETS = 50;

    /** Gaps kept per round: enough for each broker of a small cluster to leave and return. */
    static final int MAX_GAPS = 8;

    private final int partition;
    private final List<Gap> roundGaps = new ArrayList<>();
    private final BitSet acknowledged = new BitSet();
    private final BitSet direct = new BitSet();
    private final BitSet destroyed = new BitSet();
    private final long[] bucketOf = new long[BUCKETS];
    private int sent;
    private long lastAckNanos;
    private boolean started;
    private long firstBucket;
    private long longestGapNanos;
    private long killedNanos = Long.MAX_VALUE;
    private long firstAckAfterKillNanos;

    PartitionLedger(int partition) {
        this.partition = partition;
        Arrays.fill(bucketOf, Long.MIN_VALUE);
    }

    public int partition() {
        return partition;
    }

    /** Counts a record that is about to be sent, and returns its sequence number. */
    synchronized int nextSequence() {
        return sent++;
    }

    /**
     * As {@link #nextSequence}, for a record that does not come from the producer: it has no place in the order of
     * records.
     */
    synchronized int nextDirectSequence() {
        direct.set(sent);
        return sent++;
    }

    /** Records the acknowledgement of a record that was sent at {@code sentNanos}. */
    synchronized void acknowledged(int sequence, long sentNanos, long nowNanos) {
        acknowledged.set(sequence);
        if (started) {
            note(new Gap(lastAckNanos, nowNanos));
        } else {
            firstBucket = bucket(nowNanos);
        }
        started = true;
        lastAckNanos = nowNanos;
        bucketOf[bucketIndex(nowNanos)] = bucket(nowNanos);
        if (firstAckAfterKillNanos == 0 && sentNanos - killedNanos >= 0 && killedNanos != Long.MAX_VALUE) {
            firstAckAfterKillNanos = nowNanos;
        }
    }

    /** Records that a fault has removed a record from all replicas. */
    public synchronized void destroyed(int sequence) {
        destroyed.set(sequence);
    }

    private void note(Gap gap) {
        longestGapNanos = Math.max(longestGapNanos, gap.nanos());
        if (roundGaps.size() == MAX_GAPS && gap.nanos() <= roundGaps.getLast().nanos()) {
            return;
        }
        // A gap that was recorded while still open has grown.
        roundGaps.removeIf(known -> known.fromNanos() == gap.fromNanos() && known.nanos() <= gap.nanos());
        roundGaps.add(gap);
        roundGaps.sort(Comparator.comparingLong(Gap::nanos).reversed());
        if (roundGaps.size() > MAX_GAPS) {
            roundGaps.removeLast();
        }
    }

    /**
     * Starts a round: {@link #writableAgainNanos} is then the first acknowledgement of a record sent after the kill.
     */
    synchronized void killed(long atNanos) {
        killedNanos = atNanos;
        firstAckAfterKillNanos = 0;
        roundGaps.clear();
    }

    /**
     * Replaces the time of the kill with the time when the broker's connections closed: until then the broker may have
     * acknowledged writes, which do not show that the partition is writable again.
     */
    synchronized void died(long atNanos) {
        killedNanos = atNanos;
        firstAckAfterKillNanos = 0;
    }

    /** The time when a record sent after the kill was first acknowledged, or 0 if none was. */
    public synchronized long writableAgainNanos() {
        return firstAckAfterKillNanos;
    }

    /** Counts the time since the last acknowledgement as a gap, for partitions that no longer accept writes. */
    synchronized void noteSilenceUntil(long nowNanos) {
        if (started) {
            note(new Gap(lastAckNanos, nowNanos));
        }
    }

    public synchronized long longestGapNanos() {
        return longestGapNanos;
    }

    /** Returns this round's longest gap, followed by the other recorded gaps that exceed {@code usualNanos}. */
    public synchronized List<Gap> roundGaps(long usualNanos) {
        return Stream.concat(
                        roundGaps.stream().limit(1), roundGaps.stream().skip(1).filter(gap -> gap.nanos() > usualNanos))
                .toList();
    }

    public synchronized int sent() {
        return sent;
    }

    synchronized int acknowledgedCount() {
        return acknowledged.cardinality();
    }

    synchronized PartitionWrites writes() {
        return new PartitionWrites(
                partition, sent, (BitSet) acknowledged.clone(), (BitSet) direct.clone(), (BitSet) destroyed.clone());
    }

    /** The writes in one tenth of a second. */
    public enum Tenth {
        BEFORE_THE_FIRST,
        SILENT,
        WRITTEN
    }

    /** Each of the last {@link #BUCKETS} tenths of a second, oldest first. */
    public synchronized List<Tenth> recentTenths(long nowNanos) {
        List<Tenth> recent = new ArrayList<>(BUCKETS);
        long current = bucket(nowNanos);
        for (long wanted = current - BUCKETS + 1; wanted <= current; wanted++) {
            if (!started || wanted < firstBucket) {
                recent.add(Tenth.BEFORE_THE_FIRST);
            } else {
                recent.add(bucketOf[Math.floorMod(wanted, BUCKETS)] == wanted ? Tenth.WRITTEN : Tenth.SILENT);
            }
        }
        return recent;
    }

    private static long bucket(long nanos) {
        return Math.floorDiv(nanos, BUCKET_NANOS);
    }

    private static int bucketIndex(long nanos) {
        return Math.floorMod(bucket(nanos), BUCKETS);
    }
}
