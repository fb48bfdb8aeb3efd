package io.regent.controller.sim;

import io.regent.controller.membership.Accusation;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.controller.sim.zookeeper.SimZooKeeper;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.SilenceZnodes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Records when there were grounds to suspect a node: the report of a failure detector, the znode of a witness, or a
 * removed registration. No verdict can be older than its grounds.
 */
public final class Suspicions {

    private final SimClock clock;
    private final List<Ground> grounds = new ArrayList<>();

    /** The times in which nodes were accused and had not objected. They are no grounds by themselves. */
    private final List<Ground> accusations = new ArrayList<>();

    private sealed interface Source {}

    /** Only the detector's own process knows its reports. */
    private record Detector(SimPeers peers) implements Source {}

    private record Znode(String path) implements Source {}

    private static final class Ground {
        final Source source;
        final int suspect;
        final boolean provesDeath;
        final long fromMs;
        long untilMs = Long.MAX_VALUE;

        Ground(Source source, int suspect, boolean provesDeath, long fromMs) {
            this.source = source;
            this.suspect = suspect;
            this.provesDeath = provesDeath;
            this.fromMs = fromMs;
        }
    }

    Suspicions(SimClock clock) {
        this.clock = clock;
    }

    void reported(SimPeers detector, PeerWatch.Dead dead) {
        boolean provesDeath = dead.sign() == PeerWatch.Sign.CLOSED_CONNECTIONS;
        grounds.add(new Ground(new Detector(detector), dead.brokerId(), provesDeath, clock.nowMs()));
    }

    /** The detector has reported the node alive, or no longer watches it. */
    void revoked(SimPeers detector, int suspect) {
        end(new Detector(detector), suspect);
    }

    /** A transaction was committed. */
    void agreed(SimZooKeeper.Txn txn) {
        for (SimTree.Change change : txn.changes()) {
            noteAccusation(change);
            if (!change.isCreation() && !change.isDeletion()) {
                continue;
            }
            String path = change.path();
            String name = path.substring(path.lastIndexOf('/') + 1);
            if (SimTree.parent(path).equals(SilenceZnodes.PARENT)) {
                SilenceZnodes.report(name).stream()
                        .flatMap(report -> report.silent().keySet().stream())
                        .forEach(id -> znodeChanged(path, id, change.isCreation()));
            } else if (SimTree.parent(path).equals(BrokerZnode.PARENT) && name.matches("\\d+")) {
                znodeChanged(path, Integer.parseInt(name), change.isDeletion());
            }
        }
    }

    private void noteAccusation(SimTree.Change change) {
        String prefix = SilenceZnodes.PARENT + "/alive-";
        if (change.path().startsWith(prefix)) {
            int id = Integer.parseInt(change.path().substring(prefix.length()));
            accusations.stream()
                    .filter(each -> each.suspect == id)
                    .forEach(each -> each.untilMs = Math.min(each.untilMs, clock.nowMs()));
            if (change.isOfData() && change.after().version() % 2 == 1) {
                accusations.add(new Ground(new Znode(change.path()), id, false, clock.nowMs()));
            }
        }
    }

    private boolean hasIgnoredAccusation(int suspect, long sinceMs) {
        return accusations.stream()
                .filter(each -> each.suspect == suspect)
                .anyMatch(each -> Math.min(each.untilMs, clock.nowMs()) - Math.max(each.fromMs, sinceMs)
                        >= Accusation.OBJECTION_MS);
    }

    private void znodeChanged(String path, int suspect, boolean isGround) {
        if (isGround) {
            grounds.add(new Ground(new Znode(path), suspect, false, clock.nowMs()));
        } else {
            end(new Znode(path), suspect);
        }
    }

    private void end(Source source, int suspect) {
        grounds.stream()
                .filter(ground -> ground.suspect == suspect && ground.source.equals(source))
                .forEach(ground -> ground.untilMs = Math.min(ground.untilMs, clock.nowMs()));
    }

    /** The earliest time of a verdict on which this controller may be acting; empty if it has no grounds for one. */
    public OptionalLong earliestVerdictMs(SimController controller, int suspect) {
        return groundsOf(controller, suspect).mapToLong(ground -> ground.fromMs).min();
    }

    public boolean isDeathProven(SimController controller, int suspect) {
        return groundsOf(controller, suspect).anyMatch(ground -> ground.provesDeath);
    }

    /**
     * Whether only this node's own detector suspects the other node, and neither a node nor ZooKeeper confirms that.
     */
    public boolean isUnconfirmed(SimController controller, int suspect) {
        return earliestVerdictMs(controller, suspect).isPresent()
                && groundsOf(controller, suspect)
                        .noneMatch(ground -> ground.source instanceof Znode
                                || controller.peers().isConfirmedSince(ground.fromMs, !ground.provesDeath)
                                || hasIgnoredAccusation(suspect, ground.fromMs));
    }

    private Stream<Ground> groundsOf(SimController controller, int suspect) {
        Source own = new Detector(controller.peers());
        return grounds.stream()
                .filter(ground -> ground.suspect == suspect && ground.untilMs >= controller.informedUntilMs())
                .filter(ground -> ground.source instanceof Znode || ground.source.equals(own));
    }
}
