package io.regent.controller.sim;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.controller.sim.zookeeper.SimZkHandle;
import io.regent.controller.sim.zookeeper.SimZooKeeper;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import java.util.Optional;

/** Counts the failures and takeovers of a simulation, to show that a run has covered them. */
public final class SimCounters {

    private static final String BROKERS = BrokerZnode.PARENT + "/";

    private final SimWorld world;
    private final Multiset<PlanEvent> planEvents = EnumMultiset.create(PlanEvent.class);
    private final Multiset<Situation> situations = EnumMultiset.create(Situation.class);
    private Counts counts = Counts.NONE;
    private Optional<SimRole> lastWinner = Optional.empty();
    private long winner;
    private long readBefore;
    private boolean loads;

    /**
     * How often something happened.
     *
     * @param takeovers a node was elected and had loaded the cluster
     * @param warm takeovers in which at most half of the partition states were read after the election
     * @param supplanted a preferred node replaced a controller that was not preferred
     * @param liveDeposed a running controller lost {@code /controller} because it was reported dead
     * @param liveEvicted a running broker lost its registration because it was reported dead
     * @param hung a heartbeat found a paused node
     * @param silent a running node learned that it was silent to most others
     * @param kept a session went on after ZooKeeper's client had given it up
     */
    record Counts(
            int takeovers, int warm, int supplanted, int liveDeposed, int liveEvicted, int hung, int silent, int kept) {

        static final Counts NONE = new Counts(0, 0, 0, 0, 0, 0, 0, 0);

        Counts plus(Counts other) {
            return new Counts(
                    takeovers + other.takeovers,
                    warm + other.warm,
                    supplanted + other.supplanted,
                    liveDeposed + other.liveDeposed,
                    liveEvicted + other.liveEvicted,
                    hung + other.hung,
                    silent + other.silent,
                    kept + other.kept);
        }

        @Override
        public String toString() {
            return takeovers + " takeovers, " + warm + " of them warm, " + supplanted + " by preferred nodes; "
                    + liveDeposed + " live controllers deposed, " + liveEvicted + " live brokers evicted, " + hung
                    + " times a node was found to hang, " + silent + " live nodes found silent, " + kept
                    + " sessions kept by a new client";
        }
    }

    SimCounters(SimWorld world) {
        this.world = world;
    }

    Counts counts() {
        return counts.plus(new Counts(0, 0, 0, 0, 0, 0, 0, world.zooKeeper().keptSessions()));
    }

    Multiset<PlanEvent> planEvents() {
        return ImmutableMultiset.copyOf(planEvents);
    }

    public void count(PlanEvent event) {
        planEvents.add(event);
    }

    Multiset<Situation> situations() {
        return ImmutableMultiset.copyOf(situations);
    }

    public void reach(Situation situation) {
        situations.add(situation);
    }

    public void countIf(boolean happened, PlanEvent event) {
        if (happened) {
            count(event);
        }
    }

    void hungWasFound() {
        counts = counts.plus(new Counts(0, 0, 0, 0, 0, 1, 0, 0));
    }

    void silentWasFound() {
        counts = counts.plus(new Counts(0, 0, 0, 0, 0, 0, 1, 0));
    }

    /** A transaction was committed. */
    void agreed(SimZooKeeper.Txn txn) {
        boolean wins = false;
        for (SimTree.Change change : txn.changes()) {
            wins |= change.path().equals(ControllerEpochZnode.PATH) && !change.isDeletion() && txn.session() != 0;
        }
        for (SimTree.Change change : txn.changes()) {
            if (change.isDeletion()
                    && txn.session() != 0
                    && txn.session() != change.before().owner()) {
                removed(change, world.nodeOf(txn.session()), wins);
            }
        }
        if (wins) {
            winner = txn.session();
            world.nodeOf(winner).map(SimNode::role).ifPresent(this::won);
            loads = true;
            readBefore = world.nodeOf(winner).map(SimCounters::statesRead).orElse(0L);
        }
    }

    private void won(SimRole role) {
        if (lastWinner.filter(last -> last.isKafka() != role.isKafka()).isPresent()) {
            reach(role.isKafka() ? Situation.KAFKA_FOLLOWS_REGENTS_TERM : Situation.REGENT_FOLLOWS_KAFKAS_TERM);
        }
        lastWinner = Optional.of(role);
    }

    private void removed(SimTree.Change change, Optional<SimNode> remover, boolean wins) {
        Optional<SimNode> owner = world.nodeOf(change.before().owner());
        boolean runs = owner.map(SimNode::isRunning).orElse(false);
        boolean isBetter = wins
                && remover.map(node -> node.role().isPreferred()).orElse(false)
                && !owner.map(node -> node.role().isPreferred()).orElse(true);
        if (change.path().equals(ControllerZnode.PATH) && isBetter) {
            counts = counts.plus(new Counts(0, 0, 1, 0, 0, 0, 0, 0));
        } else if (change.path().equals(ControllerZnode.PATH) && runs) {
            remover.flatMap(SimNode::regentController)
                    .filter(by ->
                            world.suspicions().isUnconfirmed(by, owner.get().id()))
                    .ifPresent(by -> world.violate("node " + remover.get().id()
                            + " takes /controller from a live node although no other node has answered"));
            counts = counts.plus(new Counts(0, 0, 0, 1, 0, 0, 0, 0));
        } else if (change.path().startsWith(BROKERS) && runs) {
            world.brokerSafetyChecks()
                    .deregistered(owner.get().id(), change.before().czxid());
            counts = counts.plus(new Counts(0, 0, 0, 0, 1, 0, 0, 0));
        }
    }

    /** A node's event loop has run once. */
    void turned(SimNode node) {
        boolean isActive = node.isActiveController()
                && !node.loop().status().image().brokers().isEmpty();
        if (loads && isActive && world.nodeOf(winner).equals(Optional.of(node))) {
            loads = false;
            int states = world.safetyChecks().states().size();
            boolean warm = states > 0 && 2 * (statesRead(node) - readBefore) <= states;
            counts = counts.plus(new Counts(1, warm ? 1 : 0, 0, 0, 0, 0, 0, 0));
        }
    }

    private static long statesRead(SimNode node) {
        return node.session()
                .handle()
                .map(handle -> ((SimZkHandle) handle).statesRead())
                .orElse(0L);
    }
}
