package io.regent.controller.search;

import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.OptionalInt;

/**
 * A model of what the ZooKeeper-mode controller of Apache Kafka 3.9 decides for one partition. It knows only which
 * brokers are registered: it has no failure detector, and it does not notice a restart that happened before its term.
 * Pure.
 *
 * <p>In all methods {@code live} holds the registered brokers after the event.
 *
 * @param epoch the controller epoch of its term
 * @param unclean whether the topic allows unclean elections
 */
public record KafkaController(int epoch, Replicas replicas, boolean unclean) {

    /**
     * The term begins.
     *
     * @param gone the replicas that are not registered, in the order in which they are removed from the ISR. Kafka's
     *     order is that of a hash map
     */
    public PartitionState takeOver(PartitionState state, Replicas gone, Replicas live) {
        return electIfOffline(removeAll(state, gone), live);
    }

    /**
     * Registrations have ended. A broker that has registered again meanwhile is handled as one that goes and then
     * starts.
     */
    public PartitionState brokersGone(PartitionState state, Replicas gone, Replicas live) {
        return removeAll(electIfOffline(state, live), gone);
    }

    public PartitionState brokerStarted(PartitionState state, Replicas live) {
        return electIfOffline(state, live);
    }

    /** A broker requests a controlled shutdown. It stays the leader if no other member of the ISR is live. */
    public PartitionState shutDown(PartitionState state, int broker, Replicas live) {
        if (replicas.size() == 1) {
            return state;
        }
        if (state.leader() != broker) {
            return remove(state, broker);
        }
        Replicas isr = state.isr().without(broker);
        OptionalInt next = first(isr.filter(live::contains));
        return next.isPresent() ? state.elect(next.getAsInt(), isr, state.recovery(), epoch) : state;
    }

    public PartitionState electPreferred(PartitionState state, Replicas live) {
        int preferred = replicas.get(0);
        return state.leader() != preferred && state.isr().contains(preferred) && live.contains(preferred)
                ? state.elect(preferred, state.isr(), state.recovery(), epoch)
                : state;
    }

    /** The leader requests another ISR, with current epochs. The request is refused if any member is not registered. */
    public PartitionState alterIsr(PartitionState state, Replicas isr, Replicas live) {
        return live.containsAll(isr) ? state.withIsr(isr, LeaderRecovery.RECOVERED, epoch) : state;
    }

    private PartitionState electIfOffline(PartitionState state, Replicas live) {
        if (live.contains(state.leader())) {
            return state;
        }
        Replicas isr = state.isr().filter(live::contains);
        OptionalInt member = first(isr);
        if (member.isPresent()) {
            return state.elect(member.getAsInt(), isr, state.recovery(), epoch);
        }
        OptionalInt any = unclean ? first(live) : OptionalInt.empty();
        return any.isPresent()
                ? state.elect(any.getAsInt(), Replicas.of(any.getAsInt()), LeaderRecovery.RECOVERING, epoch)
                : state;
    }

    private PartitionState removeAll(PartitionState state, Replicas gone) {
        PartitionState next = state;
        for (int broker : gone.toList()) {
            next = remove(next, broker);
        }
        return next;
    }

    /** The last member stays in the ISR. */
    private PartitionState remove(PartitionState state, int broker) {
        if (!state.isr().contains(broker)) {
            return state;
        }
        int leader = state.leader() == broker ? PartitionState.NO_LEADER : state.leader();
        Replicas isr = state.isr().size() == 1 ? state.isr() : state.isr().without(broker);
        return state.elect(leader, isr, state.recovery(), epoch);
    }

    private OptionalInt first(Replicas among) {
        return replicas.stream().filter(among::contains).findFirst();
    }
}
