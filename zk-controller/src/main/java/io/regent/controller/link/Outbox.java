package io.regent.controller.link;

import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.StopReplica;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Queues what is to be sent to one registration of a broker, and decides the order of the requests. Keeps only the
 * newest state of each partition, so its size is bounded by the number of partitions.
 *
 * <p>LeaderAndIsr, UpdateMetadata and StopReplica alternate, so that a long series of one kind does not block the
 * others. But a LeaderAndIsr waits for the metadata that the broker needs to apply it. A LeaderAndIsr is split only if
 * the broker could not accept it whole, because a Kafka broker takes its first LeaderAndIsr for the complete list of
 * its replicas. Used by one thread.
 *
 * <p>Some requests do harm before another has arrived:
 *
 * <ul>
 *   <li>Everything waits for the metadata that names the controller, or the broker would still accept a former
 *       controller.
 *   <li>LeaderAndIsr waits for a changed list of live brokers, because Kafka's follower ignores a leader that it does
 *       not know as live.
 *   <li>LeaderAndIsr waits for the metadata of new partitions, for up to ten requests. Otherwise Kafka's transaction
 *       coordinator would drop their markers.
 *   <li>A new topic waits for the deletion of a former topic of its name. Otherwise new replicas would be deleted, or
 *       old partitions kept.
 *   <li>A starting broker's first LeaderAndIsr waits for everything that it hosts, or Kafka's broker would forget the
 *       other high watermarks. To find which of Kafka's brokers are starting, a new controller asks each for metadata:
 *       those know no live broker.
 *   <li>The metadata of new partitions waits for their leaders' responses, on other brokers for up to a second.
 *       Otherwise the first writes would be refused.
 * </ul>
 *
 * <p>The metadata of a changed leader waits for nothing, since the old leader's clients are refused anyway. A topic's
 * new partitions are announced together unless they take several commits, or producers would misplace keys. A
 * LeaderAndIsr for a deleted topic is dropped, since its replica could get the id of a re-created topic. A controller
 * without replicas gets large metadata last, within two seconds, since applying it competes with the takeover.
 */
final class Outbox {

    /** The size limit of an UpdateMetadata, so that applying it does not keep a broker from other work for long. */
    static final int METADATA_BYTES = 400 * 1024;

    /**
     * The number of partitions at which the metadata since the last quiet period counts as much. Everyday changes stay
     * below it.
     */
    static final int MUCH_METADATA = 2_000;

    /**
     * The most UpdateMetadata requests that a LeaderAndIsr waits for, not counting full-size requests. Without a limit
     * it could wait forever, since new partitions may arrive faster than a broker responds.
     */
    static final int MAX_BEFORE_LEADER_AND_ISR = 10;

    /** What to send next. */
    sealed interface Batch {
        /** The batch in two parts; empty if it has at most one partition. */
        List<Batch> halves();

        /** The partitions to lead or follow; the image has the live leaders. */
        record LeaderAndIsr(ClusterImage image, List<TopicStates> topics) implements Batch {
            @Override
            public List<Batch> halves() {
                return halvesOf(topics, half -> new LeaderAndIsr(image, half));
            }
        }

        /** The partitions whose metadata changed, perhaps none; the image has the live brokers. */
        record UpdateMetadata(ClusterImage image, List<TopicStates> topics) implements Batch {
            @Override
            public List<Batch> halves() {
                return halvesOf(topics, half -> new UpdateMetadata(image, half));
            }

            /**
             * Whether both have the same content for any broker. May be false for equal content, as images are not
             * compared deeply.
             */
            @SuppressWarnings(
                    "ReferenceEquality") // Compare by identity; deep comparison is expensive and rarely helps.
            boolean hasSameContent(UpdateMetadata other) {
                if (image != other.image || topics.size() != other.topics.size()) {
                    return false;
                }
                for (int i = 0; i < topics.size(); i++) {
                    if (!topics.get(i).hasSameContent(other.topics.get(i))) {
                        return false;
                    }
                }
                return true;
            }
        }

