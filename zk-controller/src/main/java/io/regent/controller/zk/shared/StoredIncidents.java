package io.regent.controller.zk.shared;

import io.regent.metadata.Incident.Step;
import io.regent.metadata.IncidentLog;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.IncidentsZnode;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import io.regent.zk.client.ZnodeAcls;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;

/**
 * Reads and extends the record of incidents. Thread-safe. Futures fail as those of {@link RetriedCall}, or with a
 * {@link BadZnodeException}.
 */
public record StoredIncidents(ZkSession session) {
    /** The znode is parsed on another thread than the session's, which carries the controller's writes. */
    public CompletableFuture<IncidentLog> read() {
        return znode().thenApplyAsync(StoredIncidents::decode);
    }

    /** Writes nothing if the steps are no news. Fails if another node writes in between; it is safe to try again. */
    CompletableFuture<?> add(List<Step> steps) {
        return znode().thenComposeAsync(znode -> {
            IncidentLog before = decode(znode);
            IncidentLog after = before.with(steps);
            if (after.equals(before)) {
                return CompletableFuture.completedFuture(List.of());
            }
            byte[] data = IncidentsZnode.encode(after);
            Op write = znode.isPresent()
                    ? Op.setData(IncidentsZnode.PATH, data, znode.get().version())
                    : ZnodeAcls.create(IncidentsZnode.PATH, data, CreateMode.PERSISTENT);
            return RetriedCall.call(session, handle -> handle.multi(List.of(write)));
        });
    }

    private CompletableFuture<Optional<Znode>> znode() {
        return RetriedCall.call(session, handle -> handle.read(IncidentsZnode.PATH));
    }

    private static IncidentLog decode(Optional<Znode> znode) {
        try {
            return znode.isEmpty()
                    ? IncidentLog.EMPTY
                    : IncidentsZnode.decode(znode.get().data());
        } catch (BadZnodeException e) {
            throw new CompletionException(e);
        }
    }
}
