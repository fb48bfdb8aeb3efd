package io.regent.controller.zk.registry;

import io.regent.metadata.PartitionId;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Reads in ZooKeeper whether a broker still leads a partition. A broker that wakes up from a pause serves its waiting
 * requests before {@link WriteFence} closes, so an open fence does not prove that.
 *
 * <p>Each result comes from a read that began after its question. The questions that arrive during one read share the
 * next one, so clients cannot overload ZooKeeper. Any thread may ask; the state belongs to the session's thread.
 */
public final class LeadershipChecks {
    /** How long a question waits for ZooKeeper. It delays a whole Fetch response. */
    static final long TIMEOUT_MS = 1_000;

    private final ZkSession session;
    private final int brokerId;
    private final Map<PartitionId, CompletableFuture<Boolean>> unread = new HashMap<>();
    private boolean reading;

    public LeadershipChecks(ZkSession session, int brokerId) {
        this.session = session;
        this.brokerId = brokerId;
    }

    /** Completes with false if another broker leads, or if ZooKeeper does not respond in time. It never fails. */
    public CompletableFuture<Boolean> confirm(PartitionId partition) {
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        session.thread().execute(() -> {
            var _ = unread.computeIfAbsent(partition, _ -> new CompletableFuture<>())
                    .thenAccept(confirmed::complete);
            session.thread().schedule(TIMEOUT_MS, () -> confirmed.complete(false));
            readUnlessReading();
        });
        return confirmed;
    }

    private void readUnlessReading() {
        if (reading || unread.isEmpty()) {
            return;
        }
        Map<PartitionId, CompletableFuture<Boolean>> asked = Map.copyOf(unread);
        unread.clear();
        if (!session.isConnected()) {
            end(asked);
            return;
        }
        reading = true;
        ZkHandle handle = session.handle().orElseThrow();
        Calls.then(
                handle.sync(TopicZnode.PARENT)
                        .thenCompose(_ -> Calls.pipeline(
                                List.copyOf(asked.keySet()),
                                session.settings().maxInFlight(),
                                partition -> leads(handle, partition).thenApply(asked.get(partition)::complete))),
                _ -> end(asked),
                _ -> end(asked));
    }

    private void end(Map<PartitionId, CompletableFuture<Boolean>> asked) {
        asked.values().forEach(unconfirmed -> unconfirmed.complete(false));
        reading = false;
        readUnlessReading();
    }

    /** A state that this broker may not read counts as unchanged, because no retry would show more. */
    private CompletableFuture<Boolean> leads(ZkHandle handle, PartitionId partition) {
        return handle.read(PartitionStateZnode.path(partition))
                .thenApply(
                        found -> found.filter(state -> leads(partition, state)).isPresent())
                .exceptionally(thrown -> ZkFailure.of(thrown).is(Code.NOAUTH));
    }

    private boolean leads(PartitionId partition, Znode state) {
        try {
            return PartitionStateZnode.decode(partition, state.data(), state.version())
                            .leader()
                    == brokerId;
        } catch (BadZnodeException e) {
            // Controllers leave a state alone that cannot be parsed.
            return true;
        }
    }
}
