package io.regent.controller.zk.registry;

import io.regent.controller.core.leadership.ElectionRules;
import io.regent.controller.zk.registry.RegistrationZnodes.Found;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.PartitionId;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ProcessLocksField;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.zk.client.SessionThread;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.Znode;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this process may register under an id that another process has held. Session's thread only.
 *
 * <p>While the other process has a session:
 *
 * <ul>
 *   <li>If the other process stored a lock that this process holds, it is dead. Its registration is replaced if the
 *       {@link NextController} notices the restart, and no partition {@linkplain ElectionRules#delaysRegistration
 *       delays the registration}. Otherwise this process waits for the end of that session, however long it takes.
 *   <li>If something else listens at its address, the other process is running or paused, and the id is taken.
 *   <li>Otherwise the other process may be dead or alive, as after a reboot. This process waits as long as the session
 *       of a dead process can last. If the session still exists then, the id is taken.
 * </ul>
 *
 * <p>If a controller has removed the registration of a process that is not shown to be alive, only its partitions can
 * delay this process.
 *
 * <p>A broker that has waited for a session would register within milliseconds of its end. If the controller died with
 * the broker, the next controller would then never see the broker absent. So the broker also waits until it has lost
 * its {@link StoredRoles}, for at most the time in which the session of a dead controller ends. A crashed broker waits
 * like this even if it finds no session. Neither waits if no other broker has a session.
 *
 * <p>A crashed broker that shares an ISR waits because registering takes it out of that ISR, which could leave only a
 * member that died earlier, whereas sessions end roughly in the order of the deaths. Equal ids and addresses prove
 * nothing, since a copied configuration has them too. A running broker that finds its id taken logs an error, and keeps
 * trying.
 */
