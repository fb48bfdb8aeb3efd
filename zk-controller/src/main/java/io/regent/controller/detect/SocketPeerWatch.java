package io.regent.controller.detect;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.regent.common.EssentialThreads;
import io.regent.controller.detect.history.SilenceMeter;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.port.PeerWatch;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link PeerWatch} that keeps two TCP connections open to each peer: when a process dies, its kernel closes both at
 * once and refuses new ones. Heartbeats also detect a peer that hangs or is silent.
 *
 * <p>Any thread may call it. It has one event loop of its own. Without heartbeats, requests are only sent in a roll
 * call, and to a peer that was reported dead.
 *
 * <p>A node to which most others are silent adds no reports, since its own network may have failed. Of two equal
 * halves, only the one with the lowest id reports. The others wait two more timeouts after the network partition, since
 * their connections recover one by one. A peer that has never responded may be starting, and gets five timeouts.
 *
 * <p>With {@code regent.failure.heartbeat.timeout.ms}, this node alone reports a peer that misses a heartbeat, accepts
 * another connection, and misses the heartbeat there too. Among three or more nodes, that finding is confirmed like a
 * death. Among two it counts at once.
 *
 * <p>TCP alone proves a death, so the proof waits for no TLS handshake or login. A rejected certificate or login counts
 * as a response, but leaves no connection that could close. Only silence shows the death of such a peer, and it answers
 * no roll call. The metric UnusableBrokerCount counts such brokers. A login may take 30 s if each of its steps is
 * within the timeout.
 */
public final class SocketPeerWatch implements PeerWatch {

    private static final Logger LOG = LoggerFactory.getLogger(SocketPeerWatch.class);

    /** A node that has kept its session and escaped a verdict for longer than this was only cut off from this one. */
    private static final long MAX_MISSING_MS = 60_000;

    private final int nodeId;
    private final HeartbeatTimeouts timeouts;
    private final Connector connector;
    private final SilenceMeter meter;
    private final Map<Integer, OptionalLong> roundTripsMs = new ConcurrentHashMap<>();
    private final EventLoop loop;
    private final HeartbeatTimer timer;
    private final DistantPeers distant;
    private final Map<Integer, PeerConnections> connections = new HashMap<>();
    private final RecentDisconnects disconnects = new RecentDisconnects();
    private final Map<Integer, ConnectionState> contacts = new ConcurrentHashMap<>();

    /** Since when the process with each broker epoch has not responded. */
    private final Map<Long, Long> missingSinceMs = new ConcurrentHashMap<>();

    /** The number of the latest roll call, or 0. */
    private long rollCall;

    private volatile boolean stalled;

    /** Whether findings are neither logged nor reported. */
    private volatile boolean onlyMeasures;

    private Optional<BrokerRegistration> own = Optional.empty();
    private long measuredMs;
    private long withholdsUntilMs = Long.MIN_VALUE;

    private long overloadUntilMs = Long.MIN_VALUE;
    private Silence reportedSilence = Silence.NONE;

    private Consumer<Report> listener = report -> {};

    /** @param nodeId this node, which is not watched */
    public SocketPeerWatch(int nodeId, Connector connector, HeartbeatTimeouts timeouts) {
        this(nodeId, connector, timeouts, newEventLoop());
    }

    /** @param loop provides the thread and the clock, and is shut down with this watch */
    public SocketPeerWatch(int nodeId, Connector connector, HeartbeatTimeouts timeouts, EventLoop loop) {
        this.loop = loop;
        this.nodeId = nodeId;
        this.connector = connector;
        this.timeouts = timeouts;
        this.distant = new DistantPeers(nodeId);
        this.timer = new HeartbeatTimer(loop, timeouts.shortestMs(), this::tick);
        this.meter = new SilenceMeter(nodeId, timeouts.restMs());
    }