        /** The replicas to stop. */
        record StopReplicas(ClusterImage image, List<StopReplica> stops) implements Batch {
            @Override
            public List<Batch> halves() {
                return parted(stops, half -> new StopReplicas(image, half));
            }

            /**
             * Splits the batch into the replicas that are only stopped and the replicas that are deleted. An empty part
             * is omitted.
             */
            List<StopReplicas> byDeleteFlag() {
                return Stream.of(false, true)
                        .map(delete -> stops.stream()
                                .filter(stop -> stop.delete() == delete)
                                .toList())
                        .filter(some -> !some.isEmpty())
                        .map(some -> new StopReplicas(image, some))
                        .toList();
            }
        }

        private static List<Batch> halvesOf(List<TopicStates> topics, Function<List<TopicStates>, Batch> half) {
            boolean isDivisible = topics.size() == 1 && topics.get(0).size() > 1;
            return parted(isDivisible ? topics.get(0).halves() : topics, half);
        }

        private static <T> List<Batch> parted(List<T> all, Function<List<T>, Batch> half) {
            int middle = all.size() / 2;
            return middle == 0
                    ? List.of()
                    : List.of(half.apply(all.subList(0, middle)), half.apply(all.subList(middle, all.size())));
        }
    }

    private enum Kind {
        LEADER_AND_ISR,
        UPDATE_METADATA,
        STOP_REPLICA;

        Kind next() {
            return switch (this) {
                case LEADER_AND_ISR -> UPDATE_METADATA;
                case UPDATE_METADATA -> STOP_REPLICA;
                case STOP_REPLICA -> LEADER_AND_ISR;
            };
        }
    }

    private final int brokerId;
    private final int maxBytes;
    private final PendingStates leaderAndIsr = new PendingStates();
    /** The metadata to send. A partition that is marked as new here is unknown to the broker. */
    private final PendingStates metadata = new PendingStates();

    /**
     * The metadata of deleted topics. It is kept apart, since a new topic of the same name may have fewer partitions.
     */
    private final PendingStates deletions = new PendingStates();

    private final PendingStops stops = new PendingStops();
    private final DoubtfulMetadata doubtful = new DoubtfulMetadata();

    private ClusterImage newest = ClusterImage.EMPTY;
    private boolean termUnannounced = true;
    private boolean brokersChanged;
    /** The broker has just started and has no metadata. */
    private boolean brokerHasNoState;
    /** The complete state has been queued. */
    private boolean complete;
    /** The broker was sent a LeaderAndIsr. */
    private boolean hasServed;
    /** For how many partitions metadata was queued since the last quiet period. */
    private int metadataSinceQuiet;

    private int sentBeforeLeaderAndIsr;
    private Kind turn = Kind.LEADER_AND_ISR;

    /** @param maxBytes the approximate size limit of a request */
    Outbox(int brokerId, int maxBytes) {
        this.brokerId = brokerId;
        this.maxBytes = maxBytes;
    }

    /**
     * The broker has just started. It is sent no partitions until the complete state is queued; then all metadata, and
     * after that one LeaderAndIsr with all its replicas.
     */
    void brokerHasNoState() {
        brokerHasNoState = true;
        if (complete) {
            metadata.allAreNew();
        }
    }

    /**
     * Whether a broker that has just started still waits for its first LeaderAndIsr. That request must name all
     * replicas that the metadata gives the broker, even those to be stopped right after it.
     */
    private boolean isStarting() {
        return brokerHasNoState && !hasServed && !leaderAndIsr.isEmpty();
    }

    private boolean awaitsCompleteState() {
        return brokerHasNoState && !complete;
    }

    /**
     * Queues this broker's part of an announcement. It replaces older states of the same partitions that still wait.
     */
    void add(Announcements announcements) {
        add(announcements, PartitionSet.EMPTY);
    }

