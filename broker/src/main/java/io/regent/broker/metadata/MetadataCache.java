package io.regent.broker.metadata;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the newest snapshot of the cluster. Any thread may call it: readers take {@link #current()} once and work on
 * that, updates are one at a time. It checks no epochs: the caller of {@link #update} has done so.
 */
public final class MetadataCache {
    /** Is notified of every update, on the thread that made it, after the new snapshot is in place. */
    @FunctionalInterface
    public interface Listener {
        void onUpdate(MetadataSnapshot now, Set<TopicPartition> deleted);
    }

    private static final Logger LOG = LoggerFactory.getLogger(MetadataCache.class);

    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final Set<Wait> waits = ConcurrentHashMap.newKeySet();
    private final boolean forgetsEarlierTerms;
    private volatile int controllerEpoch = -1;
    private volatile MetadataSnapshot current = MetadataSnapshot.EMPTY;
    private volatile Optional<UnannouncedTopics> unannounced = Optional.empty();
    private volatile Optional<Supplier<CompletableFuture<List<String>>>> storedTopics = Optional.empty();

    /** The broker epoch of the last update, or empty if the next update must compare the topics with ZooKeeper's. */
    private volatile OptionalLong brokerEpoch = OptionalLong.empty();

    private MetadataCache(boolean forgetsEarlierTerms) {
        this.forgetsEarlierTerms = forgetsEarlierTerms;
    }

    /** The cache of a broker, to which every controller sends changes. */
    public MetadataCache() {
        this(false);
    }

    /**
     * The cache of a node without the broker role. It is updated only while the node is the active controller, so what
     * it had from an earlier term may be outdated.
     */
    public static MetadataCache ofControllerOnlyNode() {
        return new MetadataCache(true);
    }

    /** The newest snapshot. Take it once for one piece of work: two calls may differ. */
    public MetadataSnapshot current() {
        return current;
    }

    void expect(UnannouncedTopics topics) {
        unannounced = Optional.of(topics);
    }

    /**
     * Makes the cache drop the topics whose deletion this broker has missed. Regent's controller repeats only the
     * recent deletions of its own term, and Kafka's repeats none. So the topics are compared with ZooKeeper's whenever
     * the broker epoch or the controller epoch of the updates changes.
     *
     * @param names reads the names of all topics, including every topic that was announced before the call
     */
    public void compareWith(Supplier<CompletableFuture<List<String>>> names) {
        storedTopics = Optional.of(names);
    }

    /**
     * The error for a partition that a snapshot lacks. Clients take "unknown" as final, so a starting broker returns
     * the given error instead, which they must retry.
     */
    public Errors missingError(String topic, Errors whileStarting) {
        return unannounced.filter(topics -> topics.mayExist(topic)).isPresent()
                ? whileStarting
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    /** The same for a topic id, which may have been announced since the snapshot was taken. */
    public Errors missingError(Uuid id, Errors whileStarting) {
        boolean mayExist = unannounced.filter(topics -> !topics.isEmpty()).isPresent()
                || current.topicName(id).isPresent();
        return mayExist ? whileStarting : Errors.UNKNOWN_TOPIC_ID;
    }

    /** The error for a partition in a request to a coordinator. It is NONE if the partition exists. */
    public Errors coordinatorError(String topic, int partition) {
        return current.contains(new TopicPartition(topic, partition))
                ? Errors.NONE
                : missingError(topic, Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }

    /** Throws the error for a client unless the topic is announced, or was in ZooKeeper at the start. */
    public void requireTopic(String name) {
        if (unannounced.filter(topics -> topics.contains(name)).isEmpty() && !current.contains(name)) {
            Errors error = missingError(name, Errors.LEADER_NOT_AVAILABLE);
            throw error.exception("The topic '" + name
                    + (error == Errors.LEADER_NOT_AVAILABLE ? "' is not known yet." : "' does not exist."));
        }
    }

    /** Whether another broker has a replica, or may have one of a topic that is not announced yet. */
    public boolean mayHaveReplicasBeside(int brokerId) {
        return unannounced.filter(UnannouncedTopics::isEmpty).isEmpty()
                || current.topics().stream()
                        .flatMap(TopicMetadata::partitions)
                        .flatMap(partition -> partition.replicas().stream())
                        .anyMatch(replica -> replica != brokerId);
    }

    /** The controller that sent the last update, if its controller epoch is above {@code epoch}. */
    public OptionalInt controllerAfter(int epoch) {
        return controllerEpoch > epoch ? current.controllerId() : OptionalInt.empty();
    }

    /** Listeners must not block: they hold up the controller's request. */
    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** @return the partitions that the request deleted */
    public synchronized Set<TopicPartition> update(UpdateMetadataRequest request) {
        boolean isNewTerm = forgetsEarlierTerms && request.controllerEpoch() > controllerEpoch;
        SnapshotUpdate update = new SnapshotUpdate(isNewTerm ? MetadataSnapshot.EMPTY : current);
        MetadataSnapshot before = current;
        boolean mayHaveMissed = request.controllerEpoch() != controllerEpoch
                || !brokerEpoch.equals(OptionalLong.of(request.brokerEpoch()));
        current = update.apply(request);
        controllerEpoch = request.controllerEpoch();
        brokerEpoch = OptionalLong.of(request.brokerEpoch());
        announce(current, update.deleted());
        if (mayHaveMissed && before.partitionCount() > 0) {
            storedTopics.ifPresent(names -> dropMissing(before, names.get()));
        }
        return update.deleted();
    }

    private void dropMissing(MetadataSnapshot known, CompletableFuture<List<String>> stored) {
        // Not on ZooKeeper's thread, which must not wait for an update.
        var _ = stored.thenApply(Set::copyOf)
                .thenAcceptAsync(names -> drop(known.topics().stream()
                        .filter(topic -> !names.contains(topic.name()))
                        .toList()))
                .exceptionally(failure -> {
                    LOG.debug("Cannot compare the topics with ZooKeeper's; retrying at the next update", failure);
                    brokerEpoch = OptionalLong.empty();
                    return null;
                });
    }

    /** Listeners learn of no deletion: ZooKeeper may only have lost a topic, whose offsets must then stay. */
    private synchronized void drop(List<TopicMetadata> missing) {
        MetadataSnapshot next = new SnapshotUpdate(current).remove(missing);
        int dropped = current.topics().size() - next.topics().size();
        if (dropped > 0) {
            LOG.info("Removed {} topics from this broker's metadata, because ZooKeeper no longer has them", dropped);
            current = next;
            announce(next, Set.of());
        }
    }

    private void announce(MetadataSnapshot now, Set<TopicPartition> deleted) {
        waits.forEach(wait -> wait.check(now));
        listeners.forEach(listener -> announce(listener, now, deleted));
    }

    /** A listener that fails affects neither the others nor the controller's request. */
    private static void announce(Listener listener, MetadataSnapshot now, Set<TopicPartition> deleted) {
        try {
            listener.onUpdate(now, deleted);
        } catch (Throwable e) {
            LOG.error("A metadata listener failed; the update still takes effect", e);
        }
    }

    /**
     * Waits until every given partition has a leader, as CreateTopics does before it responds.
     *
     * @param timeoutMs how long to wait at most; 0 or less checks once
     * @return the partitions that still have no leader when the wait ends. The future never fails.
     */
    public CompletableFuture<Set<TopicPartition>> awaitLeaders(Collection<TopicPartition> partitions, long timeoutMs) {
        List<TopicPartition> wanted = List.copyOf(partitions);
        return await(now -> missing(wanted, now).isEmpty(), timeoutMs).thenApply(now -> missing(wanted, now));
    }

    private static Set<TopicPartition> missing(List<TopicPartition> partitions, MetadataSnapshot now) {
        return partitions.stream()
                .filter(partition -> now.partition(partition)
                        .filter(PartitionMetadata::hasLeader)
                        .isEmpty())
                .collect(Collectors.toSet());
    }

    /**
     * Waits until what the controller has announced fulfils a condition.
     *
     * @param timeoutMs how long to wait at most; 0 or less checks once
     * @return the newest snapshot when the wait ends, whether or not it fulfils the condition. The future never fails.
     */
    public CompletableFuture<MetadataSnapshot> await(Predicate<MetadataSnapshot> condition, long timeoutMs) {
        Wait wait = new Wait(condition, new CompletableFuture<>());
        waits.add(wait);
        wait.check(current);
        if (timeoutMs <= 0) {
            wait.done.complete(null);
        }
        return wait.done
                .completeOnTimeout(null, Math.max(timeoutMs, 0), TimeUnit.MILLISECONDS)
                .thenApply(ignored -> {
                    waits.remove(wait);
                    return current;
                });
    }

    /**
     * A caller that waits for a condition. The number of waits is bounded by the requests in flight, each of which has
     * a timeout.
     */
    private record Wait(Predicate<MetadataSnapshot> condition, CompletableFuture<Void> done) {
        void check(MetadataSnapshot now) {
            if (condition.test(now)) {
                done.complete(null);
            }
        }
    }
}
