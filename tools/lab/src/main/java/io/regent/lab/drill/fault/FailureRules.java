package io.regent.lab.drill.fault;

import io.regent.admin.check.EnsembleTimes;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How soon a cluster notices that a node has failed, by its configuration.
 *
 * <p>Immutable; any thread.
 *
 * @param config the settings of a broker; empty when they could not be read
 * @param brokers how many there are
 * @param replicas the replication factor of the drill's topic
 * @param minInsyncReplicas that topic's min.insync.replicas
 */
public record FailureRules(Map<String, String> config, int brokers, int replicas, int minInsyncReplicas) {
    private static final String DETECTION = "regent.failure.detection";
    private static final String SILENCE = "regent.failure.silence.timeout.ms";
    private static final String HEARTBEAT = "regent.failure.heartbeat.timeout.ms";
    private static final String STALL = "regent.failure.disk.stall.timeout.ms";
    private static final String ZOOKEEPER_SESSION = "zookeeper.session.timeout.ms";
    private static final String BROKER_SESSION = "broker.session.timeout.ms";
    private static final String QUORUM_FETCH = "controller.quorum.fetch.timeout.ms";

    /** An unresponsive node is declared dead only if two others report it. */
    private static final int BROKERS_FOR_SILENCE = 3;

    /** A silent broker leaves an ISR before its session ends only if two members remain. */
    private static final int REPLICAS_FOR_SILENCE = 3;

    /** ZooKeeper rounds the end of a session up to its next tick. */
    private static final long TICK_MS = 2_000;

    /**
     * Allowance for elections and for clients to find the new leaders. Far more than a fast machine needs, and far less
     * than a session timeout.
     */
    private static final long FAILOVER_MS = 5_000;

    /** The same allowance where Regent promises a fast failover. */
    private static final long PROMPT_FAILOVER_MS = 1_000;

    /** ZooKeeper's election waits 200 ms for further votes, and the followers then synchronize with the winner. */
    private static final long ELECTION_MS = 500;

    /** The time within which a node leaves a dead ZooKeeper server for one that serves, an election included. */
    private static final long SESSION_MOVE_MS = 1_000;

    /** The election, the new leaders and a smaller ISR. A write that arrives during one sync waits for the next. */
    private static final int SYNCS_PER_FAILOVER = 6;

    /** A write every 20 ms, and a client that learns of the new leader immediately. */
    private static final long HANDOVER_MS = 100;

    /** A broker that has just started is slow to serve its first writes. */
    private static final long COLD_HANDOVER_MS = 500;

    /**
     * The longest time that a partition should wait for a write, and why.
     *
     * @param waitMs in milliseconds, or {@link Expectation#NO_LIMIT}
     */
    record Limit(long waitMs, String rule) {}

    /** For a topic with a replica on each broker, of which one has to be in sync. */
    public FailureRules(Map<String, String> config, int brokers) {
        this(config, brokers, brokers, 1);
    }

    private boolean known() {
        return !config.isEmpty();
    }

    public boolean isRegent() {
        return config.containsKey(DETECTION);
    }

    /**
     * One of two brokers is sure to act only if it may decide alone, since no setting shows whether its peer can be
     * accused.
     */
    private boolean watchesConnections() {
        return "connection".equals(config.get(DETECTION)) && (brokers != 2 || number(HEARTBEAT) > 0);
    }

    private long number(String key) {
        String value = config.get(key);
        return value == null ? 0 : Long.parseLong(value);
    }

    /** After the death of a process. */
    Limit afterDeath(boolean controller) {
        return watchesConnections()
                ? new Limit(FAILOVER_MS, "the connections of a dead process close immediately")
                : afterSession(controller);
    }

    /** After the death of a process, while each disk sync of ZooKeeper takes this long. */
    Limit afterDeathWithSlowZooKeeper(long syncMs) {
        if (!watchesConnections()) {
            return new Limit(
                    Expectation.NO_LIMIT,
                    afterSession(false).rule() + ", and each write of the failover then waits for ZooKeeper's disks");
        }
        return new Limit(
                SYNCS_PER_FAILOVER * syncMs,
                "a failover makes up to three writes in a row, each of which may wait for two of ZooKeeper's disk syncs ("
                        + syncMs + " ms each)");
    }

    /** After the death of a process that starts again at once. It waits for its session if its ISRs cannot shrink. */
    Limit afterRestart(boolean controller) {
        return replicas > 1 && replicas == minInsyncReplicas ? afterSession(controller) : afterDeath(controller);
    }

    /** After a node has stopped responding. */
    Limit afterSilence(boolean controller) {
        if (replicas < REPLICAS_FOR_SILENCE) {
            return afterSession(controller);
        }
        if (watchesConnections() && number(SILENCE) > 0 && brokers >= BROKERS_FOR_SILENCE) {
            return new Limit(
                    number(SILENCE) + PROMPT_FAILOVER_MS,
                    "a node that does not respond to a majority of its peers for " + SILENCE + " (" + number(SILENCE)
                            + ") is suspected");
        }
        if (watchesConnections() && number(HEARTBEAT) > 0) {
            return new Limit(
                    number(HEARTBEAT) * 4 / 3 + PROMPT_FAILOVER_MS,
                    "a node that does not respond to heartbeats for " + HEARTBEAT + " (" + number(HEARTBEAT)
                            + ") is suspected");
        }
        return afterSession(controller);
    }

