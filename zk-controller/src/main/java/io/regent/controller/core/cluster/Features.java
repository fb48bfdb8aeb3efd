package io.regent.controller.core.cluster;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.ZnodeCopy;
import java.util.Optional;

/**
 * Sets {@code /feature} up as each controller of Kafka does when it is elected (KIP-584): enabled from
 * {@code inter.broker.protocol.version} 2.7 on, disabled and without features below. It is not created below 2.7, since
 * the releases before that do not have it. Finalized features stay where versioning was enabled already, and Regent's
 * own always stay. An invalid znode is left alone until it is repaired. Pure.
 *
 * <p>Kafka's brokers do not check the features before they create {@code /controller}, so Regent cannot keep them out.
 * If such a controller removes the features, coordinators of this version drop the members of the new groups and
 * convert them. Groups of other coordinators keep their new records. The next controller of this version restores the
 * format of the znode.
 */
public record Features(Term term) {

    /** The znode was read after a change. There is something to do only when it has just been repaired. */
    public Decision observed(ClusterImage now, Event.FeaturesObserved event) {
        ZnodeCopy<FinalizedFeatures> known = now.features();
        boolean isNewer = !event.features().exists() || event.features().version() > known.version();
        if (!isNewer) {
            return new DecisionBuilder(now, term).build();
        }
        DecisionBuilder builder =
                new DecisionBuilder(now.edit().setFeatures(event.features()).image(), term);
        if (known.isUnreadable()) {
            setUp(builder, event.features(), now.protocol());
        }
        return builder.build();
    }

    static void setUp(DecisionBuilder builder, ZnodeCopy<FinalizedFeatures> found, ProtocolLevel level) {
        FinalizedFeatures none = level.features();
        if (found.isUnreadable() || (!found.exists() && !none.enabled())) {
            return;
        }
        FinalizedFeatures wanted = found.content().orElse(none).at(level);
        if (!found.content().equals(Optional.of(wanted))) {
            builder.edit().setFeatures(found.next(wanted));
        }
    }
}
