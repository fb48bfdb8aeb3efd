package io.regent.controller.core.cluster;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.FeatureUpdate;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Feature;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.RetirementReport;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.FeatureZnode;
import io.regent.metadata.znode.TopicZnode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Enables and disables features. Pure.
 *
 * <p>A feature lets coordinators write records to {@code __consumer_offsets} that other brokers cannot read. A feature
 * has three states, which are stored in {@code /feature}, so a new controller continues where the last one stopped:
 *
 * <ul>
 *   <li>Disabled. It can be enabled if all registered nodes support it, and all brokers with a replica of that topic
 *       are registered.
 *   <li>Enabled. Disabling can begin unless one of its groups is known to have members.
 *   <li>Being disabled. Each broker admits no more members, converts the groups that it coordinates, and reports that.
 *       If a broker reports a group with members, or a client cancels the disabling, the feature is enabled again. The
 *       feature is disabled when every broker has reported, and every partition was reported by its leader in the
 *       current leader epoch. An older epoch proves nothing, since another leader may have admitted a member meanwhile,
 *       or lost the conversion.
 * </ul>
 *
 * <p>If one feature of a request is refused, none is changed.
 */
public record FeatureUpdates(Term term) {
    private static final String OFFSETS = "__consumer_offsets";

    /** The most names in one message. */
    private static final int MAX_NAMES = 20;

    /** The most characters of one name, so that the message fits into a response. */
    private static final int MAX_NAME_LENGTH = 255;

    public Decision requested(ClusterImage now, ControllerRequests.UpdateFeatures request) {
        SortedMap<String, Outcome> outcomes = new TreeMap<>();
        request.updates().forEach(update -> outcomes.put(update.name(), check(now, request, update)));
        DecisionBuilder builder = new DecisionBuilder(now, term);
        Optional<Outcome> refusal =
                outcomes.values().stream().filter(outcome -> !outcome.isOk()).findFirst();
        if (refusal.isPresent()) {
            Outcome skipped = Outcome.refused(
                    refusal.get().error(),
                    "No feature was changed. " + refusal.get().message());
            outcomes.replaceAll((name, outcome) -> outcome.isOk() ? skipped : outcome);
        } else if (!request.validateOnly()) {
            FinalizedFeatures next = featuresOf(now);
            for (FeatureUpdate update : request.updates()) {
                Feature feature = Feature.byKey(update.name()).orElseThrow();
                next = update.level() == 0 ? next.withDisabling(feature) : next.with(feature);
            }
            store(builder, now, next);
        }
        return builder.build(new ControllerResponse.FeaturesUpdated(outcomes));
    }

    private static Outcome check(ClusterImage now, ControllerRequests.UpdateFeatures request, FeatureUpdate update) {
        Optional<Feature> known = Feature.byKey(update.name());
        if (known.isEmpty()) {
            return Outcome.refused(
                    ErrorCode.INVALID_REQUEST,
                    "The feature '" + some(List.of(update.name())) + "' is not supported. The supported features are "
                            + some(List.of(Feature.values())) + ".");
        }
        Feature feature = known.get();
        if (update.level() != 0 && update.level() != Feature.LEVEL) {
            return invalid(feature + " has the levels 0 and " + Feature.LEVEL + ", not " + update.level() + ".");
        }
        if (now.features().isUnreadable()) {
            return unreadable(FeatureZnode.PATH);
        }
        boolean isEnabled = featuresOf(now).has(feature);
        if (update.level() != 0) {
            return isEnabled ? Outcome.OK : checkNodes(now, request.controllers(), feature);
        }
        if (isEnabled && !update.allowsDowngrade()) {
            return invalid("An upgrade cannot lower the level of " + feature + ". Use a downgrade.");
        }
        List<String> groups = request.groupsWithMembers().getOrDefault(feature, List.of());
        return isEnabled && !groups.isEmpty() ? inUse(List.of(feature), groups) : Outcome.OK;
    }

    private static Outcome checkNodes(ClusterImage now, List<BrokerRegistration> controllers, Feature feature) {
        if (now.topic(OFFSETS).filter(TopicImage::isUnreadable).isPresent()) {
            return unreadable(TopicZnode.path(OFFSETS));
        }
        List<String> reasons = new ArrayList<>();
        now.registrations().stream()
                .filter(broker -> !feature.isSupportedBy(broker))
                .forEach(broker -> reasons.add("broker " + broker.id()
                        + (broker.tag().isPresent() ? " does not support it" : " runs Apache Kafka")));
        controllers.stream()
                .filter(node -> !feature.isSupportedBy(node))
                .forEach(node ->
                        reasons.add("controller " + node.id() + " has an inter.broker.protocol.version below 2.8"));
        // Clients that wait for the feature try again if brokers are merely offline.
        ErrorCode error = reasons.isEmpty() ? ErrorCode.BROKER_NOT_AVAILABLE : ErrorCode.INVALID_UPDATE_VERSION;
        now.topic(OFFSETS).stream()
                .flatMap(topic -> topic.brokers().stream())
                .filter(id -> now.registration(id).isEmpty())
                .sorted()
                .forEach(id ->
                        reasons.add("broker " + id + " is offline and could return with a replica of " + OFFSETS));
        if (!reasons.isEmpty()) {
            return Outcome.refused(
                    error,
                    feature + " needs a version of Regent that supports it on every node, but " + some(reasons) + ".");
        }
        return now.protocol().hasTopicIds()
                ? Outcome.OK
                : invalid(
                        feature + " needs topic ids, and so inter.broker.protocol.version 2.8 or newer on every node.");
    }

