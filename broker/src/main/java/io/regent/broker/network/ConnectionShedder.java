package io.regent.broker.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.common.AttemptLimit;
import io.regent.common.HealthFinding;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the connections of all listeners within the {@link DescriptorBudget}. Thread-safe.
 *
 * <p>A listener cannot simply stop accepting at the limit, because brokers may share it, and even their address, with
 * the client that leaks. Only a first request tells them apart. So each further connection takes the place of the
 * idlest among the newest ones. Older connections and those of other nodes stay. The port stays open too, so no failure
 * detector sees the refusal that would prove a death.
 *
 * <p>A connection whose request is under way is spared, or its client would repeat a request that has taken effect. No
 * time limits that, since a JoinGroup may wait for minutes. Instead, at most half of the newest connections are spared,
 * so that leaked ones with endless requests can neither take the logs' descriptors nor keep nodes and commands out.
 *
 * <p>A connection is not spared while its client is slow to send or read. If too many have a request under way, those
 * that the client has closed lose the protection first, then those that fetch, and then the older ones.
 */
final class ConnectionShedder {
    private static final HealthFinding.Kind NEAR_LIMIT = new HealthFinding.Kind(
            "connections-high",
            "{} has {} of the {} connections that {}"
                    + ", beyond which clients lose connections or are refused; stop the client that leaks connections, or raise {}");

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionShedder.class);

    /** How many of the newest connections may be closed for a further one. As many again may be spared. */
    private static final int NEWEST = 64;

    /** A connection keeps its descriptor until its own thread has closed it, so accepting must not run far ahead. */
    private static final int MAX_CLOSING = 16;

    /** The fraction of all descriptors that one listener may spend on connections that it has refused. */
    private static final int HELD_SHARE = 20;

    private static final int WARN_FROM_PERCENT = 80;

    /**
     * An open connection. After {@code close} has taken effect, {@link #remove} must be called.
     *
     * @param thread the only thread on which the activity changes
     */
    record Peer(
            InetAddress address,
            long openedNs,
            Supplier<PeerKind> kind,
            Supplier<PeerActivity> activity,
            LongSupplier lastActiveNs,
            Executor thread,
            Runnable close) {
        long idleNs(long nowNs) {
            return nowNs - lastActiveNs.getAsLong() - kind.get().graceNs;
        }

        boolean mayBeLoggingIn(long nowNs) {
            return kind.get() == PeerKind.UNKNOWN && nowNs - openedNs < PeerKind.UNKNOWN.graceNs;
        }
    }

    private final DescriptorBudget budget;
    private final IntSupplier maxConnections;

    /** Oldest first. */
    @GuardedBy("this")
    private final SequencedSet<Peer> open = new LinkedHashSet<>();

    @GuardedBy("this")
    private final Set<Peer> closing = new HashSet<>();

    @GuardedBy("this")
    private long allowed = Integer.MAX_VALUE;

    private final AttemptLimit logLines = AttemptLimit.oncePer(Duration.ofMinutes(1));

    /**
     * @param maxConnections the value of max.connections, which replaces the budget if it is below the limit on open
     *     files
     */
    ConnectionShedder(DescriptorBudget budget, IntSupplier maxConnections) {
        this.budget = budget;
        this.maxConnections = maxConnections;
    }

    synchronized void add(Peer peer) {
        open.add(peer);
    }

    synchronized void remove(Peer peer) {
        open.remove(peer);
        closing.remove(peer);
    }

    /** How many refused connections a listener may keep open for a while. */
    int maxHeld() {
        return budget.limit() / HELD_SHARE;
    }

    /** Makes room for one more connection. Returns false if that connection has to wait for a moment. */
    synchronized boolean makeRoom(long nowNs) {
        return closing.size() < MAX_CLOSING && shed(1, nowNs);
    }

    /** Closes connections if the logs have grown into their budget. It is called regularly. */
    synchronized void trim(long nowNs) {
        var _ = shed(0, nowNs);
    }

    @GuardedBy("this")
    private boolean shed(int wanted, long nowNs) {
        boolean applies =
                open.size() >= DescriptorBudget.MIN_CONNECTIONS && maxConnections.getAsInt() >= budget.limit();
        allowed = applies ? budget.allowed(open.size() + closing.size(), nowNs) : Integer.MAX_VALUE;
        while (open.size() + wanted > allowed) {
            logLimit(nowNs);
            if (!shedOne(nowNs)) {
                return false;
            }
        }
        return true;
    }

    @GuardedBy("this")
    private boolean shedOne(long nowNs) {
        List<Peer> newest = open.reversed().stream()
                .limit(open.size() / 2)
                .filter(peer -> peer.kind().get() != PeerKind.NODE)
                .limit(2L * NEWEST)
                .toList();
        int maxSpared = newest.size() / 2;
        Set<Peer> spared = Stream.of(PeerActivity.WAITING, PeerActivity.FETCHING, PeerActivity.LEFT)
                .flatMap(activity ->
                        newest.stream().filter(peer -> peer.activity().get() == activity))
                .limit(maxSpared)
                .collect(Collectors.toSet());
        Optional<Peer> idlest = newest.stream()
                .filter(peer -> !spared.contains(peer))
                .limit(NEWEST)
                .max(Comparator.comparingLong(peer -> peer.idleNs(nowNs)));
        if (idlest.isEmpty() || idlest.get().mayBeLoggingIn(nowNs)) {
            return false;
        }
        close(idlest.get(), spared.size() < maxSpared);
        return true;
    }

    /** The connection's own thread has the last word, because a request may arrive until that thread closes it. */
    @GuardedBy("this")
    private void close(Peer peer, boolean maySpare) {
        open.remove(peer);
        closing.add(peer);
        try {
            peer.thread().execute(() -> {
                if (maySpare && peer.activity().get() != PeerActivity.IDLE) {
                    keep(peer);
                } else {
                    peer.close().run();
                }
            });
        } catch (RejectedExecutionException listenerClosed) {
            // A thread that ends closes all its connections.
            closing.remove(peer);
        }
    }

    /** The next new connection, or the next {@link #trim}, closes another connection instead. */
    private synchronized void keep(Peer peer) {
        if (closing.remove(peer)) {
            open.add(peer);
        }
    }

    @GuardedBy("this")
    private void logLimit(long nowNs) {
        if (!logLines.tryAcquire(TimeUnit.NANOSECONDS.toMillis(nowNs))) {
            return;
        }
        Map.Entry<InetAddress, Long> most =
                open.stream().collect(Collectors.groupingBy(Peer::address, Collectors.counting())).entrySet().stream()
                        .max(Map.Entry.comparingByValue())
                        .orElseThrow();
        LOG.warn(
                "Closing new connections of clients, because the limit of {} file descriptors leaves room for only {}."
                        + " The address {} holds the most connections: {}. Stop the client that leaks them, or raise the limit on open files",
                budget.limit(),
                allowed,
                most.getKey().getHostAddress(),
                most.getValue());
    }

    /** Warns from shortly before the limit on. It names no address, since every client can read it. */
    synchronized List<HealthFinding> warnings(String node) {
        long limit = Math.min(allowed, maxConnections.getAsInt());
        if (open.size() * 100L < limit * WARN_FROM_PERCENT) {
            return List.of();
        }
        boolean byDescriptors = limit == allowed;
        return List.of(NEAR_LIMIT.of(
                node,
                open.size(),
                limit,
                byDescriptors ? "its file descriptors allow" : "max.connections allows",
                byDescriptors ? "the limit on open files" : "max.connections"));
    }
}
