package io.regent.broker.metadata;

import java.util.Collection;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Topics that exist, but that no controller has announced to this broker since its start. If it responded that they do
 * not exist, a client could mistake a topic with records for an empty one.
 *
 * <p>The topics that ZooKeeper had at the start are expected until a controller has announced them, for
 * {@link #EXPECTED_MS} at most: one whose znode cannot be read is never announced. Any thread may call it; none is
 * blocked.
 */
public final class UnannouncedTopics {
    /** How long a response is delayed. Later ones on its connection, which are sent in order, are delayed as well. */
    private static final long PATIENCE_MS = 2_000;

    static final long EXPECTED_MS = 30_000;

    private final MetadataCache metadata;
    private final LongSupplier nowNanos;
    private final long patienceMs;
    private final long endNanos;
    private final Set<String> unannounced = ConcurrentHashMap.newKeySet();
    private volatile OptionalLong firstUpdateNanos = OptionalLong.empty();

    /** @param topics the names of all topics at the start */
    public UnannouncedTopics(MetadataCache metadata, Collection<String> topics) {
        this(metadata, topics, System::nanoTime, PATIENCE_MS);
    }

    UnannouncedTopics(MetadataCache metadata, Collection<String> topics, LongSupplier nowNanos, long patienceMs) {
        this.metadata = metadata;
        this.nowNanos = nowNanos;
        this.patienceMs = patienceMs;
        this.endNanos = nowNanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(EXPECTED_MS);
        unannounced.addAll(topics);
        metadata.addListener(this::onUpdate);
    }

    private void onUpdate(MetadataSnapshot now, Set<TopicPartition> deleted) {
        if (firstUpdateNanos.isEmpty()) {
            firstUpdateNanos = OptionalLong.of(nowNanos.getAsLong());
        }
        if (unannounced.isEmpty()) {
            return;
        }
        unannounced.removeAll(deleted.stream().map(TopicPartition::topic).collect(Collectors.toSet()));
        unannounced.removeIf(now::contains);
    }

    /** Whether this topic existed when the broker started, and was not announced yet. */
    public boolean contains(String topic) {
        return isUnannounced(topic, metadata.current());
    }

    private boolean isUnannounced(String topic, MetadataSnapshot now) {
        return unannounced.contains(topic) && !now.contains(topic) && isExpected();
    }

    /** Whether no topic is expected any more. */
    public boolean isEmpty() {
        return unannounced.isEmpty() || !isArriving();
    }

    /**
     * Whether announcements may be outstanding. The time counts from the first one, since a cluster may be without a
     * controller for any time.
     */
    public boolean isArriving() {
        return firstUpdateNanos.stream()
                .allMatch(first -> nowNanos.getAsLong() - first < TimeUnit.MILLISECONDS.toNanos(EXPECTED_MS));
    }

    private boolean isExpected() {
        return endNanos - nowNanos.getAsLong() > 0;
    }

    /**
     * Waits while one of these topics is unannounced, or no broker is known.
     *
     * @return completes at once when there is nothing to wait for; it never fails
     */
    public CompletableFuture<Void> awaitAnnounced(Collection<String> topics) {
        if (!isExpected() || isKnown(topics, metadata.current())) {
            return CompletableFuture.completedFuture(null);
        }
        // Not on the controller's thread, which must not be held up by the responses to many clients.
        return metadata.await(now -> isKnown(topics, now), patienceMs).thenAcceptAsync(now -> {});
    }

    /** The same for a request for all topics. */
    public CompletableFuture<Void> awaitAllAnnounced() {
        return awaitAnnounced(unannounced);
    }

    private boolean isKnown(Collection<String> topics, MetadataSnapshot now) {
        return !now.aliveBrokers().isEmpty() && topics.stream().noneMatch(topic -> isUnannounced(topic, now));
    }
}
