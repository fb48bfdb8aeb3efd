package io.regent.controller.zk.registry;

import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.metadata.znode.SilenceZnodes;
import io.regent.zk.client.Calls;
import io.regent.zk.client.Retry;
import io.regent.zk.client.WatchedZnode;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
 * by raising it again. Both need the same right, and nothing has to be removed afterwards. The accuser counts its own
 * reads instead of time, so that a slow ZooKeeper prolongs the wait more than it delays an objection.
 */
public final class Accusations {
    private static final Logger LOG = LoggerFactory.getLogger(Accusations.class);

    /** The least time that a node has to object. With the failover, it must fit into two seconds. */
    public static final long OBJECTION_MS = 800;

    private static final int READS = 8;

    /** After this node has reconnected, no read counts for this long, since the accused may be reconnecting too. */
    private static final long RECONNECT_MS = 2_000;

    /** @param firstRead the znode of each accused node, as this accusation has found it */
    private record Accusation(List<Integer> nodeIds, Runnable ifUnopposed, Map<Integer, Znode> firstRead) {}

    private enum Response {
        NOT_ASKED_YET,
        NONE,
        MAY_BE_ALIVE
    }

    private final ZkSession session;
    private final WatchedZnode<Optional<Znode>> own;
    private Accusation latest;
    private long countsFromMs = Long.MIN_VALUE;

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
        countsFromMs = session.thread().nowMs() + RECONNECT_MS;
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
    public void accuse(List<Integer> nodeIds, Runnable ifUnopposed) {
        latest = new Accusation(nodeIds, ifUnopposed, new HashMap<>());
        poll(latest, READS);
    }

    private void poll(Accusation accusation, int readsLeft) {
        session.handle()
                .filter(any -> accusation.equals(latest))
                .ifPresent(handle -> Calls.then(
                        Calls.pipeline(
                                accusation.nodeIds(),
                                session.settings().maxInFlight(),
                                id -> ask(handle, accusation, id)),
                        responses -> {
                            if (responses.contains(Response.MAY_BE_ALIVE)) {
                                LOG.info(
                                        "Of the unreachable nodes {}, one is alive or cannot be asked through ZooKeeper",
                                        accusation.nodeIds());
                            } else if (responses.contains(Response.NOT_ASKED_YET)
                                    || session.thread().nowMs() < countsFromMs) {
                                pollLater(accusation, READS);
                            } else if (readsLeft > 0) {
                                pollLater(accusation, readsLeft);
                            } else {
                                accusation.ifUnopposed().run();
                            }
                        },
                        failure -> {
                            if (failure.outcomeUnknown() || failure.is(Code.BADVERSION)) {
                                pollLater(accusation, READS);
                            } else {
                                LOG.warn(
                                        "Cannot ask through ZooKeeper whether nodes {} are alive: {}",
                                        accusation.nodeIds(),
                                        failure.getMessage());
                            }
                        }));
    }

    private void pollLater(Accusation accusation, int readsLeft) {
        session.thread().schedule(OBJECTION_MS / READS, () -> poll(accusation, readsLeft - 1));
    }

    private static CompletableFuture<Response> ask(ZkHandle handle, Accusation accusation, int id) {
        String path = SilenceZnodes.alivePath(id);
        List<String> paths = List.of(path, BrokerZnode.path(id), RegentNodeZnodes.CONTROLLERS + "/" + id);
        return handle.sync(path)
                .thenCombine(handle.readAll(paths), (synced, read) -> read)
                .thenCompose(read -> {
                    // If another session has the registration, its process may be of a release that does not object.
                    Stream<Long> sessions =
                            read.stream().flatMap(Optional::stream).map(Znode::owner);
                    if (read.getFirst().isEmpty() || sessions.distinct().count() > 1) {
                        return CompletableFuture.completedFuture(Response.MAY_BE_ALIVE);
                    }
                    Znode alive = read.getFirst().get();
                    Znode first = accusation.firstRead().computeIfAbsent(id, any -> alive);
                    boolean hasObjected = alive.czxid() != first.czxid() || alive.version() / 2 != first.version() / 2;
                    return hasObjected || isAccused(alive)
                            ? CompletableFuture.completedFuture(hasObjected ? Response.MAY_BE_ALIVE : Response.NONE)
                            : handle.set(path, alive.data(), alive.version())
                                    .thenApply(version -> Response.NOT_ASKED_YET);
                });
    }
}
