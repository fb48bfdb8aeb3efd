package io.regent.controller.zk.store;

import io.regent.controller.Term;
import io.regent.controller.decision.Write;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;

/**
 * Writes the commits of one term in order, with several in flight. Each is a multi that starts with a check of
 * {@code /controller_epoch}.
 *
 * <p>A commit whose reply is lost fails and is never repeated: the next term reads whether it took effect. After a failure no
 * later commit is sent, and those that wait are reported as failed. Commits already in flight may still take effect, and are not
 * reported. Session's thread only.
 */
final class Committer {

    private final ZkHandle handle;
    private final Term term;
    private final int maxInFlight;
    private final Consumer<StoreEvent> listener;
    private final WriteExpansion expansion;
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    private int inFlight;
    /** The number of writes requested since the committer was last idle. */
    private int writesInARow;

    private boolean expanding;
    private String failure;

    private record Waiting(long ticket, List<Write> writes) {}

    /** The number of a commit's multis that are still in flight. */
    private static final class Progress {
        private int open;
    }

    Committer(ZkHandle handle, Term term, int maxInFlight, Consumer<StoreEvent> listener) {
        this.handle = handle;
        this.term = term;
        this.maxInFlight = maxInFlight;
        this.listener = listener;
        this.expansion = new WriteExpansion(handle, maxInFlight);
    }

    Term term() {
        return term;
    }

    void commit(long ticket, List<Write> writes) {
        writesInARow = (isIdle() ? 0 : writesInARow) + writes.size();
        waiting.add(new Waiting(ticket, writes));
        pump();
    }

    /** Whether no commit is waiting or in flight. */
    boolean isIdle() {
        return waiting.isEmpty() && inFlight == 0 && !expanding;
    }

    /** The number of writes requested since the committer was last idle. */
    int writesInARow() {
        return writesInARow;
    }

    /** Fails all waiting and future commits. */
    void stop(String reason) {
        if (failure == null) {
            failure = reason;
        }
        pump();
    }

    private void pump() {
        while (failure != null && !waiting.isEmpty()) {
            listener.accept(new StoreEvent.CommitFailed(term, waiting.remove().ticket(), failure));
        }
        while (failure == null && !expanding && inFlight < maxInFlight && !waiting.isEmpty()) {
            begin(waiting.remove());
        }
    }

    /**
     * Sends a commit, after looking up any znodes that its writes depend on. The look-up follows all earlier writes, so
     * that it sees their effect. Later commits wait until it is done.
     */
    private void begin(Waiting next) {
        if (!WriteExpansion.isNeeded(next.writes())) {
            send(next.ticket(), List.of(WriteExpansion.direct(next.writes())));
            return;
        }
        expanding = true;
        Calls.then(
                expansion.expand(next.writes()),
                multis -> {
                    expanding = false;
                    send(next.ticket(), multis);
                    pump();
                },
                lookupFailure -> {
                    expanding = false;
                    failed(next.ticket(), lookupFailure);
                });
    }

    private void send(long ticket, List<List<Op>> multis) {
        if (failure != null) {
            listener.accept(new StoreEvent.CommitFailed(term, ticket, failure));
            return;
        }
        Progress progress = new Progress();
        progress.open = multis.size();
        for (List<Op> multi : multis) {
            List<Op> guarded = new ArrayList<>(multi.size() + 1);
            guarded.add(Op.check(ControllerEpochZnode.PATH, term.epochVersion()));
            guarded.addAll(multi);
            inFlight++;
            Calls.then(
                    handle.multi(guarded),
                    written -> {
                        inFlight--;
                        if (--progress.open == 0 && failure == null) {
                            listener.accept(new StoreEvent.Committed(term, ticket));
                        }
                        pump();
                    },
                    refusal -> {
                        inFlight--;
                        failed(ticket, refusal);
                    });
        }
    }

    private void failed(long ticket, ZkFailure refusal) {
        if (failure == null) {
            failure = describe(refusal);
            listener.accept(
                    isCollision(refusal)
                            ? new StoreEvent.CommitCollided(term, ticket, failure)
                            : new StoreEvent.CommitFailed(term, ticket, failure));
        }
        pump();
    }

    /** Whether the commit conflicted with another writer's change while the term was still valid. */
    private static boolean isCollision(ZkFailure refusal) {
        boolean isConflict = refusal.is(Code.NODEEXISTS)
                || refusal.is(Code.NONODE)
                || refusal.is(Code.BADVERSION)
                || refusal.is(Code.NOTEMPTY);
        return isConflict && !refusal.path().equals(ControllerEpochZnode.PATH);
    }

    private String describe(ZkFailure refusal) {
        if (refusal.outcomeUnknown()) {
            return "its outcome is unknown: " + refusal.getMessage();
        }
        if (refusal.is(Code.BADVERSION) && refusal.path().equals(ControllerEpochZnode.PATH)) {
            return "the term is fenced: " + ControllerEpochZnode.PATH + " is no longer at version "
                    + term.epochVersion();
        }
        return "ZooKeeper rejected it: " + refusal.getMessage();
    }
}
