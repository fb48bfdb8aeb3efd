package io.regent.broker.cluster.feature;

import io.regent.metadata.RetirementReport;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.metadata.znode.RetirementZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import io.regent.zk.client.ZnodeAcls;
import io.regent.zk.cluster.ClusterZnodes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the brokers' reports while a feature is being disabled. Thread-safe; futures complete on the
 * session's thread.
 */
public record RetirementReports(ZkSession session) {
    private static final Logger LOG = LoggerFactory.getLogger(RetirementReports.class);

    /** Stores a broker's report, unless it is stored already. */
    public CompletableFuture<Void> write(int brokerId, RetirementReport report) {
        return new ClusterZnodes(session)
                .create(List.of(RetirementZnode.PARENT))
                .thenCompose(created ->
                        replace(RetirementZnode.path(brokerId), Optional.of(RetirementZnode.encode(report))));
    }

    public CompletableFuture<Void> remove(int brokerId) {
        return replace(RetirementZnode.path(brokerId), Optional.empty());
    }

    /** The znode is created anew, since it may belong to an earlier session of the broker. */
    private CompletableFuture<Void> replace(String path, Optional<byte[]> data) {
        return RetriedCall.call(
                session,
                handle -> handle.read(path).thenCompose(found -> {
                    if (Arrays.equals(found.map(Znode::data).orElse(null), data.orElse(null))) {
                        return CompletableFuture.completedFuture(null);
                    }
                    List<Op> ops = new ArrayList<>();
                    found.ifPresent(old -> ops.add(Op.delete(path, old.version())));
                    data.ifPresent(bytes -> ops.add(ZnodeAcls.create(path, bytes, CreateMode.EPHEMERAL)));
                    return handle.multi(ops).thenAccept(results -> {});
                }));
    }

    /** The reports by broker id. */
    public CompletableFuture<SortedMap<Integer, RetirementReport>> read() {
        return RetriedCall.call(
                session,
                handle -> handle.children(RetirementZnode.PARENT).thenCompose(names -> {
                    SortedMap<Integer, RetirementReport> reports = new TreeMap<>();
                    return Calls.pipeline(
                                    List.copyOf(RegentNodeZnodes.ids(names)),
                                    session.settings().maxInFlight(),
                                    id -> handle.read(RetirementZnode.path(id))
                                            .thenAccept(found -> found.flatMap(RetirementReports::decode)
                                                    .ifPresent(report -> reports.put(id, report))))
                            .thenApply(done -> reports);
                }));
    }

    private static Optional<RetirementReport> decode(Znode znode) {
        try {
            return Optional.of(RetirementZnode.decode(znode.path(), znode.data()));
        } catch (BadZnodeException e) {
            LOG.debug("Ignoring a report until its broker has replaced it", e);
            return Optional.empty();
        }
    }
}
