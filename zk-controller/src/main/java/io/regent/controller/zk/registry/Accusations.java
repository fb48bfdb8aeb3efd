package io.regent.controller.zk.registry;

import io.regent.controller.port.Inquiry;
import io.regent.controller.port.PeerWatch;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.metadata.znode.SilenceZnodes;
import io.regent.zk.client.Calls;
import io.regent.zk.client.Retry;
import io.regent.zk.client.WatchedZnode;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException.Code;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks through ZooKeeper whether nodes are alive, and answers that question for this node. Session's thread only.
 *
 * <p>An accuser raises the version of a node's {@link SilenceZnodes#alivePath} to an odd number, and that node objects
 * by raising it again. Both need the same right, and nothing has to be removed afterwards. The {@link Inquiry} decides
 * what follows from the reads.
 */
public final class Accusations {
    private static final Logger LOG = LoggerFactory.getLogger(Accusations.class);

    private final ZkSession session;
    private final WatchedZnode<Optional<Znode>> own;
    private Rounds latest;
    private long reconnectedMs = Long.MIN_VALUE;

    public Accusations(ZkSession session, int nodeId) {
        String path = SilenceZnodes.alivePath(nodeId);
        this.session = session;
        this.own = new WatchedZnode<>(
                path,
                AddWatchMode.PERSISTENT,
                session,
                Optional.empty(),
                handle -> handle.read(path),
                found -> found.filter(Accusations::isAccused).ifPresent(this::object));
    }

    public void watch(ZkHandle handle) {
        own.watch(handle);
    }

    public void reconnected(ZkHandle handle) {
        reconnectedMs = session.thread().nowMs();
        watch(handle);
    }

    public void stop() {
        latest = null;
        own.stop();
    }

    private static boolean isAccused(Znode alive) {
        return alive.version() % 2 != 0;
    }

    /** A process does not object for its predecessor, whose znode lasts as long as that one's session. */
    private void object(Znode alive) {
        session.handle()
                .filter(handle -> handle.sessionId() == alive.owner())
                .ifPresent(handle -> Calls.then(
                        handle.set(alive.path(), alive.data(), alive.version()),
                        version -> LOG.warn(
                                "Another node cannot reach this node and reports it as dead. This node has objected."),
                        failure -> Retry.schedule(session, own::readAgain)));
    }

    /** Replaces the previous accusation. The task runs if each of the nodes is able to object, and none does. */
    public void accuse(Inquiry inquiry, Runnable ifUnopposed) {
        latest = new Rounds(inquiry, ifUnopposed);
        latest.read();
    }

    /** Reads a node's promise. If another session has the registration, its release may be one that does not object. */
    private static CompletableFuture<Optional<Znode>> readPromise(ZkHandle handle, int id) {
        String path = SilenceZnodes.alivePath(id);
        List<String> paths = List.of(path, BrokerZnode.path(id), RegentNodeZnodes.CONTROLLERS + "/" + id);
        return handle.sync(path).thenCombine(handle.readAll(paths), (synced, read) -> {
            Stream<Long> sessions = read.stream().flatMap(Optional::stream).map(Znode::owner);
            return sessions.distinct().count() > 1 ? Optional.empty() : read.getFirst();
        });
    }

    private static Inquiry.Promise decode(Znode alive) {
        return new Inquiry.Promise(alive.czxid(), alive.version() / 2, isAccused(alive));
    }

    /** The reads and writes of one accusation. */
    private final class Rounds {
        private final List<Integer> nodeIds;
        private final Runnable ifUnopposed;
        private Inquiry inquiry;

        Rounds(Inquiry inquiry, Runnable ifUnopposed) {
            this.nodeIds =
                    inquiry.reports().stream().map(PeerWatch.Dead::brokerId).toList();
            this.ifUnopposed = ifUnopposed;
            this.inquiry = inquiry;
        }

        void read() {
            session.handle()
                    .filter(any -> this == latest)
                    .ifPresent(handle -> Calls.then(
                            Calls.pipeline(nodeIds, session.settings().maxInFlight(), id -> ask(handle, id)),
                            all -> proceed(inquiry.roundEnded(session.thread().nowMs(), reconnectedMs)),
                            this::failed));
        }

        /** Reads a node's promise, and accuses the node if necessary. The result says whether it has done so. */
        private CompletableFuture<Boolean> ask(ZkHandle handle, int id) {
            return readPromise(handle, id).thenCompose(found -> {
                inquiry = inquiry.found(id, found.map(Accusations::decode));
                if (!inquiry.mustAccuse(id)) {
                    return CompletableFuture.completedFuture(false);
                }
                Znode alive = found.orElseThrow();
                return handle.set(alive.path(), alive.data(), alive.version()).thenApply(version -> true);
            });
        }

        private void proceed(Inquiry.Next next) {
            if (next instanceof Inquiry.ReadAgain again) {
                inquiry = again.inquiry();
                session.thread().schedule(again.delayMs(), this::read);
            } else if (next == Inquiry.Outcome.UNOPPOSED) {
                ifUnopposed.run();
            } else {
                LOG.info("Of the unreachable nodes {}, one is alive or cannot be asked through ZooKeeper", nodeIds);
            }
        }

        private void failed(ZkFailure failure) {
            if (failure.outcomeUnknown() || failure.is(Code.BADVERSION)) {
                proceed(inquiry.roundInterrupted());
            } else {
                LOG.warn("Cannot ask through ZooKeeper whether nodes {} are alive: {}", nodeIds, failure.getMessage());
            }
        }
    }
}
