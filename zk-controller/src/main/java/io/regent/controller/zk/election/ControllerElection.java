package io.regent.controller.zk.election;

import io.regent.controller.core.decision.Term;
import io.regent.controller.zk.cache.BadZnodes;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.TermCountZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.Retry;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import io.regent.zk.client.ZnodeAcls;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;

/**
 * Runs for controller as Apache Kafka 3.9 does: one multi creates {@code /controller} and raises
 * {@code /controller_epoch} from the version that was read. The same multi counts the term as Regent's in
 * {@link TermCountZnode}, unless that znode is missing or may not be written.
 *
 * <p>If the reply is lost, the owner of {@code /controller} shows who won. A {@code /controller} is stale if this
 * session owns it while it runs for controller, or if an earlier process of this broker created it. A stale znode is
 * replaced in the same multi (KAFKA-13407). Session's thread only.
 */
public final class ControllerElection {

    /**
     * The most conflicts with other candidates in one election. Then the controller's loop pauses before the next
     * election. A lost connection is no conflict: the client paces its reconnects, and the end of the session ends the
     * election.
     */
    private static final int MAX_CONFLICTS = 5;

    private static final int FIRST_EPOCH = 0;

    /** The outcome of an election. */
    public interface Outcome {
        void won(Term term);

        void lost(OptionalInt owner);

        void failed(String reason);
    }

    private final int brokerId;
    private final ZkSession session;
    private final BooleanSupplier idIsOurs;
    private final BadZnodes badZnodes;
    private final Outcome outcome;

    private boolean running;
    /** The highest controller epoch seen in ZooKeeper so far. */
    private int highestEpoch;
    /** The controller that this node may replace although its {@code /controller} exists, if any. */
    private OptionalInt replaceable = OptionalInt.empty();

    private int conflicts;
    private Runnable onReconnect;

    /**
     * @param idIsOurs whether this session holds the registration of the broker id, so that a {@code /controller} of
     *     another session with this id can only be from a dead process
     */
    public ControllerElection(
            int brokerId, ZkSession session, BooleanSupplier idIsOurs, BadZnodes badZnodes, Outcome outcome) {
        this.brokerId = brokerId;
        this.session = session;
        this.idIsOurs = idIsOurs;
        this.badZnodes = badZnodes;
        this.outcome = outcome;
    }

    /**
     * Runs for controller, unless an election is running already or there is no session.
     *
     * @param from a controller to take over from if it is active
     */
    public void run(OptionalInt from) {
        session.handle().filter(handle -> !running).ifPresent(handle -> {
            running = true;
            replaceable = from;
            conflicts = 0;
            attempt(handle);
        });
    }

    /**
     * Replaces a dead controller without reading its znodes again. If they have changed since they were read, ZooKeeper
     * refuses the multi, and the election continues as usual.
     *
     * @param dead the broker id in {@code controller}
     */
    public void replace(int dead, Znode controller, Znode epoch) {
        session.handle().filter(handle -> !running).ifPresent(handle -> {
            running = true;
            replaceable = OptionalInt.of(dead);
            conflicts = 0;
            claimIfFree(handle, Optional.of(controller), Optional.of(epoch), true);
            // A controller that a later attempt finds must not be replaced: it is another node, or the same broker
            // after a restart.
            replaceable = OptionalInt.empty();
        });
    }

    public boolean isRunning() {
        return running;
    }

    public void reconnected() {
        if (onReconnect != null) {
            Runnable resume = onReconnect;
            onReconnect = null;
            resume.run();
        }
    }

    /** The session has ended, and the election with it. */
    public void cancel() {
        running = false;
        onReconnect = null;
    }

    private void attempt(ZkHandle handle) {
        Calls.then(
                handle.readAll(List.of(ControllerZnode.PATH, ControllerEpochZnode.PATH, TermCountZnode.PATH)),
                read -> claimIfFree(
                        handle, read.get(0), read.get(1), read.get(2).isPresent()),
                failure -> resumeLater(handle, failure, () -> attempt(handle)));
    }

    private void claimIfFree(ZkHandle handle, Optional<Znode> controller, Optional<Znode> epochZnode, boolean counts) {
        if (epochZnode.isEmpty()) {
            Calls.then(
                    handle.create(
                            ControllerEpochZnode.PATH, ControllerEpochZnode.encode(FIRST_EPOCH), CreateMode.PERSISTENT),
                    created -> attempt(handle),
                    failure -> refused(handle, failure));
            return;
        }
        int epoch;
        try {
            epoch = ControllerEpochZnode.decode(epochZnode.get().data());
        } catch (BadZnodeException e) {
            badZnodes.report(e);
            running = false;
            outcome.failed(e.getMessage());
            return;
        }
        int epochVersion = epochZnode.get().version();
        if (controller.isEmpty()) {
            claim(handle, epoch, epochVersion, List.of(), counts);
        } else if (isStale(handle, controller.get()) || isReplaceable(controller.get())) {
            Op removal = Op.delete(ControllerZnode.PATH, controller.get().version());
            claim(handle, epoch, epochVersion, List.of(removal), counts);
        } else {
            running = false;
            outcome.lost(owner(controller.get()));
        }
    }

    private boolean isReplaceable(Znode controller) {
        return replaceable.isPresent() && owner(controller).equals(replaceable);
    }

    private boolean isStale(ZkHandle handle, Znode controller) {
        if (controller.owner() == handle.sessionId()) {
            return true;
        }
        OptionalInt owner = owner(controller);
        return owner.isPresent() && owner.getAsInt() == brokerId && idIsOurs.getAsBoolean();
    }

