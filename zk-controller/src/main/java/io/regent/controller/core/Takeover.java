package io.regent.controller.core;

import io.regent.controller.core.cluster.ClusterProtocol;
import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.leadership.PartitionStateDecider;
import io.regent.controller.core.leadership.Restarts;
import io.regent.controller.core.reassignment.Reassigner;
import io.regent.controller.core.reassignment.Reassignments;
import io.regent.controller.core.topic.MisplacedReplicas;
import io.regent.controller.core.topic.TopicDeletions;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.TopicImage;
import java.util.function.Consumer;

/**
 * Takes the first step of a term. Using only the loaded state, it decides whatever the previous term left undone and
 * whatever happened between the terms. Pure.
 */
record Takeover(ControllerSettings settings, Term term, MisplacedReplicas misplacement) {

    Decision begin(Event.ClusterLoaded event) {
        ClusterImage loaded =
                new ClusterProtocol(settings, term).atTakeover(event.history().addTo(event.loaded()), event);
        DecisionBuilder builder = new DecisionBuilder(loaded, term);
        TopicDeletions.settleLoaded(builder, loaded, settings);
        ClusterProtocol.settleLoaded(builder, loaded);
        Restarts restarts = Restarts.atTakeover(loaded);
        restarts.handle(builder, builder.image());
        builder.queryUnknownSettings(loaded.brokers().values());
        PartitionStateDecider decider = new PartitionStateDecider(builder, settings, restarts);
        Reassignments.startRequested(builder, decider, loaded);
        ClusterImage begun = builder.image();
        Reassigner reassigner = new Reassigner(builder, decider, begun);
        for (String name : begun.topicNames()) {
            begun.topic(name)
                    .ifPresent(topic -> forEachUnsettled(decider, topic, partition -> {
                        reassigner.resume(partition, loaded.state(partition).isr());
                        decide(builder, decider, begun, partition);
                    }));
        }
        reassigner.finish();
        return builder.buildFirst();
    }

    private static void forEachUnsettled(
            PartitionStateDecider decider, TopicImage topic, Consumer<PartitionId> action) {
        for (int number = 0; number < topic.partitionCount(); number++) {
            if (!decider.isSettled(topic, number)) {
                action.accept(new PartitionId(topic.name(), number));
            }
        }
    }

    /**
     * Decides one partition. A partition that is being reassigned gets a new leader epoch, because the last term may
     * have ended before it sent the reassignment.
     */
    private void decide(
            DecisionBuilder builder, PartitionStateDecider decider, ClusterImage begun, PartitionId partition) {
        misplacement.move(
                builder, begun, partition, begun.topic(partition.topic()).orElseThrow());
        decider.decide(partition);
        Assignment assignment = builder.assignment(partition);
        if (assignment.isReassigning() && !builder.edit().isBeingDeleted(partition.topic())) {
            decider.reassign(partition, assignment);
        }
    }
}