    public Decision finish(ClusterImage now, ControllerRequests.FinishDisabling request) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        FinalizedFeatures features = featuresOf(now);
        SortedSet<Feature> disabling = features.disabling();
        if (disabling.isEmpty()) {
            return builder.build(new ControllerResponse.DisablingProgress(
                    features, now.features().isUnreadable() ? unreadable(FeatureZnode.PATH) : Outcome.OK));
        }
        SortedMap<Integer, RetirementReport> reports = new TreeMap<>(request.reports());
        reports.values()
                .removeIf(report -> report.featuresVersion() != now.features().version());
        List<String> groups = reports.values().stream()
                .flatMap(report -> report.groupsWithMembers().stream())
                .toList();
        Outcome obstacle = groups.isEmpty() ? checkReports(now, reports) : inUse(disabling, groups);
        for (Feature feature : disabling) {
            if (obstacle.isOk()) {
                features = features.without(feature);
            } else if (!groups.isEmpty()) {
                features = features.with(feature);
            }
        }
        if (!groups.isEmpty()) {
            builder.warn("Disabling is cancelled. " + obstacle.message());
        }
        store(builder, now, features);
        return builder.build(new ControllerResponse.DisablingProgress(features, obstacle));
    }

    private static Outcome checkReports(ClusterImage now, SortedMap<Integer, RetirementReport> reports) {
        if (now.topic(OFFSETS).filter(TopicImage::isUnreadable).isPresent()) {
            return unreadable(TopicZnode.path(OFFSETS));
        }
        List<String> awaited = new ArrayList<>();
        now.registrations().stream()
                .filter(broker -> !reports.containsKey(broker.id()))
                .forEach(broker -> awaited.add("broker " + broker.id()));
        int partitions = now.topic(OFFSETS).map(TopicImage::partitionCount).orElse(0);
        for (int number = 0; number < partitions; number++) {
            PartitionId partition = new PartitionId(OFFSETS, number);
            PartitionState state = now.state(partition);
            if (!state.hasLeader()) {
                awaited.add("a leader of " + partition);
            } else if (!reports.containsKey(state.leader())
                    || reports.get(state.leader()).retired().getOrDefault(number, -1) != state.leaderEpoch()) {
                awaited.add("the in-sync replicas of " + partition);
            }
        }
        return awaited.isEmpty()
                ? Outcome.OK
                : Outcome.refused(
                        ErrorCode.FEATURE_UPDATE_FAILED,
                        "Disabling has begun, and waits for " + some(awaited)
                                + ". It continues by itself; enable the feature to cancel it.");
    }

    private static FinalizedFeatures featuresOf(ClusterImage now) {
        return now.features().content().orElse(now.protocol().features());
    }

    private static void store(DecisionBuilder builder, ClusterImage now, FinalizedFeatures next) {
        if (!next.equals(featuresOf(now))) {
            builder.edit().setFeatures(now.features().next(next.at(now.protocol())));
        }
    }

    private static Outcome inUse(Collection<Feature> features, List<String> groups) {
        return invalid("Groups with members use " + some(features) + ": " + some(new TreeSet<>(groups))
                + ". Stop their members, or restart them with group.protocol=classic.");
    }

    private static Outcome unreadable(String path) {
        return Outcome.refused(
                ErrorCode.FEATURE_UPDATE_FAILED, "The znode " + path + " cannot be parsed. Repair it first.");
    }

    private static Outcome invalid(String message) {
        return Outcome.refused(ErrorCode.INVALID_UPDATE_VERSION, message);
    }

    private static String some(Collection<?> names) {
        String first = names.stream()
                .limit(MAX_NAMES)
                .map(Object::toString)
                .map(name -> name.length() > MAX_NAME_LENGTH ? name.substring(0, MAX_NAME_LENGTH) + "..." : name)
                .collect(Collectors.joining(", "));
        return names.size() > MAX_NAMES ? first + " and " + (names.size() - MAX_NAMES) + " more" : first;
    }
}
