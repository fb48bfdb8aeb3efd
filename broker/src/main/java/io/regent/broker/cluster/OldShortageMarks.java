package io.regent.broker.cluster;

import io.regent.metadata.znode.BrokerMarksZnode;
import io.regent.metadata.znode.RegistrationTagZnode;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the marks "short of space" that Regent 1.0.0 has left for this broker and for those that do not run Regent
 * now. A running broker of that release corrects its own mark.
 */
public final class OldShortageMarks {
    // Operators configure the level by this name.
    private static final Logger LOG = LoggerFactory.getLogger("io.regent.broker.cluster.ShortageMarks");

    private final AtomicBoolean due = new AtomicBoolean(true);

    /** Does not block. A later call repeats a removal that has failed. */
    public void removeOnce(ZkSession session, int brokerId) {
        if (due.getAndSet(false)) {
            var unused = RetriedCall.call(
                            session,
                            handle -> handle.children(RegistrationTagZnode.PARENT)
                                    .thenCompose(tags -> remove(handle, id -> id != brokerId && runsRegent(id, tags))))
                    .exceptionally(failure -> {
                        LOG.debug("Cannot remove old marks from {}; retrying", BrokerMarksZnode.PATH, failure);
                        due.set(true);
                        return List.of();
                    });
        }
    }

    private static boolean runsRegent(int brokerId, List<String> tags) {
        return tags.stream().map(RegistrationTagZnode::brokerId).anyMatch(OptionalInt.of(brokerId)::equals);
    }

    private static CompletableFuture<List<OpResult>> remove(ZkHandle handle, IntPredicate keep) {
        return handle.read(BrokerMarksZnode.PATH)
                .thenCompose(found -> found.flatMap(znode -> BrokerMarksZnode.retainShortages(znode.data(), keep)
                                .map(data -> handle.multi(
                                        List.of(Op.setData(BrokerMarksZnode.PATH, data, znode.version())))))
                        .orElseGet(() -> CompletableFuture.completedFuture(List.of())));
    }
}
