package io.regent.controller.zk.registry;

import com.google.common.collect.Sets;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.SilenceReports;
import io.regent.controller.port.WitnessRing;
import io.regent.metadata.znode.SilenceZnodes;
import io.regent.zk.client.Calls;
import io.regent.zk.client.Retry;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZnodeAcls;
import io.regent.zk.cluster.ClusterZnodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's znodes under {@link SilenceZnodes#PARENT} as they should be: one that makes it a witness, one that
 * names the nodes that are silent to it, and one for {@link Accusations}. Session's thread only.
 *
 * <p>The owner calls {@link #observed} with the children of that parent after each change, so whatever another session
 * of this node left, or removed when it expired, is corrected too.
 */
public final class SilenceReporter {

    private static final Logger LOG = LoggerFactory.getLogger(SilenceReporter.class);

    private static final byte[] NO_DATA = new byte[0];

    private final ZkSession session;
    private final int nodeId;
    /** The paths of this witness and its report; empty until this node reports anything. */
    private Set<String> reportPaths = Set.of();

    private Set<String> existing = Set.of();

    /**
     * The session of the last write. A new session replaces all znodes, because those of an earlier one vanish when it
     * expires, and a verdict that loses its witnesses would let a dead node count as live.
     */
    private long writtenInSession;

    private volatile boolean onlyObserves;
    private volatile Optional<String> alivePath = Optional.empty();
    private volatile Optional<String> ringPath = Optional.empty();
    /** The most witnesses that the cluster has had, with this node; 0 until they were read. */
    private int mostWitnesses;

    private boolean working;
    private boolean failureLogged;

    public SilenceReporter(ZkSession session, int nodeId) {
        this.session = session;
        this.nodeId = nodeId;
    }

    /** The reports of all nodes, parsed from the names of these znodes. */
    public static SilenceReports reports(Collection<String> children) {
        Map<Integer, Set<PeerWatch.Silent>> byWitness = new HashMap<>();
        children.forEach(child -> SilenceZnodes.witness(child).ifPresent(id -> byWitness.put(id, new HashSet<>())));
        children.stream()
                .flatMap(child -> SilenceZnodes.report(child).stream())
                .filter(report -> byWitness.containsKey(report.witness()))
                .forEach(report -> report.silent()
                        .forEach((id, hangs) -> byWitness.get(report.witness()).add(new PeerWatch.Silent(id, hangs))));
        Map<Integer, String> racks = new HashMap<>();
        children.forEach(child ->
                SilenceZnodes.ringMember(child).ifPresent(member -> racks.put(member.witness(), member.rack())));
        return new SilenceReports(byWitness, racks);
    }

    /** Marks this node's reports as an observer's. Any thread, before the first report. */
    public void onlyObserve() {
        onlyObserves = true;
    }

    /** Promises that this node objects to {@link Accusations}. Any thread, before the first report. */
    public void promiseObjections() {
        alivePath = Optional.of(SilenceZnodes.alivePath(nodeId));
    }

    /** Lets this node join the {@link WitnessRing} once the cluster is large. Any thread, before the first report. */
    public void joinRing(Optional<String> rack) {
        ringPath = Optional.of(SilenceZnodes.ringPath(nodeId, rack));
    }

    /** Reports exactly these nodes as silent from now on. */
    public void report(Collection<PeerWatch.Silent> silent) {
        Set<String> paths = new HashSet<>();
        paths.add(SilenceZnodes.witnessPath(nodeId));
        if (!silent.isEmpty()) {
            Map<Integer, Boolean> hangs = new HashMap<>();
            silent.forEach(node -> hangs.put(node.brokerId(), node.hangs()));
            paths.add(SilenceZnodes.path(new SilenceZnodes.Report(nodeId, hangs)));
        }
        reportPaths = paths;
        adjust();
    }

    /** The paths that should exist. */
    private Set<String> wanted() {
        Optional<String> inRing =
                ringPath.filter(any -> !reportPaths.isEmpty() && mostWitnesses > WitnessRing.MAX_WITHOUT_RING);
        Stream<String> ofWitness = Stream.concat(reportPaths.stream(), inRing.stream())
                .map(path -> onlyObserves ? SilenceZnodes.ofObserver(path) : path);
        return Stream.concat(ofWitness, alivePath.stream()).collect(Collectors.toSet());
    }

    /** Called with the names of all children of the parent. */
    public void observed(Collection<String> children) {
        Set<String> own = new HashSet<>();
        Set<Integer> witnesses = new HashSet<>(Set.of(nodeId));
        for (String child : children) {
            String name = SilenceZnodes.asWitness(child);
            SilenceZnodes.witness(name).ifPresent(witnesses::add);
            if (SilenceZnodes.isWrittenBy(nodeId, name)) {
                own.add(SilenceZnodes.PARENT + "/" + child);
            }
        }
        existing = own;
        mostWitnesses = Math.max(mostWitnesses, witnesses.size());
        adjust();
    }

    private void adjust() {
        // A witness without its place in the ring would dissolve the ring, so both znodes must be created together.
        boolean awaitsWitnesses = ringPath.isPresent() && mostWitnesses == 0;
        if (working || wanted().isEmpty() || awaitsWitnesses || session.handle().isEmpty()) {
            return;
        }
        ZkHandle handle = session.handle().get();
        Set<String> wanted = wanted();
        Set<String> kept = handle.sessionId() == writtenInSession ? Sets.intersection(existing, wanted) : Set.of();
        List<Op> ops = new ArrayList<>();
        existing.stream().filter(path -> !kept.contains(path)).forEach(path -> ops.add(Op.delete(path, -1)));
        wanted.stream()
                .filter(path -> !kept.contains(path))
                .forEach(path -> ops.add(ZnodeAcls.create(path, NO_DATA, CreateMode.EPHEMERAL)));
        if (ops.isEmpty()) {
            return;
        }
        working = true;
        Calls.then(
                handle.multi(ops),
                done -> {
                    working = false;
                    failureLogged = false;
                    existing = wanted;
                    writtenInSession = handle.sessionId();
                    adjust();
                },
                failure -> failed(handle, failure));
    }

    private void failed(ZkHandle handle, ZkFailure failure) {
        if (failure.is(Code.NONODE)) {
            // The parent may be missing. ZooKeeper may also have deleted what an earlier session of this node left.
            Calls.then(
                    new ClusterZnodes(session).create(List.of(SilenceZnodes.PARENT)),
                    created -> readAgain(handle),
                    this::retry);
        } else if (failure.is(Code.NODEEXISTS)) {
            readAgain(handle);
        } else {
            retry(failure);
        }
    }

    private void readAgain(ZkHandle handle) {
        Calls.then(
                handle.children(SilenceZnodes.PARENT),
                children -> {
                    working = false;
                    observed(children);
                },
                this::retry);
    }

    private void retry(ZkFailure failure) {
        if (!failureLogged) {
            failureLogged = true;
            LOG.warn("Cannot report silent nodes in {}: {}", SilenceZnodes.PARENT, failure.getMessage());
        }
        Retry.schedule(session, () -> {
            working = false;
            adjust();
        });
    }
}
