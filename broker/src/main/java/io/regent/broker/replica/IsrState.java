package io.regent.broker.replica;

import com.google.common.collect.ImmutableSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** The ISR as a leader knows it: committed by the controller, with or without a pending change (KIP-497). Immutable. */
sealed interface IsrState {
    /**
     * The ISR that the controller last confirmed, in its order: a new member comes last, as tools show it for Kafka.
     */
    Set<Integer> isr();

    /** The largest ISR that may be in force. The high watermark waits for all its members. */
    Set<Integer> maximalIsr();

    /** Whether a change was sent and has no response yet: no other may be sent meanwhile. */
    boolean isInFlight();

    /** No change is under way. */
    record Committed(Set<Integer> isr) implements IsrState {
        public Committed {
            isr = ImmutableSet.copyOf(isr);
        }

        @Override
        public Set<Integer> maximalIsr() {
            return isr;
        }

        @Override
        public boolean isInFlight() {
            return false;
        }

        PendingExpand expandBy(int replica) {
            Set<Integer> wider = new LinkedHashSet<>(isr);
            wider.add(replica);
            return new PendingExpand(this, replica, ImmutableSet.copyOf(wider));
        }

        PendingShrink shrinkBy(Set<Integer> replicas) {
            Set<Integer> narrower = new LinkedHashSet<>(isr);
            narrower.removeAll(replicas);
            return new PendingShrink(this, ImmutableSet.copyOf(narrower));
        }
    }

    /** A change that the controller has not responded to yet. */
    sealed interface Pending extends IsrState {
        Committed committed();

        Set<Integer> proposed();

        @Override
        default Set<Integer> isr() {
            return committed().isr();
        }

        @Override
        default boolean isInFlight() {
            return true;
        }
    }

    /** A follower is to join. It counts for the high watermark at once, since the change may already be in force. */
    record PendingExpand(Committed committed, int joining, Set<Integer> proposed) implements Pending {
        @Override
        public Set<Integer> maximalIsr() {
            return proposed;
        }
    }

    /** Followers are to leave. They count for the high watermark until the controller has agreed. */
    record PendingShrink(Committed committed, Set<Integer> proposed) implements Pending {
        @Override
        public Set<Integer> maximalIsr() {
            return committed.isr();
        }
    }
}