    /**
     * The ZooKeeper-mode controller in {@code /controller}; empty if the znode is invalid or names a KRaft controller,
     * which is never replaced.
     */
    private OptionalInt owner(Znode controller) {
        return content(controller)
                .filter(content -> !content.isKRaft())
                .map(content -> OptionalInt.of(content.brokerId()))
                .orElse(OptionalInt.empty());
    }

    /** The content of {@code /controller}; empty if it is invalid. */
    public Optional<ControllerZnode.Content> content(Znode controller) {
        try {
            ControllerZnode.Content content = ControllerZnode.decode(controller.data());
            badZnodes.resolved(ControllerZnode.PATH);
            return Optional.of(content);
        } catch (BadZnodeException e) {
            badZnodes.report(e);
            return Optional.empty();
        }
    }

    /** This controller epoch was seen in ZooKeeper. */
    public void epochSeen(int epoch) {
        highestEpoch = Math.max(highestEpoch, epoch);
    }

    /**
     * Returns an epoch above every epoch seen so far. After ZooKeeper was restored from a backup, the stored epoch may
     * be lower than the epoch that brokers know, and brokers reject lower epochs.
     */
    private int epochAfter(int epoch) {
        epochSeen(epoch);
        return highestEpoch < Integer.MAX_VALUE ? highestEpoch + 1 : epoch + 1;
    }

    /** @param counts whether the multi also counts the term in {@link TermCountZnode} */
    private void claim(ZkHandle handle, int epoch, int epochVersion, List<Op> removal, boolean counts) {
        int nextEpoch = epochAfter(epoch);
        List<Op> claim = new ArrayList<>(removal);
        claim.add(ZnodeAcls.create(
                ControllerZnode.PATH,
                ControllerZnode.encode(brokerId, session.thread().timeOfDayMs()),
                CreateMode.EPHEMERAL));
        if (counts) {
            claim.add(Op.setData(TermCountZnode.PATH, new byte[0], -1));
        }
        claim.add(Op.setData(ControllerEpochZnode.PATH, ControllerEpochZnode.encode(nextEpoch), epochVersion));
        Calls.then(
                handle.multi(claim), results -> won(new Term(brokerId, nextEpoch, versionAfter(results))), failure -> {
                    if (failure.outcomeUnknown()) {
                        resumeLater(handle, failure, () -> readBack(handle, nextEpoch));
                    } else if (counts && failure.path().equals(TermCountZnode.PATH)) {
                        claim(handle, epoch, epochVersion, removal, false);
                    } else {
                        refused(handle, failure);
                    }
                });
    }

    private static int versionAfter(List<OpResult> results) {
        return ((OpResult.SetDataResult) results.getLast()).getStat().getVersion();
    }

    private void won(Term term) {
        epochSeen(term.epoch());
        running = false;
        outcome.won(term);
    }

    /**
     * Reads whether the multi took effect. Another server may have applied the multi, so the current server is synced
     * first.
     */
    private void readBack(ZkHandle handle, int claimedEpoch) {
        Calls.then(
                handle.sync(ControllerZnode.PATH)
                        .thenCompose(
                                synced -> handle.readAll(List.of(ControllerZnode.PATH, ControllerEpochZnode.PATH))),
                read -> {
                    Optional<Term> term = claimed(handle, read.get(0), read.get(1), claimedEpoch);
                    term.ifPresentOrElse(this::won, () -> attempt(handle));
                },
                failure -> resumeLater(handle, failure, () -> readBack(handle, claimedEpoch)));
    }

    private Optional<Term> claimed(
            ZkHandle handle, Optional<Znode> controller, Optional<Znode> epochZnode, int claimedEpoch) {
        if (controller.isEmpty() || epochZnode.isEmpty() || controller.get().owner() != handle.sessionId()) {
            return Optional.empty();
        }
        try {
            int epoch = ControllerEpochZnode.decode(epochZnode.get().data());
            return epoch == claimedEpoch
                    ? Optional.of(new Term(brokerId, epoch, epochZnode.get().version()))
                    : Optional.empty();
        } catch (BadZnodeException e) {
            badZnodes.report(e);
            return Optional.empty();
        }
    }

    /**
     * After a conflict with another candidate, tries again. Any other error ends the election; the controller's loop
     * retries it later.
     */
    private void refused(ZkHandle handle, ZkFailure failure) {
        if (failure.outcomeUnknown()) {
            resumeLater(handle, failure, () -> attempt(handle));
        } else if (failure.is(Code.NODEEXISTS) || failure.is(Code.BADVERSION) || failure.is(Code.NONODE)) {
            conflicted(handle);
        } else {
            running = false;
            outcome.failed("ZooKeeper rejected the election: " + failure.getMessage());
        }
    }

    private void conflicted(ZkHandle handle) {
        if (++conflicts < MAX_CONFLICTS) {
            attempt(handle);
        } else {
            running = false;
            outcome.failed(ControllerZnode.PATH + " changed its owner " + conflicts + " times during one election");
        }
    }

    /** Resumes once the connection is back. If the session ends instead, the election is cancelled. */
    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private void resumeLater(ZkHandle handle, ZkFailure failure, Runnable resume) {
        boolean current = session.handle().filter(now -> now == handle).isPresent();
        if (!running || !current) {
            return;
        }
        if (!failure.outcomeUnknown()) {
            running = false;
            outcome.failed("the election failed: " + failure.getMessage());
        } else if (session.isConnected()) {
            Retry.schedule(session, resume);
        } else {
            onReconnect = resume;
        }
    }
}