    /**
     * Queues this broker's part of an announcement, and holds back some of its metadata.
     *
     * @param unserved the partitions whose metadata waits until {@link #served} is called or a newer state replaces it
     */
    void add(Announcements announcements, PartitionSet unserved) {
        if (isEmpty()) {
            turn = Kind.LEADER_AND_ISR;
        }
        brokersChanged |= !announcements.image().brokersInMetadata().equals(newest.brokersInMetadata());
        newest = announcements.image();
        PartitionSet states = announcements.leaderAndIsr().getOrDefault(brokerId, PartitionSet.EMPTY);
        leaderAndIsr.add(newest, states, announcements.newReplicas().on(brokerId), PartitionSet.EMPTY);
        stops.serves(newest, states);
        PartitionSet changed = announcements.updateMetadata().get(brokerId);
        if (changed != null) {
            brokersChanged |= changed.isEmpty();
            metadata.add(newest, changed, announcements.newReplicas().partitions(), unserved);
            addDeletions(newest, changed);
            metadataSinceQuiet = Math.min(MUCH_METADATA, metadataSinceQuiet) + changed.size();
        }
        List<StopReplica> stopped = announcements.stopReplicas().getOrDefault(brokerId, List.of());
        if (!stopped.isEmpty()) {
            leaderAndIsr.remove(PartitionSet.of(stopped.stream()
                    .map(StopReplica::partition)
                    .filter(partition -> !isStarting() || metadata.isNew(partition))
                    .toList()));
            stops.add(newest, stopped);
        }
        if (announcements.complete().contains(brokerId)) {
            if (awaitsCompleteState()) {
                metadata.allAreNew();
            }
            complete = true;
        }
    }

    /**
     * Queues the deletion of those partitions whose topics are being deleted in the image. The deletion replaces any
     * metadata that is queued for them.
     */
    void addDeletions(ClusterImage image, PartitionSet partitions) {
        PartitionSet.Builder builder = PartitionSet.builder();
        image.deletions().keySet().forEach(name -> builder.addAll(name, partitions.numbersOf(name)));
        PartitionSet deleted = builder.build();
        metadata.remove(deleted);
        deletions.add(image, deleted, PartitionSet.EMPTY, PartitionSet.EMPTY);
    }

    /** Notes a request that is sent again on a new connection; see {@link DoubtfulMetadata}. */
    void repeated(Batch.UpdateMetadata batch) {
        doubtful.repeated(batch.topics());
    }

    /** Queues again what the first copy of a {@link #repeated} request may have overwritten. */
    void renewDoubtfulMetadata() {
        doubtful.moveTo(metadata, newest);
        brokersChanged = true;
    }

    boolean hasDeletions() {
        return !deletions.isEmpty();
    }

    /**
     * Discards deletions beyond {@link DeletedTopics#MAX_PARTITIONS}. Deletions are the only part of the queue that
     * keeps growing while a broker is away.
     */
    void limitDeletions() {
        while (deletions.size() > DeletedTopics.MAX_PARTITIONS) {
            deletions.take(METADATA_BYTES);
        }
    }

    /** Releases the metadata of these new partitions, because their leaders now serve them. */
    void served(PartitionSet partitions) {
        metadata.release(partitions);
    }

    boolean isEmpty() {
        return leaderAndIsr.isEmpty()
                && metadata.isEmpty()
                && deletions.isEmpty()
                && stops.isEmpty()
                && !brokersChanged;
    }

    /** How many partition states wait, over all kinds of requests. */
    int size() {
        return leaderAndIsr.size() + metadata.size() + deletions.size() + stops.size();
    }

    /**
     * Whether enough metadata was queued since the last quiet period to keep a broker busy for long, and some still
     * waits.
     */
    boolean hasMuchMetadata() {
        return metadataSinceQuiet >= MUCH_METADATA && (!metadata.isEmpty() || hasDeletions());
    }

    boolean brokerHasReplicas() {
        return newest.hostsAny(brokerId);
    }

    /** No broker has had anything queued for a while. Metadata is counted from zero again. */
    void quietPeriodBegan() {
        metadataSinceQuiet = 0;
    }