    /** After the disk of a broker has stalled; empty if that broker keeps its roles. */
    Optional<Limit> afterStall() {
        Limit silence = afterSilence(false);
        if (number(STALL) == 0 || silence.equals(afterSession(false))) {
            return Optional.empty();
        }
        // The next heartbeat is due up to a quarter of the timeout later, and a client reconnects after the verdict.
        return Optional.of(new Limit(
                number(STALL) + silence.waitMs() + PROMPT_FAILOVER_MS,
                "a broker whose disk makes no progress for " + STALL + " (" + number(STALL)
                        + ") stops responding to heartbeats, and " + silence.rule()));
    }

    /**
     * After the loss of brokers together with a ZooKeeper server.
     *
     * @param lostLeader the times of the ensemble, if that server was its leader
     */
    Limit afterSiteLoss(boolean silent, boolean controller, Optional<EnsembleTimes> lostLeader) {
        Limit alone = silent ? afterSilence(controller) : afterDeath(controller);
        boolean bySession = alone.equals(afterSession(controller));
        if (!silent && !bySession) {
            return new Limit(
                    SESSION_MOVE_MS + PROMPT_FAILOVER_MS,
                    alone.rule() + ", and sessions move to another ZooKeeper server"
                            + (lostLeader.isPresent() ? " after its election" : ""));
        }
        if (lostLeader.isEmpty() || !known()) {
            return alone;
        }
        long noticeMs = silent ? lostLeader.get().silenceMs() : 0;
        if (bySession) {
            return new Limit(
                    alone.waitMs() + noticeMs + ELECTION_MS, alone.rule() + ", counted from ZooKeeper's own election");
        }
        // The brokers and the servers notice the silence side by side. Sessions can move only after the election.
        return new Limit(
                Math.max(alone.waitMs(), noticeMs + PROMPT_FAILOVER_MS) + ELECTION_MS,
                alone.rule() + ", and ZooKeeper replaces a silent leader after syncLimit times tickTime (" + noticeMs
                        + ")");
    }

    /** After a node has lost its session with ZooKeeper, or in KRaft mode with the controller. */
    Limit afterSession(boolean controller) {
        if (!known()) {
            return new Limit(Expectation.NO_LIMIT, "the brokers' settings cannot be read");
        }
        if (config.getOrDefault("process.roles", "").isBlank()) {
            long timeoutMs = number(ZOOKEEPER_SESSION);
            return new Limit(
                    timeoutMs + TICK_MS + FAILOVER_MS,
                    "its ZooKeeper session expires after " + ZOOKEEPER_SESSION + " (" + timeoutMs + ")");
        }
        long timeoutMs = number(BROKER_SESSION);
        String rule = "its session expires after " + BROKER_SESSION + " (" + timeoutMs + ")";
        return controller
                ? new Limit(
                        timeoutMs + number(QUORUM_FETCH) + FAILOVER_MS,
                        rule + ", counted from the election of a new quorum leader")
                : new Limit(timeoutMs + FAILOVER_MS, rule);
    }

    /**
     * Returns the timeout of the ZooKeeper session, if Kafka would notice the fault only by that timeout, and this is a
     * cluster of Regent that should be faster.
     */
    public OptionalLong sessionTimeoutMs(Fault fault, Expectation expected) {
        // A broker with a stalled disk keeps its session, and the brokers of a power cut start again at once.
        boolean endsSession =
                fault.effect() != Fault.Effect.NONE && !(fault instanceof StalledDisk || fault instanceof PowerCut);
        long timeoutMs = number(ZOOKEEPER_SESSION);
        return endsSession && isRegent() && expected.longestWaitMs() < timeoutMs
                ? OptionalLong.of(timeoutMs)
                : OptionalLong.empty();
    }

    /** While leaders move away from brokers, and back to them directly after their start. */
    Limit duringRollingRestart(String rule) {
        return isRegent() ? new Limit(COLD_HANDOVER_MS, rule) : undisturbed(rule);
    }

    /** After a fault that affects nothing on the write path. */
    Limit undisturbed(String rule) {
        return isRegent()
                ? new Limit(HANDOVER_MS, rule)
                : new Limit(known() ? FAILOVER_MS : Expectation.NO_LIMIT, rule);
    }

    /** After the failure of something that a broker reports itself. */
    Limit afterReport(String rule) {
        return new Limit(!known() ? Expectation.NO_LIMIT : isRegent() ? PROMPT_FAILOVER_MS : FAILOVER_MS, rule);
    }

    /** A Regent follower with a full disk leaves an ISR only after it has lagged for a moment. */
    Limit afterFullDisk(String rule) {
        return new Limit(!known() ? Expectation.NO_LIMIT : isRegent() ? 2 * PROMPT_FAILOVER_MS : FAILOVER_MS, rule);
    }
}
