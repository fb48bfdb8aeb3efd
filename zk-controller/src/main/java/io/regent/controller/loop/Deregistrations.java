package io.regent.controller.loop;

import io.regent.controller.core.decision.Term;
import io.regent.controller.membership.Peers;
import io.regent.controller.port.CoordinationStore;
import io.regent.controller.port.PeerWatch;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicImage;
import java.util.HashSet;
import java.util.Set;

/**
 * Removes the registrations of dead brokers, which tells all nodes and tools, and closes the fence of a broker that is
 * alive after all. Used by the loop only.
 *
 * <p>Where Kafka's controller may follow, a registration stays while its broker shares an ISR with others. That
 * controller would take the broker out of the ISR, and so might keep a replica that has less.
 */
final class Deregistrations {

    private final CoordinationStore store;
    private final Peers peers;
    private final Set<PeerWatch.Dead> postponed = new HashSet<>();

    Deregistrations(CoordinationStore store, Peers peers) {
        this.store = store;
        this.peers = peers;
    }

    void died(Term term, PeerWatch.Dead dead) {
        if (peers.knowsKafkaBroker()) {
            postponed.add(dead);
        } else {
            remove(term, dead);
        }
    }

    /** Removes the postponed registrations that the stored ISRs allow. */
    void catchUp(ActiveTerm active) {
        if (postponed.isEmpty() || !active.isSettled()) {
            return;
        }
        postponed.retainAll(peers.dead());
        for (PeerWatch.Dead dead : Set.copyOf(postponed)) {
            if (!sharesIsr(active.image(), dead.brokerId())) {
                postponed.remove(dead);
                remove(active.term(), dead);
            }
        }
    }

    private void remove(Term term, PeerWatch.Dead dead) {
        store.deregisterDeadBroker(term, dead.brokerId(), dead.brokerEpoch());
    }

    private static boolean sharesIsr(ClusterImage image, int brokerId) {
        for (TopicImage topic : image.topicsOf(brokerId)) {
            for (int number = 0; number < topic.partitionCount(); number++) {
                Replicas isr = topic.state(number).isr();
                if (isr.size() > 1 && isr.contains(brokerId) && !image.isBeingDeleted(topic.name())) {
                    return true;
                }
            }
        }
        return false;
    }
}
