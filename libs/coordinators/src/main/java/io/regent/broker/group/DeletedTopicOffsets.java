package io.regent.broker.group;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.regent.broker.group.convert.TopicSnapshot;
import io.regent.broker.group.records.OffsetTopicIds;
import io.regent.broker.group.topics.Incarnation;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard.DeletedTopic;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitKey;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitValue;
import io.regent.metadata.znode.StoredTopic;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.util.timer.TimerTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the offsets of deleted topics from one partition's groups, and finds those that fetches must not return.
 *
 * <p>The controller announces a deletion once, and the coordinator of that moment may miss it or be replaced before its
 * tombstones are replicated. So each offset names the {@link Incarnation} of its topic, which is compared with the
 * metadata after a load and before the offset is fetched. An incarnation that the metadata lacks is only doubtful,
 * since metadata can be incomplete or old. ZooKeeper, which is read after the offsets were written, then decides:
 *
 * <ul>
 *   <li>A confirmed incarnation is not doubted again until the metadata of its name changes.
 *   <li>A deleted one loses its offsets, and is then forgotten. It is marked for deletion, or a newer topic has its
 *       name. During the hold of a restore its offsets are only hidden.
 *   <li>Any other is missing, which proves nothing: ZooKeeper may have lost it. Its offsets are hidden until they
 *       expire, or until the metadata of its name changes.
 * </ul>
 *
 * <p>A tombstone also removes the pending commits of its key. So it is put off while the key has a value for another
 * incarnation, as in an open transaction. Used by the partition's events and its loader only, except for
 * {@link #hasMissing}.
 *
 * <p>A fetch waits up to a second for ZooKeeper, and then has to retry. No offset expires during the hold of a restore.
 * If a topic of the same name exists before the check, old offsets are still returned in two cases. The first is that
 * they have no id, because their writer or their topic knew none, or because the batch had no room for the header
 * {@code regent.tid}. The second is that the new topic's znode has been changed and is no younger than the last commit,
 * since a rewrite can give a live topic another id.
 */
final class DeletedTopicOffsets {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedTopicOffsets.class);

    /** The pause after a failed read of ZooKeeper. */
    static final long RETRY_MS = 2_000;

    /** A partition whose deletion was announced, and the topic that had its name until then. */
    record Deletion(Incarnation topic, int partition) {
        static Deletion of(TopicPartition deleted, TopicSnapshot before) {
            String name = deleted.topic();
            return new Deletion(Incarnation.in(before, name).orElse(Incarnation.withoutId(name)), deleted.partition());
        }
    }

    private final GroupPartition.Environment environment;
    private final GroupCoordinatorShard groups;
    private final UnreplicatedWrites unreplicated;
    private final Executor events;
    private final Consumer<Set<OffsetCommitKey>> remover;
    private final BooleanSupplier onHold;

    /** The incarnations that may have offsets, by name. */
    private final SetMultimap<String, Incarnation> known = HashMultimap.create();
    /** The time of the newest commit for each of them. */
    private final Map<Incarnation, Long> lastCommitMs = new HashMap<>();
    /** For each confirmed incarnation, what the metadata had in its place. */
    private final Map<Incarnation, Optional<Incarnation>> confirmed = new HashMap<>();

    /** The same for each missing incarnation. */
    private final Map<Incarnation, Optional<Incarnation>> missing = new ConcurrentHashMap<>();

    private final Set<Incarnation> deleted = new HashSet<>();
    private CompletableFuture<Void> lookup = CompletableFuture.completedFuture(null);

    /** @param remover writes and applies the tombstones of these keys */
    DeletedTopicOffsets(
            GroupPartition.Environment environment,
            GroupCoordinatorShard groups,
            UnreplicatedWrites unreplicated,
            Executor events,
            Consumer<Set<OffsetCommitKey>> remover,
            BooleanSupplier onHold) {
        this.onHold = onHold;
        this.environment = environment;
        this.groups = groups;
        this.unreplicated = unreplicated;
        this.events = events;
        this.remover = remover;
    }

    /** Must get each loaded record before the state machine does, since it marks an offset that has no topic id. */
    void loading(CoordinatorRecord change) {
        Incarnation.of(change).ifPresent(topic -> add(topic, change));
    }

    /** The same for new commits. Their topic may have been deleted since the request was accepted. */
    void committing(List<CoordinatorRecord> commits) {
        for (CoordinatorRecord commit : commits) {
            Incarnation topic = Incarnation.of(commit).orElseThrow();
            if (add(topic, commit) && isDoubtful(topic)) {
                events.execute(this::check);
            }
        }
    }

    private boolean add(Incarnation topic, CoordinatorRecord commit) {
        OffsetCommitValue offset = OffsetTopicIds.offsetOf(commit).orElseThrow().setTopicId(topic.id());
        lastCommitMs.merge(topic, offset.commitTimestamp(), Math::max);
        // Without an id, the commit may be for a new topic.
        missing.remove(topic);
        deleted.remove(topic);
        return known.put(topic.name(), topic);
    }

    /** Removes the offsets of these partitions at once, unless they name another topic id. */
    void announced(Set<Deletion> deletions) {
        SetMultimap<String, Integer> partitions = HashMultimap.create();
        Set<Incarnation> gone = new HashSet<>();
        for (Deletion deletion : deletions) {
            String name = deletion.topic().name();
            if (known.containsKey(name)) {
                partitions.put(name, deletion.partition());
                gone.addAll(List.of(deletion.topic(), Incarnation.withoutId(name)));
            }
        }
        if (!gone.isEmpty()) {
            confirmed.keySet().removeIf(topic -> partitions.containsKey(topic.name()));
            if (onHold.getAsBoolean()) {
                deleted.addAll(gone);
            } else {
                remover.accept(
                        Sets.filter(keysOnlyOf(gone), key -> partitions.containsEntry(key.topic(), key.partition())));
            }
            check();
        }
    }

    /** Whether offsets of this name may belong to a deleted topic. */
    boolean concerns(String name) {
        return known.get(name).stream().anyMatch(topic -> isDue(topic) || isDoubtful(topic));
    }

    private boolean isDue(Incarnation topic) {
        return deleted.contains(topic) && !onHold.getAsBoolean();
    }

    /** The incarnations of this name whose offsets are kept, but must not be fetched. */
    List<Incarnation> hidden(String name) {
        return known.get(name).stream()
                .filter(topic -> deleted.contains(topic) || missing.containsKey(topic))
                .toList();
    }

    /** Whether a change of the metadata calls for a {@link #check}. Any thread may call it. */
    boolean hasMissing() {
        return !missing.isEmpty();
    }

    /**
     * Like {@link #check}, and returns the lookup for which a fetch of these topics must wait, if the group itself has
     * a doubtful offset. It throws a retriable error while the group has a tombstone that is put off.
     */
    Optional<CompletableFuture<Void>> checkBeforeFetch(String group, Set<String> names) {
        check();
        if (hasOffset(group, names, this::isDue)) {
            throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception();
        }
        return hasOffset(group, names, this::isDoubtful) ? Optional.of(lookup.copy()) : Optional.empty();
    }

    private boolean hasOffset(String group, Set<String> names, Predicate<Incarnation> wanted) {
        Set<Incarnation> topics = names.stream()
                .flatMap(name -> known.get(name).stream())
                .filter(wanted)
                .collect(Collectors.toSet());
        return keysOf(topics).stream().anyMatch(key -> key.group().equals(group));
    }

    /** Removes the offsets of deleted incarnations, and looks up the doubtful ones unless a lookup is under way. */
    void check() {
        if (!deleted.isEmpty() && !onHold.getAsBoolean()) {
            remover.accept(keysOnlyOf(deleted));
            forgetUnused(Set.copyOf(deleted));
        }
        if (lookup.isDone()) {
            forgetUnused(doubtful());
            lookUp(doubtful());
        }
    }

    private Set<Incarnation> doubtful() {
        return known.values().stream().filter(this::isDoubtful).collect(Collectors.toSet());
    }

    private boolean isDoubtful(Incarnation topic) {
        Optional<Incarnation> announced = inMetadata(topic);
        if (deleted.contains(topic)) {
            return false;
        }
        return missing.containsKey(topic)
                ? !announced.equals(missing.get(topic))
                : !topic.mayBe(announced) && !announced.equals(confirmed.get(topic));
    }

    private Optional<Incarnation> inMetadata(Incarnation topic) {
        return Incarnation.in(environment.context().topics(), topic.name());
    }

    private void lookUp(Set<Incarnation> topics) {
        if (topics.isEmpty()) {
            return;
        }
        Map<Incarnation, Optional<Incarnation>> doubts =
                topics.stream().collect(Collectors.toMap(topic -> topic, this::inMetadata));
        var read = environment
                .context()
                .storedTopics(
                        topics.stream().collect(Collectors.toMap(Incarnation::name, lastCommitMs::get, Math::max)));
        lookup = new CompletableFuture<>();
        var _ = read.whenComplete((stored, failure) -> events.execute(() -> {
            if (failure == null) {
                doubts.forEach(
                        (topic, announced) -> decide(topic, announced, Optional.ofNullable(stored.get(topic.name()))));
                forgetUnused(Set.copyOf(missing.keySet()));
                endLookup();
            } else {
                retryLater(failure);
            }
        }));
    }

    private void decide(Incarnation topic, Optional<Incarnation> announced, Optional<StoredTopic> stored) {
        boolean wasMissing = missing.remove(topic) != null;
        confirmed.remove(topic);
        if (!topic.hasId() && !wasMissing && inMetadata(topic).equals(Optional.of(topic))) {
            // A topic without an id has appeared during the lookup, and may have offsets already.
            return;
        }
        boolean isNewer = stored.filter(StoredTopic::isNewer).isPresent();
        // Without an id, only the absence in between shows that a newer znode belongs to another topic.
        boolean isSame = topic.mayBe(stored.map(found -> Incarnation.of(topic.name(), found)))
                && (topic.hasId() || !wasMissing || !isNewer);
        if (isSame ? stored.orElseThrow().isBeingDeleted() : isNewer) {
            deleted.add(topic);
        } else if (isSame) {
            confirmed.put(topic, announced);
        } else {
            missing.put(topic, announced);
            LOG.info(
                    "ZooKeeper lacks the topic {} for which offsets were committed. They are hidden, and are kept until they expire or a new topic has that name.",
                    topic.name());
        }
    }

    private void retryLater(Throwable failure) {
        LOG.warn(
                "Cannot check in ZooKeeper whether some committed offsets belong to deleted topics."
                        + " They cannot be fetched until a retry succeeds: {}",
                failure.toString());
        environment.timer().add(new TimerTask(RETRY_MS) {
            @Override
            public void run() {
                events.execute(DeletedTopicOffsets.this::endLookup);
            }
        });
    }

    private void endLookup() {
        lookup.complete(null);
        check();
    }

    private void forgetUnused(Set<Incarnation> topics) {
        Set<String> used = keysOf(topics).stream().map(OffsetCommitKey::topic).collect(Collectors.toSet());
        for (Incarnation topic : topics) {
            if (!used.contains(topic.name())) {
                known.remove(topic.name(), topic);
                lastCommitMs.remove(topic);
                missing.remove(topic);
                confirmed.remove(topic);
                deleted.remove(topic);
            }
        }
    }

    private Set<OffsetCommitKey> keysOnlyOf(Set<Incarnation> topics) {
        Set<Incarnation> others = topics.stream()
                .flatMap(topic -> known.get(topic.name()).stream())
                .filter(topic -> !topics.contains(topic))
                .collect(Collectors.toSet());
        return Sets.difference(keysOf(topics), keysOf(others));
    }

    /** The keys with a value for one of these topics, whether committed, in an open transaction or unreplicated. */
    private Set<OffsetCommitKey> keysOf(Set<Incarnation> topics) {
        if (topics.isEmpty()) {
            return Set.of();
        }
        // The state machine only computes the tombstones, and changes nothing.
        List<CoordinatorRecord> replayed = groups.onTopicsDeleted(topics.stream()
                        .map(topic -> new DeletedTopic(topic.id(), topic.name()))
                        .toList())
                .records();
        Stream<CoordinatorRecord> pending = unreplicated
                .offsets()
                .filter(commit -> topics.contains(Incarnation.of(commit).orElseThrow()));
        return Stream.concat(replayed.stream(), pending)
                .map(change -> (OffsetCommitKey) change.key())
                .collect(Collectors.toSet());
    }
}
