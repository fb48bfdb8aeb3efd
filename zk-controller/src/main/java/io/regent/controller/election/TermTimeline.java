package io.regent.controller.election;

import io.regent.controller.core.decision.Term;
import io.regent.controller.port.PeerWatch;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs the changes of this node's role. The loop adds the stages of each term to the same logger.
 *
 * <pre>
 * [Controller id=2] controller 1 is suspected; replacing it: ...
 * [Controller id=2] no active controller: /controller was deleted (was broker 1)
 * [Controller id=2 epoch=5] elected in 3 ms
 * [Controller id=2 epoch=5] loaded 12 topics with 60 partitions and 3 brokers in 5 ms
 * [Controller id=2 epoch=5] decided 20 changes in 1 ms
 * [Controller id=2 epoch=5] wrote 2 commits to ZooKeeper in 4 ms
 * [Controller id=2 epoch=5] announced to 3 brokers in 18 ms
 * [Controller id=2 epoch=5] reloading the cluster state and continuing under the next controller epoch: ...
 * [Controller id=2 epoch=6] resigned: ...
 * </pre>
 */
public final class TermTimeline {

    /** The one reason to resign that is routine. */
    public static final String SHUTDOWN = "the broker is shutting down";

    private static final Logger LOG = LoggerFactory.getLogger(TermTimeline.class);

    private final int nodeId;

    TermTimeline(int nodeId) {
        this.nodeId = nodeId;
    }

    void replacesController(PeerWatch.Dead dead) {
        LOG.warn(
                "[Controller id={}] controller {} is suspected; replacing it: {}",
                nodeId,
                dead.brokerId(),
                dead.evidence());
    }

    /** @param inMs 0 for a takeover now; otherwise the wait after too many recent takeovers */
    void takesOver(OptionalInt owner, long inMs) {
        if (inMs == 0) {
            LOG.info(
                    "[Controller id={}] this node is the preferred controller; taking over from broker {}",
                    nodeId,
                    owner.orElse(-1));
        } else {
            LOG.warn(
                    "[Controller id={}] this node is the preferred controller, but took over {} times within {} s;"
                            + " leaving broker {} as the controller for {} ms",
                    nodeId,
                    Preference.MAX_TAKEOVERS,
                    Preference.TAKEOVERS_WINDOW_MS / 1_000,
                    owner.orElse(-1),
                    inMs);
        }
    }

    void yieldsToOthers(String reason) {
        LOG.warn("[Controller id={}] letting other nodes run for controller first: {}", nodeId, reason);
    }

    void vacant(OptionalInt before) {
        LOG.info(
                "[Controller id={}] no active controller: /controller was deleted{}",
                nodeId,
                before.isPresent() ? " (was broker " + before.getAsInt() + ")" : "");
    }

    void follows(OptionalInt owner) {
        LOG.info(
                "[Controller id={}] standing by: /controller is held by {}",
                nodeId,
                owner.isPresent() ? "broker " + owner.getAsInt() : "an unknown node (the znode cannot be parsed)");
    }

    void renews(Term term, String reason) {
        LOG.warn("[{}] reloading the cluster state and continuing under the next controller epoch: {}", term, reason);
    }

    void resigned(Term term, String reason) {
        LOG.atLevel(reason.equals(SHUTDOWN) ? Level.INFO : Level.WARN).log("[{}] resigned: {}", term, reason);
    }
}