final class BrokerIdTakeover {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerIdTakeover.class);

    sealed interface Verdict {
        /** This process may register, and remove what it has found. */
        record Free() implements Verdict {}

        /** This process has to ask again later. */
        record Wait() implements Verdict {}

        /** Another live node has the id. */
        record Taken(String reason) implements Verdict {}
    }

    private enum Awaited {
        NOTHING,
        SESSION_OF_DEAD_PROCESS,
        SESSION_OF_UNKNOWN_PROCESS,
        CONTROLLER
    }

    private static final Verdict FREE = new Verdict.Free();
    private static final Verdict WAIT = new Verdict.Wait();

    private final String parent;
    private final ProcessEvidence evidence;
    private final SessionThread thread;
    private final long sessionExpiryMs;

    private Awaited awaited = Awaited.NOTHING;
    private long awaitedSinceMs;

    /** The partitions in which the broker had a role when they were last read; empty before the first read. */
    private Optional<List<PartitionId>> roles = Optional.empty();

    /** @param sessionExpiryMs the time in which the session of a dead process ends */
    BrokerIdTakeover(String parent, ProcessEvidence evidence, SessionThread thread, long sessionExpiryMs) {
        this.parent = parent;
        this.evidence = evidence;
        this.thread = thread;
        this.sessionExpiryMs = sessionExpiryMs;
    }

    /**
     * @param ownEpoch the last epoch of this process; -1 if it has never been registered
     * @param others the znodes that other processes hold under the id
     */
    CompletableFuture<Verdict> decide(ZkHandle handle, BrokerRegistration self, long ownEpoch, Found others) {
        boolean isStarting = ownEpoch < 0;
        Optional<Znode> latest = others.latest();
        if (latest.isEmpty()) {
            return isStarting && isBroker() && (awaited != Awaited.NOTHING || self.hasCrashTag())
                    ? afterSession(handle, self)
                    : CompletableFuture.completedFuture(FREE);
        }
        Znode other = latest.get();
        if ((isStarting || other.czxid() < ownEpoch) && isDead(others.withLocks(other))) {
            return isBroker() && (isStarting || others.registration().isPresent())
                    ? duringSession(handle, self, others)
                    : CompletableFuture.completedFuture(replace(other));
        }
        if (!isStarting) {
            return CompletableFuture.completedFuture(awaitUnknown(self.id(), other));
        }
        // A registration that is removed while this process waits may be that of a live broker, which creates it again.
        boolean wasRemoved = others.registration().isEmpty() && awaited != Awaited.SESSION_OF_UNKNOWN_PROCESS;
        return evidence.anotherProcessListensAt(endpoints(self, others))
                .thenComposeAsync(
                        isAlive -> {
                            if (isAlive) {
                                return CompletableFuture.completedFuture(
                                        taken(self.id(), other, "another process accepts connections at its address"));
                            }
                            if (!wasRemoved) {
                                return CompletableFuture.completedFuture(awaitUnknown(self.id(), other));
                            }
                            return isBroker()
                                    ? duringSession(handle, self, others)
                                    : CompletableFuture.completedFuture(FREE);
                        },
                        thread);
    }

    /** This process holds the registration. */
    void registered() {
        awaited = Awaited.NOTHING;
        roles = Optional.empty();
    }

    /**
     * Restarts the wait. A new connection may mean that ZooKeeper has elected a leader, which restarts the timeouts of
     * all sessions.
     */
    void reconnected() {
        awaitedSinceMs = thread.nowMs();
    }

    private boolean isBroker() {
        return parent.equals(BrokerZnode.PARENT);
    }

    /**
     * Whether the znode's creator is dead, because this process holds one of its locks. A registration as preferred
     * needs no such evidence, since a node makes it only after it has obtained the id.
     */
    private boolean isDead(Znode withLocks) {
        try {
            return parent.equals(RegentNodeZnodes.PREFERRED)
                    || !Collections.disjoint(
                            evidence.locks(), ProcessLocksField.decode(withLocks.path(), withLocks.data()));
        } catch (BadZnodeException e) {
            return false;
        }
    }

    /**
     * The endpoints of the other process. If ZooKeeper does not have them, they are assumed to be those of this
     * process.
     */
    private static List<Endpoint> endpoints(BrokerRegistration self, Found others) {
        try {
            return others.registration().isEmpty()
                    ? self.endpoints()
                    : BrokerZnode.decode(self.id(), others.registration().get().data(), -1)
                            .endpoints();
        } catch (BadZnodeException e) {
            return self.endpoints();
        }
    }

    private static Verdict replace(Znode left) {
        LOG.info("Replacing {}, which an earlier process of this node has left", left.path());
        return FREE;
    }

    /** Decides for a broker whose earlier process is dead, but still has its session. */
    private CompletableFuture<Verdict> duringSession(ZkHandle handle, BrokerRegistration self, Found others) {
        Znode left = others.latest().orElseThrow();
        return NextController.read(handle, self.id()).thenCompose(next -> {
            if (!next.noticesRestart() && others.registration().isPresent()) {
                return CompletableFuture.completedFuture(
                        awaitSession(
                                left,
                                "The next controller may be Apache Kafka's or follow one, and would otherwise not notice the restart."));
            }
            return readRoles(handle, self, next)
                    .thenApply(remaining -> remaining.isEmpty()
                            ? replace(left)
                            : awaitSession(
                                    left,
                                    "It registers sooner if a controller takes away its roles in " + remaining.size()
                                            + " partitions, such as " + remaining.getFirst() + "."));
        });
    }

    private Verdict awaitSession(Znode left, String explanation) {
        if (begin(Awaited.SESSION_OF_DEAD_PROCESS)) {
            LOG.warn(
                    "An earlier process of this broker has left {}. The broker waits until the ZooKeeper session of that"
                            + " process has ended, usually for at most {} ms. {}",
                    left.path(),
                    sessionExpiryMs,
                    explanation);
        }
        return WAIT;
    }

    private Verdict awaitUnknown(int id, Znode other) {
        if (begin(Awaited.SESSION_OF_UNKNOWN_PROCESS)) {
            LOG.warn(
                    "{} belongs to another process, which may be alive. This node waits up to {} ms for the ZooKeeper"
                            + " session of that process to end.",
                    other.path(),
                    sessionExpiryMs);
        }
        if (!isOverdue()) {
            return WAIT;
        }
        awaitedSinceMs = thread.nowMs();
        return taken(id, other, "its ZooKeeper session has not ended within " + sessionExpiryMs + " ms");
    }

    private static Verdict taken(int id, Znode other, String sign) {
        return new Verdict.Taken("broker id " + id + " is taken by another live broker" + whereIs(id, other) + ": "
                + sign + ". Give each node its own broker.id and advertised.listeners.");
    }

    /** Names the addresses in a registration, or else the znode: a tag has no addresses. */
    private static String whereIs(int id, Znode other) {
        try {
            return BrokerZnode.decode(id, other.data(), -1).endpoints().stream()
                    .map(Endpoint::connectionString)
                    .collect(Collectors.joining(", ", " at ", ""));
        } catch (BadZnodeException e) {
            return ", which holds " + other.path();
        }
    }

    private CompletableFuture<Verdict> afterSession(ZkHandle handle, BrokerRegistration self) {
        return NextController.read(handle, self.id())
                .thenCompose(next -> next.hasOtherBrokers()
                        ? readRoles(handle, self, next).thenApply(this::awaitController)
                        : CompletableFuture.completedFuture(FREE));
    }

    /** The partitions in which the broker has to lose its role before it registers. */
    private CompletableFuture<List<PartitionId>> readRoles(
            ZkHandle handle, BrokerRegistration self, NextController next) {
        boolean mayKeepLeading = !next.noticesRestart() && next.hasOtherBrokers();
        if (!self.hasCrashTag() && !mayKeepLeading) {
            return CompletableFuture.completedFuture(List.of());
        }
        StoredRoles stored = new StoredRoles(
                handle,
                self.id(),
                state -> ElectionRules.delaysRegistration(state, self.id())
                        || (mayKeepLeading && state.leader() == self.id()));
        return roles.map(stored::among).orElseGet(stored::all).thenApply(remaining -> {
            roles = Optional.of(remaining);
            return remaining;
        });
    }

    private Verdict awaitController(List<PartitionId> remaining) {
        if (remaining.isEmpty()) {
            return FREE;
        }
        if (begin(Awaited.CONTROLLER)) {
            LOG.info(
                    "The registration of the earlier process is gone. This broker waits up to {} ms until a"
                            + " controller has noticed that, and has taken away its roles in {} partitions.",
                    sessionExpiryMs,
                    remaining.size());
        }
        if (!isOverdue()) {
            return WAIT;
        }
        LOG.warn(
                "No controller has taken away this broker's roles in {} partitions, such as {}. The broker registers anyway.",
                remaining.size(),
                remaining.getFirst());
        return FREE;
    }

    /** Begins to wait for {@code next}. Returns false if that wait has already begun. */
    private boolean begin(Awaited next) {
        if (awaited == next) {
            return false;
        }
        awaited = next;
        awaitedSinceMs = thread.nowMs();
        return true;
    }

    private boolean isOverdue() {
        return thread.nowMs() - awaitedSinceMs >= sessionExpiryMs;
    }
}