    private static EventLoop newEventLoop() {
        var threads = EssentialThreads.current().watching(new DefaultThreadFactory("peer-watch", true));
        return new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory()).next();
    }

    public SilenceMeter meter() {
        return meter;
    }

    /** Makes this watch act like {@link PeerWatch#NONE}, except that it measures. Called before {@link #start}. */
    public PeerWatch measuringOnly() {
        onlyMeasures = true;
        return this;
    }

    @Override
    public void start(Consumer<Report> newListener) {
        loop.execute(() -> {
            listener = onlyMeasures ? listener : newListener;
            if (!timeouts.areOff()) {
                measuredMs = nowMs(loop);
                timer.start();
            }
        });
    }

    private boolean tick(long nowMs, long roundMs, boolean isLate) {
        boolean resumed = isLate || stalled;
        if (resumed) {
            connections.values().forEach(peer -> peer.heartbeat().ifPresent(each -> each.resumed(nowMs)));
        }
        // Sweeps are not spared in the last timeout of an overload, since the reports that follow it rely on them.
        long sweepPauseMs = noteOverload(nowMs) ? timeouts.shortestMs() : 0;
        boolean isOverload = nowMs < overloadUntilMs;
        distant.roundBegan(roundMs);
        for (PeerConnections peer : connections.values()) {
            peer.delayedSinceMs(nowMs).ifPresent(sinceMs -> distant.responseIsDelayed(sinceMs, nowMs, sweepPauseMs));
        }
        for (PeerConnections peer : connections.values()) {
            int id = peer.peer().id();
            boolean allowsSlowStart = !distant.isEmpty() && !startedLongBeforeThisNode(peer.peer());
            var tick = new PeerHeartbeat.Tick(
                    nowMs, distant.roundOf(id), isOverload, allowsSlowStart, distant.contains(id));
            peer.heartbeat().ifPresent(each -> each.tick(tick));
            noteMissing(peer, nowMs);
            contacts.put(id, peer.state(nowMs));
        }
        reportSilence(nowMs);
        measure(nowMs, resumed);
        return areSettled();
    }

    private boolean areSettled() {
        for (PeerConnections peer : connections.values()) {
            if (!peer.heartbeat().map(PeerHeartbeat::isSettled).orElse(true)) {
                return false;
            }
        }
        return true;
    }

    /**
     * All peers are new to a node that has just started, so only the registrations show their age. The epochs keep a
     * wrong clock from affecting peers that registered later.
     */
    private boolean startedLongBeforeThisNode(BrokerRegistration peer) {
        return own.isPresent()
                && peer.epoch() < own.get().epoch()
                && own.get().timestampMs() - peer.timestampMs() >= PeerHeartbeat.STARTING_MS;
    }

    /** Returns whether there are signs of an overload. It outlasts them by a timeout, as peers recover one by one. */
    private boolean noteOverload(long nowMs) {
        List<BrokerRegistration> slow = new ArrayList<>();
        for (PeerConnections peer : connections.values()) {
            if (peer.isSlow(nowMs)) {
                slow.add(peer.peer());
            }
        }
        boolean hasSigns = Overload.isShownBy(slow, connections.size() + 1);
        if (hasSigns) {
            if (nowMs >= overloadUntilMs && !onlyMeasures) {
                LOG.warn(
                        "{} of {} other nodes are slow at the same time. While that lasts, this node leaves the decision"
                                + " on silent nodes to their ZooKeeper sessions",
                        slow.size(),
                        connections.size());
            }
            overloadUntilMs = nowMs + timeouts.shortestMs();
        }
        return hasSigns;
    }

    private void noteMissing(PeerConnections peer, long nowMs) {
        long epoch = peer.peer().epoch();
        long waitedMs = peer.sample(nowMs).map(SilenceMeter.Sample::waitedMs).orElse(0L);
        if (peer.isDead()) {
            missingSinceMs.putIfAbsent(epoch, nowMs - waitedMs);
        } else if (waitedMs > 0) {
            missingSinceMs.put(epoch, nowMs - waitedMs);
        } else {
            missingSinceMs.remove(epoch);
        }
    }

    @Override
    public long missingMs(long brokerEpoch) {
        long nowMs = nowMs(loop);
        long forMs = nowMs - missingSinceMs.getOrDefault(brokerEpoch, nowMs);
        return forMs > MAX_MISSING_MS ? 0 : forMs;
    }

    @Override
    public long unseenSilenceMs() {
        return meter.hasRing() ? timeouts.silenceMs() : 0;
    }

    private void measure(long nowMs, boolean resumed) {
        Map<Integer, SilenceMeter.Sample> samples = new HashMap<>();
        connections.forEach((id, peer) -> peer.sample(nowMs).ifPresent(sample -> samples.put(id, sample)));
        meter.tick(System.currentTimeMillis(), resumed ? 0 : nowMs - measuredMs, samples);
        measuredMs = nowMs;
        roundTripsMs.keySet().retainAll(connections.keySet());
        connections.forEach((id, peer) -> peer.heartbeat().ifPresent(each -> roundTripsMs.put(id, each.roundTripMs())));
    }

    /** Returns how long a peer's last response to a heartbeat took, if there was one. Any thread may call it. */
    public OptionalLong roundTripMs(int nodeId) {
        return roundTripsMs.getOrDefault(nodeId, OptionalLong.empty());
    }

    @Override
    public void watch(Collection<BrokerRegistration> peers) {
        Map<Integer, BrokerRegistration> wanted = new HashMap<>();
        peers.forEach(peer -> wanted.put(peer.id(), peer));
        executeUnlessClosed(() -> update(wanted));
    }

    @Override
    public void callRoll(long number) {
        if (onlyMeasures) {
            return;
        }
        executeUnlessClosed(() -> {
            rollCall = number;
            timer.wake();
            meter.disturb();
            connections.values().forEach(peer -> peer.heartbeat().ifPresent(each -> each.callRoll(number)));
        });
    }

    @Override
    public boolean decidesAlone() {
        return timeouts.hangMs() > 0;
    }

    /** A node that finds hangs by itself cannot rely on other witnesses. */
    @Override
    public void leaveToOthers(Set<Integer> nodeIds) {
        if (reportsSilence() && timeouts.hangMs() == 0) {
            meter.setHasRing(!nodeIds.isEmpty());
            executeUnlessClosed(() -> distant.set(nodeIds));
        }
    }

    private void executeUnlessClosed(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("Ignoring a call, because the failure detector is closed");
        }
    }

    private void update(Map<Integer, BrokerRegistration> wanted) {
        own = Optional.ofNullable(wanted.remove(nodeId));
        missingSinceMs
                .keySet()
                .retainAll(connections.values().stream()
                        .map(each -> each.peer().epoch())
                        .toList());
        Map<Integer, PeerConnections> outdated = new HashMap<>(connections);
        outdated.values().removeIf(peer -> peer.isFor(wanted.get(peer.peer().id())));
        outdated.values().forEach(PeerConnections::close);
        connections.keySet().removeAll(outdated.keySet());
        contacts.keySet().retainAll(wanted.keySet());
        meter.watching(wanted.keySet());
        for (BrokerRegistration peer : wanted.values()) {
            if (!connections.containsKey(peer.id())) {
                connect(peer, Optional.ofNullable(outdated.get(peer.id())));
            }
        }
    }

    private void connect(BrokerRegistration peer, Optional<PeerConnections> previous) {
        Optional<Endpoint> endpoint = connector.endpoint(peer);
        if (endpoint.isEmpty()) {
            contacts.put(peer.id(), ConnectionState.FAILED);
            // Without an endpoint no response can ever end the suspicion, so end it now and let the ZooKeeper session
            // decide.
            previous.filter(PeerConnections::isDead)
                    .ifPresent(dead -> listener.accept(new Revived(peer.id(), peer.epoch())));
            return;
        }
        PeerConnections added =
                new PeerConnections(loop, peer, endpoint.get(), new ConnectionListener(), timeouts, connector);
        previous.ifPresent(added::continueFrom);
        connections.put(peer.id(), added);
        publishState(peer.id());
        added.heartbeat().ifPresent(each -> each.callRoll(rollCall));
        added.open();
    }

    private void publishState(int brokerId) {
        contacts.put(brokerId, connections.get(brokerId).state(nowMs(loop)));
        timer.wake();
    }

    private final class ConnectionListener implements PeerConnections.Listener {
        @Override
        public void connected(int brokerId) {
            publishState(brokerId);
            disconnects.clear(brokerId);
            if (timeouts.areOff()) {
                // With heartbeats, the peer is missing until a tick finds that it has responded.
                missingSinceMs.remove(connections.get(brokerId).peer().epoch());
            }
        }

        @Override
        public void disconnected(int brokerId) {
            publishState(brokerId);
            disconnects.add(brokerId, nowMs(loop));
            // The verdict on a killed peer usually comes before the next tick.
            missingSinceMs.putIfAbsent(connections.get(brokerId).peer().epoch(), nowMs(loop));
        }

        @Override
        public void connectFailed(int brokerId) {
            publishState(brokerId);
        }

        @Override
        public void responded() {
            if (areSettled()) {
                timer.allResponded();
            }
        }

        @Override
        public void reported(Report report) {
            if (report instanceof Dead dead && !onlyMeasures) {
                meter.disturb();
                LOG.info("Broker {} is suspected: {}", dead.brokerId(), dead.evidence());
            }
            listener.accept(report);
        }

        @Override
        public void silenceChanged(int brokerId, boolean isSilent) {
            if (onlyMeasures) {
                return;
            }
            meter.disturb();
            if (isSilent) {
                LOG.info(
                        "Broker {} has not responded to heartbeats for {} ms at {}",
                        brokerId,
                        timeouts.silenceMs(),
                        connections.get(brokerId).address());
            } else {
                LOG.info("Broker {} is responding again", brokerId);
                reportSilence(nowMs(loop));
            }
        }
    }

    private void reportSilence(long nowMs) {
        Set<Silent> silent = new HashSet<>();
        Set<Integer> missing = new HashSet<>();
        Set<Integer> responding = new HashSet<>(Set.of(nodeId));
        connections.forEach((id, peer) -> {
            peer.silence().ifPresent(silent::add);
            // The host of a dead process was reached, so that peer is on neither side of a network partition.
            if (!peer.isDead()) {
                // A sweep begins a round after the first heartbeat that was lost.
                long leadMs = distant.contains(id) ? timeouts.restMs() : 0;
                (peer.isMissing(nowMs + leadMs) ? missing : responding).add(id);
            }
        });
        if (!Silence.outnumbers(responding, missing)) {
            // After a cut the peers respond one by one. Each gets a timeout to be tried again, and one to respond.
            withholdsUntilMs = nowMs + 2 * timeouts.silenceMs();
        }
        Silence now = reportedSilence.next(silent, nowMs > withholdsUntilMs && nowMs >= overloadUntilMs);
        if (!now.equals(reportedSilence)) {
            reportedSilence = now;
            listener.accept(now);
        }
    }

    /**
     * While its own disk has stalled, this node treats itself as paused, and finds no further peer silent or hanging.
     * The peers may share that disk's fate, and must not declare each other dead. Any thread.
     */
    public void setStalled(boolean now) {
        stalled = now;
    }

    @Override
    public boolean reportsSilence() {
        return timeouts.silenceMs() > 0 && !onlyMeasures;
    }

    @Override
    public ConnectionState connectionState(int brokerId) {
        return onlyMeasures ? ConnectionState.CONNECTED : contacts.getOrDefault(brokerId, ConnectionState.CONNECTING);
    }

    @Override
    public boolean mayHaveJustDied(int brokerId) {
        return !onlyMeasures && disconnects.contains(brokerId, nowMs(loop));
    }

    @Override
    public boolean hasRecentDisconnects() {
        return !onlyMeasures && disconnects.containsAny(nowMs(loop));
    }

    static long nowMs(EventLoop loop) {
        return TimeUnit.NANOSECONDS.toMillis(loop.ticker().nanoTime());
    }

    /** Runs the task on the thread that watches the peers. No failure is detected while the task blocks. */
    public void executeOnNetworkThread(Runnable task) {
        loop.execute(task);
    }

    @Override
    public void close() {
        loop.execute(() -> {
            listener = report -> {};
            connections.values().forEach(PeerConnections::close);
            connections.clear();
        });
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