    /**
     * Removes and returns the next batch; empty if nothing may be sent now.
     *
     * @param withoutMetadata whether to hold back metadata that no LeaderAndIsr needs
     */
    Optional<Batch> next(boolean withoutMetadata) {
        if (isEmpty()) {
            return Optional.empty();
        }
        if (termUnannounced) {
            termUnannounced = false;
            return Optional.of(metadata(List.of()));
        }
        if (awaitsCompleteState()) {
            return brokersChanged ? Optional.of(metadata(List.of())) : Optional.empty();
        }
        for (int i = 0; i < Kind.values().length; i++) {
            Kind kind = turn;
            turn = kind.next();
            if (withoutMetadata && kind == Kind.UPDATE_METADATA) {
                continue;
            }
            Optional<Batch> batch = take(kind);
            if (batch.isPresent()) {
                return batch;
            }
        }
        return Optional.empty();
    }

    private Optional<Batch> take(Kind kind) {
        return switch (kind) {
            case LEADER_AND_ISR -> takeLeaderAndIsr();
            case UPDATE_METADATA -> takeMetadata();
            case STOP_REPLICA -> isStarting() ? Optional.empty() : stopReplicas(stops.take());
        };
    }

    private Optional<Batch> takeLeaderAndIsr() {
        if (leaderAndIsr.isEmpty()) {
            return Optional.empty();
        }
        Optional<Batch> before = takePrerequisites();
        if (before.isPresent()) {
            turn = Kind.LEADER_AND_ISR;
            return before;
        }
        sentBeforeLeaderAndIsr = 0;
        hasServed = true;
        List<TopicStates> taken = leaderAndIsr.take(maxBytes).stream()
                .map(states -> states.withoutFormerTopic(newest))
                .filter(states -> states.size() > 0)
                .toList();
        return taken.isEmpty() ? Optional.empty() : Optional.of(new Batch.LeaderAndIsr(newest, taken));
    }

    /**
     * What must precede the next LeaderAndIsr: deletions of former topics' replicas, and metadata that the broker
     * lacks.
     */
    private Optional<Batch> takePrerequisites() {
        Optional<Batch> former = stopReplicas(stops.takeOfFormerTopics());
        if (former.isPresent()) {
            return former;
        }
        List<TopicStates> unknown = sentBeforeLeaderAndIsr < MAX_BEFORE_LEADER_AND_ISR && metadata.hasNew()
                ? afterDeletions(metadata::takeNew)
                : List.of();
        if (unknown.isEmpty() && !brokersChanged) {
            return Optional.empty();
        }
        if (unknown.stream().mapToInt(TopicStates::bytes).sum() < metadataBytes()) {
            sentBeforeLeaderAndIsr++;
        }
        return Optional.of(metadata(unknown));
    }

    private Optional<Batch> takeMetadata() {
        List<TopicStates> taken = afterDeletions(metadata::take);
        return taken.isEmpty() && !brokersChanged ? Optional.empty() : Optional.of(metadata(taken));
    }

    /**
     * Takes deletions, and fills the request with other metadata up to the size limit. The other metadata waits if it
     * could name a new topic before the broker has learned of the old topic's deletion.
     */
    private List<TopicStates> afterDeletions(IntFunction<List<TopicStates>> other) {
        List<TopicStates> taken = new ArrayList<>(deletions.take(metadataBytes()));
        if (deletions.isEmpty() && taken.stream().noneMatch(deleted -> metadata.hasTopic(deleted.name()))) {
            taken.addAll(other.apply(metadataBytes()
                    - taken.stream().mapToInt(TopicStates::bytes).sum()));
        }
        return taken;
    }

    private int metadataBytes() {
        return Math.min(METADATA_BYTES, maxBytes);
    }

    /** Every UpdateMetadata contains the live brokers, so they need not be sent again. */
    private Batch metadata(List<TopicStates> topics) {
        brokersChanged = false;
        doubtful.sent(topics);
        return new Batch.UpdateMetadata(newest, topics);
    }

    private Optional<Batch> stopReplicas(List<StopReplica> taken) {
        return taken.isEmpty() ? Optional.empty() : Optional.of(new Batch.StopReplicas(newest, taken));
    }
}
