package io.regent.controller.core.topic;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.WarningList;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.TopicRef;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicDeletion;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.DeleteTopicsZnode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Deletes topics: a deletion is requested and marked, confirmed replica by replica, and completed after the last
 * confirmation. It waits for replicas on brokers that are offline, as in Kafka, unless an operator has abandoned them.
 * Pure.
 *
 * <p>A completed deletion stays in the image until its marker is seen gone as well. So a late reading of the markers
 * cannot delete a new topic of the same name.
 */
public record TopicDeletions(ControllerSettings settings, Term term) {

    private static final String DISABLED = "Topic deletion is disabled (delete.topic.enable).";

    /** A client requested it. A repeated request succeeds. */
    public Decision requested(ClusterImage now, ControllerRequests.DeleteTopics request) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        List<ControllerResponse.DeletedTopic> results = new ArrayList<>();
        for (TopicRef ref : request.topics()) {
            Optional<TopicImage> topic = ref.isById() ? now.topic(ref.id()) : now.topic(ref.name());
            Outcome outcome = check(ref, topic);
            if (outcome.isOk()) {
                begin(builder, topic.orElseThrow());
            }
            results.add(new ControllerResponse.DeletedTopic(
                    topic.map(TopicImage::name).orElse(ref.name()),
                    topic.map(TopicImage::id).orElse(ref.id()),
                    outcome));
        }
        return builder.build(new ControllerResponse.TopicsDeleted(results));
    }

    private Outcome check(TopicRef ref, Optional<TopicImage> topic) {
        if (!settings.topicDeletion()) {
            return Outcome.refused(ErrorCode.TOPIC_DELETION_DISABLED, DISABLED);
        }
        if (topic.isEmpty()) {
            return ref.isById()
                    ? Outcome.refused(ErrorCode.UNKNOWN_TOPIC_ID, "No topic has the id " + ref.id() + ".")
                    : Outcome.refused(
                            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "Topic '" + ref.name() + "' does not exist.");
        }
        return Outcome.OK;
    }

    /** Replaces the set of deletion markers. Some may have been set by tools, or by an earlier term. */
    public Decision observed(ClusterImage now, Event.DeletionsObserved event) {
        ClusterImage asZooKeeperHolds = withMarkers(now, event.topics());
        DecisionBuilder builder = new DecisionBuilder(asZooKeeperHolds, term);
        WarningList warnings = new WarningList();
        for (String name : event.topics().stream().sorted().toList()) {
            Optional<TopicImage> topic = now.topic(name);
            if (now.isBeingDeleted(name)) {
                if (topic.isEmpty()) {
                    sweep(builder, name);
                }
                continue;
            }
            if (topic.isPresent() && settings.topicDeletion()) {
                begin(builder, topic.get());
            } else {
                drop(builder, name, topic, warnings);
            }
        }
        warnings.addTo(builder);
        return builder.build();
    }

    /**
     * The topic and its marker are deleted, but a marker is seen: the read is stale, or a client has created another.
     * It is deleted again, if it is there, as the deletion would stay in the image otherwise.
     */
    private static void sweep(DecisionBuilder builder, String name) {
        builder.edit().putDeletion(name, builder.image().deletions().get(name));
    }

    /** The image with those markers that the step will remove, and without those that are gone after a deletion. */
    private ClusterImage withMarkers(ClusterImage now, Set<String> markers) {
        var editor = now.edit();
        for (String name : now.deletions().keySet()) {
            if (now.topic(name).isEmpty() && !markers.contains(name)) {
                editor.removeDeletion(name);
            }
        }
        for (String name : markers) {
            boolean unwanted = now.topic(name).isEmpty() || !settings.topicDeletion();
            if (unwanted && !now.isBeingDeleted(name)) {
                editor.putDeletion(name, TopicDeletion.REQUESTED);
            }
        }
        return editor.image();
    }

    /** A broker confirmed that replicas are gone. */
    public static void confirmed(DecisionBuilder builder, ClusterImage now, Event.StopReplicaResponseReceived event) {
        for (String name : event.deleted().topics()) {
            TopicDeletion deletion = now.deletions().get(name);
            Optional<TopicImage> topic = now.topic(name);
            if (deletion == null || topic.isEmpty()) {
                continue;
            }
            TopicDeletion progress = deletion;
            for (int number = 0; number < topic.get().partitionCount(); number++) {
                if (event.deleted().contains(name, number)) {
                    progress = progress.confirm(event.brokerId(), number);
                }
            }
            proceed(builder, topic.get(), progress);
        }
    }

    /** For a new term: deletions continue, and markers without a topic are removed. */
    public static void settleLoaded(DecisionBuilder builder, ClusterImage loaded, ControllerSettings settings) {
        WarningList warnings = new WarningList();
        loaded.deletions().forEach((name, deletion) -> {
            Optional<TopicImage> topic = loaded.topic(name);
            if (topic.isPresent() && settings.topicDeletion()) {
                proceed(builder, topic.get(), deletion);
            } else {
                drop(builder, name, topic, warnings);
            }
        });
        warnings.addTo(builder);
    }

    private static void drop(DecisionBuilder builder, String name, Optional<TopicImage> topic, WarningList warnings) {
        builder.edit().removeDeletion(name);
        warnings.add("ignoring the deletion of topic " + name + " requested in " + DeleteTopicsZnode.path(name) + ": "
                + (topic.isPresent() ? DISABLED : "The topic does not exist."));
    }

    private static void begin(DecisionBuilder builder, TopicImage topic) {
        if (!builder.image().isBeingDeleted(topic.name())) {
            proceed(builder, topic, TopicDeletion.REQUESTED);
        }
    }

    private static void proceed(DecisionBuilder builder, TopicImage topic, TopicDeletion progress) {
        builder.edit().putDeletion(topic.name(), progress);
        if (isConfirmedByAll(builder, topic, progress)) {
            end(builder, topic, progress);
        }
    }

    private static void end(DecisionBuilder builder, TopicImage topic, TopicDeletion progress) {
        builder.raiseEpochFloor(topic);
        builder.edit().removeTopic(topic.name()).putDeletion(topic.name(), progress.done(topic.id()));
    }

    /**
     * Brokers went offline or were abandoned. A deletion completes if it waited only for abandoned brokers, or for
     * replicas that a reassignment had removed.
     */
    public static void brokersGone(DecisionBuilder builder, ClusterImage now) {
        now.deletions()
                .forEach((name, progress) -> now.topic(name)
                        .filter(topic -> isConfirmedByAll(builder, topic, progress))
                        .ifPresent(topic -> end(builder, topic, progress)));
    }

    /**
     * Whether the deletion of this topic, which must have begun, cannot end before a broker or a log directory returns.
     */
    static boolean waitsForOfflineReplica(ClusterImage now, String name) {
        TopicDeletion progress = now.deletions().get(name);
        return now.topic(name).stream()
                .anyMatch(topic -> IntStream.range(0, topic.partitionCount())
                        .anyMatch(number -> topic.assignment(number).replicas().stream()
                                .anyMatch(broker -> !progress.isConfirmed(broker, number)
                                        && !now.isAbandoned(broker)
                                        && !now.isReplicaOnline(broker, new PartitionId(name, number)))));
    }

    /** The brokers that are down, and for which the deletion of this topic waits. The deletion must have begun. */
    public static Replicas awaitedBrokers(ClusterImage now, String name) {
        TopicDeletion progress = now.deletions().get(name);
        return Replicas.of(now.topic(name).stream()
                .flatMapToInt(topic -> IntStream.range(0, topic.partitionCount())
                        .flatMap(number -> topic.assignment(number).replicas().stream()
                                .filter(broker -> !progress.isConfirmed(broker, number))))
                .distinct()
                .filter(broker -> !now.isLive(broker) && !now.isAbandoned(broker))
                .sorted()
                .toArray());
    }

    private static boolean isConfirmedByAll(DecisionBuilder builder, TopicImage topic, TopicDeletion progress) {
        ClusterImage before = builder.edit().base();
        for (int number = 0; number < topic.partitionCount(); number++) {
            int partition = number;
            Assignment assignment = topic.assignment(number);
            IntStream awaited = IntStream.concat(
                    assignment.replicas().stream()
                            .filter(broker -> !before.marks().isAbandoned(broker, before.knownBrokers())
                                    || builder.edit().isRegistered(broker)),
                    assignment.stopping().stream().filter(builder.edit()::isRegistered));
            if (!awaited.allMatch(broker -> progress.isConfirmed(broker, partition))) {
                return false;
            }
        }
        return true;
    }
}
