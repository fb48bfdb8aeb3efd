package io.regent.controller.core.cluster;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.leadership.PartitionStateDecider;
import io.regent.controller.core.leadership.UncleanElection;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.ImageEditor;
import io.regent.metadata.PartitionId;
import io.regent.metadata.TopicImage;
import java.util.Collection;

/**
 * Configurations were changed under {@code /config}: the image learns them, and where unclean elections have become
 * allowed, partitions that wait for a leader get one, as in Kafka. Suspected replicas leave the ISRs that have enough
 * members without them. Pure.
 */
public record ConfigUpdates(ControllerSettings settings, Term term) {

    /** Replaces the overrides of these topics. An unknown topic is skipped: its overrides are read with it. */
    public Decision topicsObserved(ClusterImage now, Event.TopicConfigsObserved event) {
        ImageEditor editor = now.edit();
        event.overrides().forEach((name, config) -> {
            boolean differs = now.topic(name)
                    .filter(topic -> !topic.config().equals(config))
                    .isPresent();
            if (differs) {
                editor.setTopicConfig(name, config);
            }
        });
        return electWhereAllowed(now, editor.image(), event.overrides().keySet());
    }

    /** Replaces this node's overrides from {@code /config/brokers}. */
    public Decision brokerObserved(ClusterImage now, Event.BrokerConfigObserved event) {
        ClusterImage asZooKeeperHolds = now.edit()
                .setBrokerConfig(event.config())
                .setMinIsrOverrides(event.minIsr())
                .image();
        return electWhereAllowed(now, asZooKeeperHolds, now.topicNames());
    }

    private Decision electWhereAllowed(ClusterImage before, ClusterImage now, Collection<String> topics) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        PartitionStateDecider decider = new PartitionStateDecider(builder, settings);
        decider.decideAllOf(now.suspected());
        for (String name : topics.stream().sorted().toList()) {
            boolean becameAllowed = UncleanElection.isAllowed(now, name, settings)
                    && !UncleanElection.isAllowed(before, name, settings);
            int count = becameAllowed
                    ? now.topic(name).map(TopicImage::partitionCount).orElse(0)
                    : 0;
            for (int number = 0; number < count; number++) {
                decider.decide(new PartitionId(name, number));
            }
        }
        return builder.build();
    }
}
