package io.regent.controller.zk.registry;

import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ProcessLocksField;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import io.regent.zk.client.ZnodeAcls;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node registered under {@code /brokers/ids} or a similar parent: registers it in each new session, and
 * again when the registration is removed. Brokers also get a tag, see {@link RegistrationTags}. Each registration has a
 * new broker epoch, the czxid of the znode (KIP-380).
 *
 * <p>{@link Succession} decides what follows if another process has held the id. Thread-safe; the work is done on the
 * session's thread.
 */
public final class BrokerRegistrar implements ZkSession.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerRegistrar.class);

    /** The delay before another attempt after a failure. */
    private static final long RETRY_MS = 1_000;

    /**
     * How often in a row an attempt that lost a race with another client is repeated without waiting for
     * {@link #RETRY_MS}.
     */
    private static final int MAX_IMMEDIATE_RETRIES = 3;

    /** Is notified of changes of the registration, on the session's thread. */
    public interface Listener {
        /** This node holds a registration with a new epoch. */
        void registered(long epoch);

        /**
         * The registration that this node held is gone; {@link #registered} follows when there is a new one. May be
         * repeated. Not called while ZooKeeper cannot be reached, nor after {@link #unregister}.
         */
        default void lost() {}
    }

    private final ZkSession session;
    private final String parent;
    private final Listener listener;
    private final ProcessEvidence evidence;
    private final Succession succession;
    private final CompletableFuture<Long> firstEpoch = new CompletableFuture<>();

    /**
     * The watcher of the registration. One instance is reused, since ZooKeeper's client keeps each watcher that it gets
     * until the session ends.
     */
    private final Watcher watcher = this::changed;

    private volatile long epoch = -1;

    private BrokerRegistration wanted;
    private boolean stopped;
    private boolean working;
    private boolean checkAgain;
    /** Whether to tag the registration. False if the parent of the tags may not be created. */
    private boolean tags;
    /** The session that holds the registration; null if there is none. */
    private ZkHandle heldBy;
    /** The sessions in which this process may have created a registration that still exists. */
    private final Set<Long> ownSessions = new HashSet<>();
    /** Whether a check is scheduled. */
    private boolean retryPending;

    /** Whether the znode may still have the endpoints from before {@link #advertise}. */
    private boolean outdated;

    private int immediateRetries;

    /** A registrar that knows nothing about other processes, and so waits for their sessions to end. */
    public BrokerRegistrar(ZkSession session, String parent, Listener listener) {
        this(session, parent, listener, ProcessEvidence.NONE);
    }

    /** @param parent {@link BrokerZnode#PARENT}, or one of {@link RegentNodeZnodes} */
    public BrokerRegistrar(ZkSession session, String parent, Listener listener, ProcessEvidence evidence) {
        this(session, parent, listener, evidence, session.settings().sessionExpiryMs());
    }

    BrokerRegistrar(
            ZkSession session, String parent, Listener listener, ProcessEvidence evidence, long sessionExpiryMs) {
        this.session = session;
        this.parent = parent;
        this.tags = parent.equals(BrokerZnode.PARENT);
        this.listener = listener;
        this.evidence = evidence;
        this.succession = new Succession(parent, evidence, session.thread(), sessionExpiryMs);
    }

    /**
     * Registers the broker, and keeps it registered.
     *
     * @param broker the registration. Its tag is used the first time, and a missing tag means an unclean start. The tag
     *     of each later registration names the previous epoch
     * @return the first broker epoch; fails with {@link IllegalStateException} if another live broker has the id
     */
    public CompletableFuture<Long> register(BrokerRegistration broker) {
        session.thread().execute(() -> {
            wanted = broker;
            session.addListener(this);
            session.handle().ifPresent(this::began);
        });
        return firstEpoch;
    }

    /**
     * Changes the endpoints in the registration, which keeps its epoch. While ZooKeeper cannot be reached, the change
     * waits. Does nothing before {@link #register}. Any thread.
     */
    public void advertise(List<Endpoint> endpoints) {
        session.thread().execute(() -> {
            if (wanted != null && !wanted.endpoints().equals(endpoints)) {
                wanted = wanted.withEndpoints(endpoints);
                outdated = true;
                check();
            }
        });
    }

    /** The latest broker epoch; -1 before the first registration. Any thread. */
    public long epoch() {
        return epoch;
    }

    /** Whether this session holds the registration. Session's thread only. */
    public boolean isRegistered() {
        return heldBy != null && session.handle().filter(now -> now == heldBy).isPresent();
    }

    /**
     * Removes the registration and does not register again. The future completes when the removal has succeeded or
     * failed.
     */
    public CompletableFuture<Void> unregister() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        session.thread().execute(() -> {
            stopped = true;
            heldBy = null;
            session.handle()
                    .filter(handle -> wanted != null)
                    .ifPresentOrElse(handle -> remove(handle, done, MAX_IMMEDIATE_RETRIES), () -> done.complete(null));
        });
        return done;
    }

    /**
     * Removes the registration and the tag if this session owns them. ZooKeeper serves the removal after any
     * registration that is still in flight.
     */
    private void remove(ZkHandle handle, CompletableFuture<Void> done, int retries) {
        Calls.then(
                read(handle)
                        .thenApply(found -> found.ownedBy(handle).removal())
                        .thenCompose(ops ->
                                ops.isEmpty() ? CompletableFuture.completedFuture(List.of()) : handle.multi(ops)),
                gone -> done.complete(null),
                failure -> {
                    if (isRace(failure) && retries > 0) {
                        remove(handle, done, retries - 1);
                        return;
                    }
                    LOG.info(
                            "Cannot remove this node's registration; it will expire with the session: {}",
                            failure.getMessage());
                    done.complete(null);
                });
    }

    @Override
    public void began(ZkHandle handle) {
        heldBy = null;
        working = false;
        succession.reconnected();
        watch(handle);
        check();
    }

    @Override
    public void reconnected(ZkHandle handle) {
        succession.reconnected();
        watch(handle);
        check();
    }

    @Override
    public void expired() {
        heldBy = null;
        working = false;
    }

    private String path() {
        return parent + "/" + wanted.id();
    }

    private void changed(WatchedEvent event) {
        if (event.getType() != EventType.None) {
            session.thread().execute(this::check);
        }
    }

    private void watch(ZkHandle handle) {
        Calls.then(
                handle.watch(path(), AddWatchMode.PERSISTENT, watcher),
                watched -> {},
                failure -> LOG.debug("Cannot watch {} yet: {}", path(), failure.getMessage()));
    }

    /** Reads what is registered under the id and registers this node if needed. One check runs at a time. */
    private void check() {
        if (stopped || session.handle().isEmpty()) {
            return;
        }
        if (working) {
            checkAgain = true;
            return;
        }
        working = true;
        checkAgain = false;
        ZkHandle handle = session.handle().get();
        // After a reconnect, this server may not have caught up with the previous server yet.
        Calls.then(
                handle.sync(path()).thenCompose(synced -> read(handle)),
                found -> settle(handle, found),
                failure -> failed(handle, failure));
    }

    private CompletableFuture<Found> read(ZkHandle handle) {
        return handle.read(path()).thenCombine(readTags(handle), Found::new);
    }

    private CompletableFuture<List<Znode>> readTags(ZkHandle handle) {
        return tags ? RegistrationTags.tagsOf(handle, wanted.id()) : CompletableFuture.completedFuture(List.of());
    }

    /** The registration under the id, and the tags of that registration and of earlier registrations. */
    private record Found(Optional<Znode> registration, List<Znode> tags) {

        Found ownedBy(ZkHandle handle) {
            Predicate<Znode> owned = znode -> znode.owner() == handle.sessionId();
            return new Found(
                    registration.filter(owned), tags.stream().filter(owned).toList());
        }

        Succession.Others notOf(Set<Long> sessions) {
            Predicate<Znode> foreign = znode -> !sessions.contains(znode.owner());
            return new Succession.Others(
                    registration.filter(foreign), tags.stream().filter(foreign).toList());
        }

        /** Operations that remove the registration and the tags. */
        List<Op> removal() {
            return Stream.concat(registration.stream(), tags.stream())
                    .map(znode -> Op.delete(znode.path(), znode.version()))
                    .toList();
        }
    }

    private void settle(ZkHandle handle, Found found) {
        if (stopped) {
            working = false;
            return;
        }
        Optional<Znode> registration = found.registration();
        Optional<Long> ownEpoch = found.ownedBy(handle).registration().map(Znode::czxid);
        if (ownEpoch.isPresent()) {
            if (outdated) {
                rewrite(handle, registration.orElseThrow());
            } else {
                held(handle, ownEpoch.get());
            }
            return;
        }
        if (epoch >= 0) {
            listener.lost();
        }
        heldBy = null;
        Calls.then(
                succession.decide(handle, wanted, epoch, found.notOf(ownSessions)),
                verdict -> follow(handle, found, verdict),
                failure -> failed(handle, failure));
    }

    private void follow(ZkHandle handle, Found found, Succession.Verdict verdict) {
        if (stopped || isStale(handle)) {
            return;
        }
        if (verdict instanceof Succession.Verdict.Free) {
            create(handle, found.removal());
            return;
        }
        working = false;
        if (verdict instanceof Succession.Verdict.Taken(String reason)) {
            if (firstEpoch.completeExceptionally(new IllegalStateException(reason))) {
                stopped = true;
                return;
            }
            LOG.error("This broker is no longer registered: {}", reason);
        }
        if (checkAgain) {
            check();
        } else {
            retry();
        }
    }

    /**
     * Encodes the registration. A controller-only node includes its process locks. A broker's registration must have
     * Kafka's format, so a broker stores its locks in its tag.
     */
    private byte[] encode(BrokerRegistration node) {
        return parent.equals(RegentNodeZnodes.CONTROLLERS)
                ? ProcessLocksField.encode(node, evidence.locks())
                : BrokerZnode.encode(node);
    }

    private void rewrite(ZkHandle handle, Znode own) {
        BrokerRegistration written = wanted;
        Calls.then(
                handle.multi(List.of(Op.setData(path(), encode(written), own.version()))),
                results -> {
                    outdated = !wanted.equals(written);
                    held(handle, own.czxid());
                },
                failure -> failed(handle, failure));
    }

    /** Creates and sets the znode in one multi, as Kafka does: only the reply to the set contains the czxid. */
    private void create(ZkHandle handle, List<Op> before) {
        ownSessions.add(handle.sessionId());
        byte[] data = encode(wanted);
        List<Op> ops = new ArrayList<>(before);
        ops.add(ZnodeAcls.create(path(), data, CreateMode.EPHEMERAL));
        if (tags) {
            ops.add(RegistrationTags.tag(wanted.id(), tag(), evidence.locks()));
        }
        ops.add(Op.setData(path(), data, -1));
        Calls.then(
                handle.multi(ops),
                results -> {
                    OpResult.SetDataResult set = (OpResult.SetDataResult) results.get(results.size() - 1);
                    held(handle, set.getStat().getCzxid());
                },
                failure -> {
                    if (RegistrationTags.lacksParent(failure)) {
                        createParentOfTags(handle);
                    } else {
                        failed(handle, failure);
                    }
                });
    }

    /** If this process held a later epoch unknowingly, the controller treats it as restarted, which is safe. */
    private RegistrationTag tag() {
        return epoch >= 0
                ? new RegistrationTag(epoch)
                : wanted.tag().orElse(new RegistrationTag(RegistrationTag.UNCLEAN));
    }

    /**
     * Creates the parent of the tags, or else registers without a tag. If a broker without a tag dies, its registration
     * is removed only when its session expires.
     */
    private void createParentOfTags(ZkHandle handle) {
        Calls.then(
                RegistrationTags.createParent(handle),
                made -> {
                    tags = made;
                    working = false;
                    check();
                },
                failure -> failed(handle, failure));
    }

    private void held(ZkHandle handle, long czxid) {
        if (isStale(handle)) {
            return;
        }
        working = false;
        heldBy = handle;
        ownSessions.retainAll(Set.of(handle.sessionId()));
        succession.registered();
        immediateRetries = 0;
        if (czxid != epoch) {
            epoch = czxid;
            LOG.info("Registered in {} with epoch {}", path(), czxid);
            listener.registered(czxid);
            firstEpoch.complete(czxid);
        }
        if (checkAgain) {
            check();
        }
    }

    private void failed(ZkHandle handle, ZkFailure failure) {
        if (isStale(handle)) {
            return;
        }
        working = false;
        if (failure.outcomeUnknown() && !session.isConnected()) {
            // The reconnect causes another check.
            return;
        }
        if (!isRace(failure)) {
            LOG.warn("Cannot register in {}; retrying: {}", path(), failure.getMessage());
            retry();
            return;
        }
        LOG.debug("{} changed during the registration; retrying: {}", path(), failure.getMessage());
        if (immediateRetries < MAX_IMMEDIATE_RETRIES) {
            immediateRetries++;
            check();
        } else {
            retry();
        }
    }

    /** Whether the registration or a tag has changed since it was read. */
    private static boolean isRace(ZkFailure failure) {
        return failure.is(Code.NODEEXISTS) || failure.is(Code.NONODE) || failure.is(Code.BADVERSION);
    }

    private void retry() {
        if (!retryPending) {
            retryPending = true;
            session.thread().schedule(RETRY_MS, () -> {
                retryPending = false;
                check();
            });
        }
    }

    private boolean isStale(ZkHandle handle) {
        return session.handle().filter(now -> now == handle).isEmpty();
    }
}
