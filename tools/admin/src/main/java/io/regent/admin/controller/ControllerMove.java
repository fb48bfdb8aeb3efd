package io.regent.admin.controller;

import com.google.common.base.Stopwatch;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.health.IncidentText;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.Output;
import io.regent.controller.election.Preference;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZnodeAcls;
import io.regent.zk.cluster.ClusterZnodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;

/**
 * Carries out a {@link MovePlan}. Its nomination ends when the cluster's connection is closed. One thread.
 *
 * <p>A Regent node is nominated in an ephemeral znode, because {@code regent.controller.preferred} changes only with a
 * restart. It is then the only preferred node until it has taken over. For a Kafka broker, the move deletes
 * {@code /controller} until that broker wins, and Regent's nodes let Kafka's brokers go first. The move fails after ten
 * lost elections or its timeout, and names the controller. The new controller applies
 * {@code auto.leader.rebalance.enable} as usual.
 */
public final class ControllerMove {
    private final OperatedCluster cluster;
    private final MovePlan plan;
    private final Duration timeout;
    private final Output output;
    private final RaceWatch watch;
    private final Stopwatch waited;
    private final List<RaceStep> steps = new ArrayList<>();

    public record Result(Holder controller, List<RaceStep> steps) {
        /** From the first deletion of {@code /controller} to the last step: a winner serves no broker at once. */
        public long withoutControllerMs() {
            return steps.stream()
                    .filter(step -> step.stage() == RaceStep.Stage.GONE)
                    .findFirst()
                    .map(gone -> steps.getLast().atMs() - gone.atMs())
                    .orElse(0L);
        }

        public String outage() {
            String time = IncidentText.duration(withoutControllerMs());
            return steps.getLast().stage() == RaceStep.Stage.KNOWN
                    ? "The cluster had no controller for " + time + ", until all live brokers knew the new one."
                    : "Not all brokers have confirmed it, so the time without a controller is unknown.";
        }
    }

    public ControllerMove(OperatedCluster cluster, MovePlan plan, Duration timeout, Output output) {
        this.cluster = cluster;
        this.plan = plan;
        this.timeout = timeout;
        this.output = output;
        this.watch = RaceWatch.start(cluster);
        this.waited = Stopwatch.createStarted();
    }

    /** @throws CommandFailure if no successor is elected in time, or ZooKeeper denies the change */
    public Result run() throws InterruptedException {
        try (watch) {
            return move();
        }
    }

    private Result move() throws InterruptedException {
        await(step -> step.stage() == RaceStep.Stage.FOUND);
        if (!holder().equals(Optional.of(plan.from()))) {
            throw new CommandFailure(
                    "the controller has just changed, or ZooKeeper does not respond; nothing was changed, try again");
        }
        if (plan.nominee().isPresent()) {
            nominate(plan.nominee().get());
            await(step -> endsRace(step) && hasMoved());
        } else if (hasRegentNodes()) {
            // They give a nominated Kafka broker a head start.
            nominate(plan.successorIds().getFirst());
        }
        int elections = 0;
        while (plan.nominee().isEmpty()
                && !hasMoved()
                && holder().isPresent()
                && left().isPositive()
                && elections < MovePlan.MAX_ELECTIONS) {
            if (elections == 1) {
                output.note("Another node has won. The command forces at most " + MovePlan.MAX_ELECTIONS
                        + " elections, and Ctrl-C stops it safely. " + MovePlan.ELECTION_COST);
            }
            forceElection(holder().get());
            elections++;
        }
        if (!hasMoved()) {
            throw new CommandFailure((left().isPositive()
                            ? "other nodes won all " + elections + " elections"
                            : "timed out after " + Units.duration(timeout))
                    + "; " + holder().map(Holder::text).orElse("there is no controller")
                    + plan.nominee()
                            .map(id -> ". See the log of node " + id + "; a node takes over at most "
                                    + Preference.MAX_TAKEOVERS + " times a minute")
                            .orElse(""));
        }
        return new Result(holder().orElseThrow(), List.copyOf(steps));
    }

    private boolean hasRegentNodes() {
        var members = cluster.members();
        return !members.controllers().isEmpty()
                || members.brokers().stream().anyMatch(broker -> broker.tag().isPresent());
    }

    private void nominate(int id) {
        cluster.await(new ClusterZnodes(cluster.session()).create(List.of(RegentNodeZnodes.PREFERRED)));
        write(List.of(ZnodeAcls.create(RegentNodeZnodes.nominationPath(id), new byte[0], CreateMode.EPHEMERAL)));
    }

    /** The check of the epoch keeps a repeated or late call from deleting the znode of a successor. */
    private void forceElection(Holder active) throws InterruptedException {
        write(List.of(Op.check(ControllerEpochZnode.PATH, active.epochVersion()), Op.delete(ControllerZnode.PATH, -1)));
        await(step -> endsRace(step) && !step.holder().equals(Optional.of(active)));
    }

    /** A conflict means that the write is no longer needed, as when it took effect and its reply was lost. */
    private void write(List<Op> ops) {
        try {
            cluster.await(RetriedCall.call(cluster.session(), handle -> handle.multi(ops)));
        } catch (CommandFailure e) {
            boolean isConflict = e.getCause() instanceof ZkFailure failure
                    && (failure.is(Code.NODEEXISTS)
                            || failure.is(Code.BADVERSION)
                            || (failure.is(Code.NONODE) && failure.path().equals(ControllerZnode.PATH)));
            if (!isConflict) {
                throw e;
            }
        }
    }

    private static boolean endsRace(RaceStep step) {
        return switch (step.stage()) {
            case KNOWN, UNCONFIRMED, FOUND -> step.holder().isPresent();
            case GONE, ELECTED, ZOOKEEPER_LOST, UNREADABLE -> false;
        };
    }

    /** Prints the steps up to the awaited one, or until the time is up. */
    private void await(Predicate<RaceStep> isAwaited) throws InterruptedException {
        while (true) {
            Optional<RaceStep> step = watch.next(left());
            if (step.isEmpty()) {
                return;
            }
            steps.add(step.get());
            output.note(step.get().line());
            if (isAwaited.test(step.get())) {
                return;
            }
        }
    }

    private Optional<Holder> holder() {
        return steps.isEmpty() ? Optional.empty() : steps.getLast().holder();
    }

    private boolean hasMoved() {
        return holder().filter(active -> plan.successorIds().contains(active.id()))
                .isPresent();
    }

    private Duration left() {
        return timeout.minus(waited.elapsed());
    }
}
