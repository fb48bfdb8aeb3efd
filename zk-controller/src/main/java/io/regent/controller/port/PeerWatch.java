package io.regent.controller.port;

import io.regent.metadata.BrokerRegistration;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Watches the processes of other nodes, to detect a death before the ZooKeeper session expires. Every call returns at
 * once.
 *
 * <p>A report may be wrong. The receiver must therefore only take actions from which a live node recovers by itself,
 * and must undo them when the node is reported alive.
 */
public interface PeerWatch extends AutoCloseable {

    /** Reports nothing: every death is detected by ZooKeeper's session timeout. */
    PeerWatch NONE = new PeerWatch() {
        @Override
        public void start(Consumer<Report> listener) {}

        @Override
        public void watch(Collection<BrokerRegistration> peers) {}

        @Override
        public void callRoll(long number) {}

        @Override
        public void close() {}
    };

    /** A report about the processes behind registrations of nodes. */
    sealed interface Report {}

    /** What shows that a node is dead. */
    enum Sign {
        /** The node's connections closed, and new ones were refused: the process has ended. */
        CLOSED_CONNECTIONS,
        /** The node accepts connections but does not respond: the process exists, and keeps its connections open. */
        MISSED_HEARTBEATS,
        /** The witnesses get no responses from the node. This sign lasts as long as they report the silence. */
        SILENCE
    }

    /**
     * The process has ended, hangs, or cannot be reached.
     *
     * @param brokerEpoch the epoch of the registration that the process had
     * @param evidence what was observed, for the log
     */
    record Dead(int brokerId, long brokerEpoch, Sign sign, String evidence) implements Report {}

    /** A node that was reported dead is alive: its process had paused, or could not be reached. */
    record Revived(int brokerId, long brokerEpoch) implements Report {}

    /** A node has responded to a heartbeat that was sent after the roll call with this number began. */
    record Answered(int brokerId, long brokerEpoch, long number) implements Report {}

    /**
     * A node that does not respond to this node.
     *
     * @param hangs whether its host has accepted a connection meanwhile, so that the process hangs and is not cut off
     */
    record Silent(int brokerId, boolean hangs) {}

    /**
     * Exactly these nodes are reported silent now. One such report proves nothing, since the fault may be in the
     * reporting node.
     */
    record Silence(Set<Silent> nodes) implements Report {

        public static final Silence NONE = new Silence(Set.of());

        public Silence {
            nodes = Set.copyOf(nodes);
        }

        /**
         * Returns the next report. A report is withdrawn only when the reported node responds.
         *
         * @param mayAdd false on the smaller side of a network partition, whose own network may have failed
         */
        public Silence next(Set<Silent> silent, boolean mayAdd) {
            if (mayAdd) {
                return new Silence(silent);
            }
            Set<Integer> stillSilent = silent.stream().map(Silent::brokerId).collect(Collectors.toSet());
            return new Silence(nodes.stream()
                    .filter(node -> stillSilent.contains(node.brokerId()))
                    .collect(Collectors.toSet()));
        }

        /**
         * Whether this side of a network partition may report the other side. Of two equal halves, only the half with
         * the lowest id reports: both may be alive, and must not fence each other.
         */
        public static boolean outnumbers(Set<Integer> side, Set<Integer> others) {
            if (side.size() != others.size()) {
                return side.size() > others.size();
            }
            return side.size() > 1 && Collections.min(side) < Collections.min(others);
        }
    }

    /** Starts delivering reports. Called once, before any other call. */
    void start(Consumer<Report> listener);

    /**
     * Watches exactly these nodes. Include nodes reported dead, so that they can be reported alive. A node with a new
     * broker epoch gets new connections, but stays dead or silent until it responds on them.
     */
    void watch(Collection<BrokerRegistration> peers);

    /**
     * Sends a heartbeat to each node at once. Each registration that responds is reported as {@link Answered} once,
     * also one that is watched only later.
     *
     * @param number positive, and higher than in earlier calls
     */
    void callRoll(long number);

    /** Names the watched nodes that have other witnesses, and so need a heartbeat from this node only now and then. */
    default void leaveToOthers(Set<Integer> nodeIds) {}

    /** Whether {@link Silence} is ever reported. */
    default boolean reportsSilence() {
        return false;
    }

    /** Whether the operator allows this node to declare its only peer dead, which no third node can confirm. */
    default boolean decidesAlone() {
        return false;
    }

    /** The state of this node's own connections to a peer. */
    enum ConnectionState {
        /**
         * The peer responds to heartbeats, or is connected if no heartbeats are sent. This is also the state if nothing
         * is known.
         */
        CONNECTED,
        /** Connecting, or waiting for the first response. */
        CONNECTING,
        /** The last attempt to connect failed, or a response is overdue. */
        FAILED
    }

    /** The state of the connections to a watched node. Any thread. */
    default ConnectionState connectionState(int brokerId) {
        return ConnectionState.CONNECTED;
    }

    /**
     * Whether the node may have died within the last moment, before ZooKeeper can know it. Becomes false again soon,
     * whether or not the node is dead. Any thread.
     */
    default boolean mayHaveJustDied(int brokerId) {
        return false;
    }

    /** Whether {@link #mayHaveJustDied} holds for any node. Any thread. */
    default boolean hasRecentDisconnects() {
        return false;
    }

    /**
     * For how long the process with this broker epoch has not responded, or 0. That is still known just after its
     * registration has gone. Any thread.
     */
    default long missingMs(long brokerEpoch) {
        return 0;
    }

    /**
     * How much of a silence has passed before the verdict without {@link #missingMs} having to show it, because this
     * node {@linkplain #leaveToOthers leaves peers to others}. Any thread.
     */
    default long unseenSilenceMs() {
        return 0;
    }

    /** Stops watching. */
    @Override
    void close();
}
