package io.regent.controller.port;

import java.util.List;
import java.util.Optional;

/**
 * The state of an accusation, as the store sees it. The store reads the accused nodes' promises in rounds, and this
 * value says what follows from them. It is immutable, so the store advances it on its own thread.
 */
public interface Inquiry {
    /**
     * A node's promise to object to accusations while it is alive.
     *
     * @param id differs between the sessions of a node
     * @param objections how often the node has objected in this session
     * @param isAccused whether an accusation by any node awaits its objection
     */
    record Promise(long id, int objections, boolean isAccused) {}

    /** What follows a round of reads. */
    sealed interface Next {}

    record ReadAgain(long delayMs, Inquiry inquiry) implements Next {}

    enum Outcome implements Next {
        UNOPPOSED,
        MAY_BE_ALIVE
    }

    /** The reports on the accused nodes. */
    List<PeerWatch.Dead> reports();

    /** Records one read. The promise is empty if the node's registered process has made none. */
    Inquiry found(int nodeId, Optional<Promise> promise);

    /** Whether the store must mark the promise that it has just read as accused. */
    boolean mustAccuse(int nodeId);

    /**
     * Ends a round in which all reads and writes have succeeded.
     *
     * @param reconnectedMs when this node last reconnected to ZooKeeper; {@link Long#MIN_VALUE} if it never has
     */
    Next roundEnded(long nowMs, long reconnectedMs);

    /** Ends a round in which a response was lost, or another node's write came first. */
    ReadAgain roundInterrupted();
}
