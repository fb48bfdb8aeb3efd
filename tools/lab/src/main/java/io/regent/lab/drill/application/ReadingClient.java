package io.regent.lab.drill.application;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The only member of a group. It polls and then commits in each step.
 *
 * <p>Its next commit would hide a commit that a new coordinator has lost. So between faults it also commits a marker:
 * an offset of a partition that it does not read. Any thread may request that check, and take the counts.
 */
final class ReadingClient implements Client, ConsumerRebalanceListener {
    private static final Duration POLL = Duration.ofMillis(200);

    private final Consumer<byte[], byte[]> consumer;
    private final TopicPartition markerPartition;
    private final long[] nextOffsets;
    private final PauseMeter reads;
    private final PauseMeter commits = new PauseMeter(1, System.nanoTime());
    private final AtomicLong rebalances = new AtomicLong();
    private final AtomicLong offsetsBack = new AtomicLong();
    private long marker;
    private volatile boolean markerDue = true;

    ReadingClient(Consumer<byte[], byte[]> consumer, String topic, int partitions, TopicPartition markerPartition) {
        this.consumer = consumer;
        this.markerPartition = markerPartition;
        this.nextOffsets = new long[partitions];
        this.reads = new PauseMeter(partitions, System.nanoTime());
        consumer.subscribe(List.of(topic), this);
    }

    @Override
    public void step() {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
            if (record.offset() < nextOffsets[record.partition()]) {
                offsetsBack.incrementAndGet();
            }
            nextOffsets[record.partition()] = record.offset() + 1;
            reads.succeeded(record.partition(), System.nanoTime());
        }
        // Without partitions, a commit would succeed without a request.
        if (!consumer.assignment().isEmpty()) {
            consumer.commitSync();
            commits.succeeded(0, System.nanoTime());
            if (markerDue) {
                checkAndAdvanceMarker();
            }
        }
    }

    @Override
    public boolean pacesItself() {
        return true;
    }

    private void checkAndAdvanceMarker() {
        OffsetAndMetadata found = consumer.committed(Set.of(markerPartition)).get(markerPartition);
        if ((found == null ? 0 : found.offset()) < marker) {
            offsetsBack.incrementAndGet();
        }
        consumer.commitSync(Map.of(markerPartition, new OffsetAndMetadata(marker + 1)));
        marker++;
        markerDue = false;
    }

    void requestMarkerCheck() {
        markerDue = true;
    }

    boolean hasCheckedMarker() {
        return !markerDue;
    }

    long takeRebalances() {
        return rebalances.getAndSet(0);
    }

    long takeOffsetsBack() {
        return offsetsBack.getAndSet(0);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        rebalances.incrementAndGet();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        // The assignment that follows counts the rebalance.
    }

    @Override
    public Map<Activity, PauseMeter> meters() {
        return Map.of(Activity.READS, reads, Activity.COMMITS, commits);
    }

    @Override
    public void close() {
        consumer.close(Duration.ZERO);
    }
}
