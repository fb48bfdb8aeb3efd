package io.regent.controller.core.cluster;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.PartitionId;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.TopicImage;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the level of the inter-broker protocol that the controller keeps to, so that it writes nothing that the
 * brokers' own controller would not, and upgrades topics and {@code /feature} when the level rises. Pure.
 *
 * <p>The level is the lowest that the live brokers report, or what ZooKeeper shows while that is unknown. The level
 * does not rise while a broker with replicas is offline, since that may be the last old broker in a rolling upgrade. It
 * is never above the node's own level, and apart from that never below 2.8 once the topics have ids.
 */
public record ClusterProtocol(ControllerSettings settings, Term term) {

    /** The image with which a term begins: with its level, and with provisional ids for topics that lack one. */
    public ClusterImage atTakeover(ClusterImage loaded, Event.ClusterLoaded event) {
        ProtocolLevel shown = shownBy(loaded);
        ProtocolLevel level =
                event.protocol().map(reported -> next(loaded, shown, reported)).orElse(shown);
        var editor = loaded.edit().setProtocol(bounded(loaded, level));
        event.newIds().forEach(editor::setProvisionalId);
        return editor.image();
    }

    /**
     * Gives topics their ids and sets up {@code /feature} at the start of a term, if the protocol level supports them.
     */
    public static void settleLoaded(DecisionBuilder builder, ClusterImage loaded) {
        giveIds(builder, loaded, loaded.protocol());
        Features.setUp(builder, loaded.features(), loaded.protocol());
    }

    /** All live brokers have reported their version. */
    public Decision observed(ClusterImage now, Event.ProtocolObserved event) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        change(builder, now, next(now, now.protocol(), event.lowest()));
        return builder.build();
    }

    /**
     * Lowers the level at once if a new registration shows a version below 2.7, without waiting for that broker's
     * report.
     */
    void brokersArrived(DecisionBuilder builder, ClusterImage now, Collection<BrokerRegistration> arrived) {
        if (arrived.stream().anyMatch(BrokerRegistration::hasProtocolBefore27)) {
            change(builder, now, ProtocolLevel.V2_4);
        }
    }

    private void change(DecisionBuilder builder, ClusterImage now, ProtocolLevel wanted) {
        ProtocolLevel level =
                wanted.atMost(settings.protocol()) == now.protocol() ? now.protocol() : bounded(now, wanted);
        if (level != now.protocol()) {
            builder.edit().setProtocol(level);
            Features.setUp(builder, now.features(), level);
            announceIds(builder, now, giveIds(builder, now, level));
        }
    }

    private static ProtocolLevel next(ClusterImage image, ProtocolLevel current, ProtocolLevel reported) {
        return image.areAllHostsLive() ? reported : reported.atMost(current);
    }

    private ProtocolLevel bounded(ClusterImage image, ProtocolLevel level) {
        boolean keepsIds = !level.hasTopicIds() && haveIds(image);
        return (keepsIds ? ProtocolLevel.V2_8 : level).atMost(settings.protocol());
    }

    /**
     * Whether all topics have ids. A few ids prove nothing: during a rolling upgrade, the upgraded brokers give ids to
     * the topics that they create.
     */
    private static boolean haveIds(ClusterImage image) {
        return image.topics().stream().anyMatch(topic -> topic.id().isPresent())
                && image.topics().stream()
                        .allMatch(topic ->
                                topic.id().isPresent() || topic.isUnreadable() || image.isBeingDeleted(topic.name()));
    }

    /**
     * The level that the registrations and {@code /feature} show. A new cluster gets the newest level, since it has no
     * older version to return to.
     */
    private static ProtocolLevel shownBy(ClusterImage image) {
        Collection<BrokerRegistration> live = image.brokers().values();
        if (live.stream().anyMatch(BrokerRegistration::hasProtocolBefore27)) {
            return ProtocolLevel.V2_4;
        }
        boolean allAreRegent =
                !live.isEmpty() && live.stream().allMatch(broker -> broker.tag().isPresent());
        if (!image.features().exists() && (allAreRegent || image.topics().isEmpty())) {
            return ProtocolLevel.NEWEST;
        }
        Optional<FinalizedFeatures> enabled = image.features().content().filter(FinalizedFeatures::enabled);
        if (enabled.filter(features -> !features.active().isEmpty()).isPresent()) {
            // A feature is active, so all brokers are Regent's. The znode then has its first format whatever the level
            // is.
            return ProtocolLevel.NEWEST;
        }
        return enabled.map(features ->
                        features.format() == FinalizedFeatures.CURRENT_FORMAT ? ProtocolLevel.V3_3 : ProtocolLevel.V2_7)
                .orElse(ProtocolLevel.V2_4)
                .atLeast(allAreRegent ? ProtocolLevel.V2_8 : ProtocolLevel.V2_4);
    }

    /** Stores the provisional ids if the level has ids (KIP-516), and returns the topics that got one. */
    private static List<TopicImage> giveIds(DecisionBuilder builder, ClusterImage image, ProtocolLevel level) {
        if (!level.hasTopicIds()) {
            return List.of();
        }
        List<TopicImage> lacking = image.topics().stream()
                .filter(topic -> !topic.id().isPresent() && topic.identity().isPresent())
                .filter(topic ->
                        builder.edit().hasTopic(topic.name()) && !builder.edit().isBeingDeleted(topic.name()))
                .toList();
        lacking.forEach(topic -> builder.edit().setTopicId(topic.name(), topic.identity()));
        return lacking;
    }

    /**
     * Sends the new topic ids in LeaderAndIsr and UpdateMetadata. Brokers accept an id even if the leader epoch has not
     * changed.
     */
    private static void announceIds(DecisionBuilder builder, ClusterImage now, List<TopicImage> topics) {
        for (TopicImage topic : topics) {
            for (int number = 0; number < topic.partitionCount(); number++) {
                if (topic.state(number).exists()) {
                    builder.announceState(new PartitionId(topic.name(), number));
                }
            }
            topic.brokers().stream().filter(now::isLive).forEach(builder::queryReplicasOf);
        }
    }
}
