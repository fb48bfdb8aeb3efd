package io.regent.controller.port;

import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.Write;
import io.regent.metadata.PlanHead;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The loop's port to ZooKeeper. Every call returns at once; its outcome is delivered later as a {@link StoreEvent}, in
 * the order in which ZooKeeper served the requests.
 *
 * <p>So whatever is observed after {@link StoreEvent.Elected} is no older than the election, and commits become durable
 * in the order in which they were submitted.
 */
public interface CoordinationStore extends AutoCloseable {

    /** Starts delivering events. Called once, before any other call. */
    void start(Consumer<StoreEvent> listener);

    /**
     * Tries to become the controller. The outcome is {@link StoreEvent.Elected} followed by {@link StoreEvent.Loaded},
     * or {@link StoreEvent.ElectionLost}, {@link StoreEvent.ElectionFailed} or {@link StoreEvent.SessionExpired}. If
     * this session already holds {@code /controller}, the znode is left from an ended term and is replaced.
     */
    void runForController();

    /**
     * Becomes the controller in place of the given node, in a single transaction, so that {@code /controller} is never
     * missing and no third node can take it. Preferred controllers use this method. The epoch fences the node that was
     * replaced. The outcome is that of {@link #runForController}, with {@link StoreEvent.ElectionLost} if another node
     * holds {@code /controller}.
     */
    void takeOverFrom(int controllerId);

    /**
     * Becomes the controller in place of a controller whose process was found dead, unless {@code /controller} or the
     * epoch has changed since. One transaction saves two round trips to ZooKeeper. The outcome is that of
     * {@link #runForController}. If the old controller is alive after all, the epoch fences it.
     */
    void replaceDeadController(int controllerId);

    /** Reads the moves of a plan. The outcome is {@link StoreEvent.MovesRead}, unless the term ends first. */
    void readMoves(Term term, PlanHead head);

    /**
     * Hints that about this many writes of the term follow without a pause. Called before the first of them. No
     * outcome.
     */
    void expectWrites(Term term, int writes);

    /**
     * Applies all of these writes or none, if the term is still current; only a {@link Write.DeleteTree} may be applied
     * in several parts, in order. Without writes it only verifies that the term is current. If a reply is lost, the
     * store finds out what took effect, and sends the rest again.
     *
     * <p>The outcome is {@link StoreEvent.Committed}, {@link StoreEvent.CommitFailed} or
     * {@link StoreEvent.CommitCollided} with this ticket. After the first commit of a term that failed or collided,
     * later ones are reported as failed, or not at all if they were already sent and may have taken effect.
     */
    void commit(Term term, long ticket, List<Write> writes);

    /**
     * Ends the term and starts the next one on this node in a single transaction, so that {@code /controller} is never
     * missing. The outcome is that of {@link #runForController}.
     */
    void renewTerm(Term term);

    /** Deletes {@code /controller} if this session still holds it, and repeats that after a failure. No outcome. */
    void resign(Term term);

    /**
     * Deletes {@code /controller} of a node whose process was found dead, unless that znode or the epoch has changed
     * since. No outcome; the change is observed like any other. If the controller is alive after all, the epoch fences
     * it.
     */
    void removeDeadController(int controllerId);

    /**
     * Deletes the registration of a broker whose process was found dead, so that all other nodes learn of the death.
     * The registration is deleted only if it still has this epoch, the term is current, and the broker is known to
     * register again if it is alive. No outcome.
     */
    void deregisterDeadBroker(Term term, int brokerId, long brokerEpoch);

    /**
     * Publishes the nodes that do not respond to this node, replacing the previous report. The first call makes this
     * node a witness. What all witnesses report is observed as {@link StoreEvent.SilenceObserved}.
     */
    void reportSilent(Set<PeerWatch.Silent> nodes);

    /** Accuses the inquiry's nodes of being dead. The outcome is {@link StoreEvent.Unopposed}, or none. */
    void accuse(Inquiry inquiry);

    /** Stops delivering events. */
    @Override
    void close();
}
