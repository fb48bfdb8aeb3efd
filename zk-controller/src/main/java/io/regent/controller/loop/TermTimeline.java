package io.regent.controller.loop;

import io.regent.controller.Term;
import io.regent.controller.port.PeerWatch;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the stages of each term, one line a stage with its duration.
 *
 * <pre>
 * [Controller id=2] deposes broker 1, which is dead: ...
 * [Controller id=2] vacant: /controller is gone (was broker 1)
 * [Controller id=2 epoch=5] elected in 3 ms
 * [Controller id=2 epoch=5] loaded 12 topics with 60 partitions and 3 brokers in 5 ms
 * [Controller id=2 epoch=5] decided 20 changes in 1 ms
 * [Controller id=2 epoch=5] committed 2 chunks in 4 ms
 * [Controller id=2 epoch=5] announced to 3 brokers in 18 ms
 * [Controller id=2 epoch=5] reads the cluster again and stays the controller under the next epoch: ...
 * [Controller id=2 epoch=6] resigned: ...
 * </pre>
 *
 * Used by the loop only.
 */
public final class TermTimeline {

    private static final Logger LOG = LoggerFactory.getLogger(TermTimeline.class);

    private final int nodeId;

    TermTimeline(int nodeId) {
        this.nodeId = nodeId;
    }

    void deposes(PeerWatch.Dead dead) {
        LOG.warn("[Controller id={}] deposes broker {}, which is dead: {}", nodeId, dead.brokerId(), dead.evidence());
    }

    void replacesLeaders(Term term, PeerWatch.Dead dead) {
        LOG.warn("[{}] elects new leaders for broker {}, which is dead: {}", term, dead.brokerId(), dead.evidence());
    }

    void keepsLeaders(Term term, PeerWatch.Dead dead) {
        LOG.warn(
                "[{}] broker {} is silent: {}. It keeps its leaders, since it or another silent broker of"
                        + " Apache Kafka may be serving clients behind a cut; ZooKeeper sessions decide",
                term,
                dead.brokerId(),
                dead.evidence());
    }

    void countsAsAliveAgain(Term term, int brokerId, String reason) {
        LOG.warn("[{}] counts broker {} as live again: {}", term, brokerId, reason);
    }

    /** @param inMs 0 for a takeover now; otherwise the wait after too many recent takeovers */
    void takesOver(OptionalInt owner, long inMs) {
        if (inMs == 0) {
            LOG.info("[Controller id={}] is preferred and takes over from broker {}", nodeId, owner.orElse(-1));
        } else {
            LOG.warn(
                    "[Controller id={}] is preferred, but took over {} times within {} s: leaves it to broker {}"
                            + " for {} ms",
                    nodeId,
                    PreferredTakeover.MAX_TAKEOVERS,
                    PreferredTakeover.WINDOW_MS / 1_000,
                    owner.orElse(-1),
                    inMs);
        }
    }

    void yieldsToOthers(String reason) {
        LOG.warn("[Controller id={}] leaves it to others to be the controller: {}", nodeId, reason);
    }

    void vacant(OptionalInt before) {
        LOG.info(
                "[Controller id={}] vacant: /controller is gone{}",
                nodeId,
                before.isPresent() ? " (was broker " + before.getAsInt() + ")" : "");
    }

    void follows(OptionalInt owner) {
        LOG.info(
                "[Controller id={}] follows: /controller is held by {}",
                nodeId,
                owner.isPresent() ? "broker " + owner.getAsInt() : "an unknown node, as its content cannot be parsed");
    }

    void elected(Term term, long tookMs) {
        LOG.info("[{}] elected in {} ms", term, tookMs);
    }

    void loaded(Term term, int topics, int partitions, int brokers, long tookMs) {
        LOG.info(
                "[{}] loaded {} topics with {} partitions and {} brokers in {} ms",
                term,
                topics,
                partitions,
                brokers,
                tookMs);
    }

    void decided(Term term, int changes, long tookMs) {
        LOG.info("[{}] decided {} changes in {} ms", term, changes, tookMs);
    }

    void committed(Term term, int chunks, long tookMs) {
        LOG.info("[{}] committed {} chunks in {} ms", term, chunks, tookMs);
    }

    void announced(Term term, int brokers, long tookMs) {
        LOG.info("[{}] announced to {} brokers in {} ms", term, brokers, tookMs);
    }

    void renews(Term term, String reason) {
        LOG.warn("[{}] reads the cluster again and stays the controller under the next epoch: {}", term, reason);
    }

    void resigned(Term term, String reason) {
        LOG.warn("[{}] resigned: {}", term, reason);
    }
}
