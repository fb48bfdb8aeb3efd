package io.regent.zk.store;

import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZnodeAcls;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;

/**
 * Changes a value and creates its notification in one transaction, which depends on the version that was read. So a
 * change never overwrites another one, and never lacks its notification, as it may after Kafka's two writes. Only the
 * session's thread uses it.
 *
 * @param path the value's znode, for messages
 * @param parents the znodes that the write may need. They are created again if somebody has removed them
 */
public record NotifiedWrite(
        ZkSession session, ZkHandle handle, String path, ZnodeLayout.Notification notification, List<String> parents) {
    /**
     * How often a change is repeated after a conflict. More conflicts mean that something writes the value in a loop.
     */
    private static final int MAX_CONFLICTS = 20;

    /**
     * The longest pause grows by this with each conflict, so that a broker that is far from ZooKeeper gets its turn.
     */
    private static final long BACKOFF_STEP_MS = 10;

    /**
     * What to write, according to one read.
     *
     * @param alternatives transactions, of which the next is tried if one deletes a znode that has children. Without
     *     any, nothing is written and nobody is notified
     */
    public record Attempt<T>(T result, List<List<Op>> alternatives) {}

    /**
     * @param read reads the value and decides. It is called again after each conflict
     * @return fails with {@link TimeoutException} after too many conflicts, with {@link ZkFailure}, or as {@code read}
     *     does
     */
    public <T> CompletableFuture<T> run(Supplier<CompletableFuture<Attempt<T>>> read) {
        return run(read, 0);
    }

    private <T> CompletableFuture<T> run(Supplier<CompletableFuture<Attempt<T>>> read, int conflicts) {
        if (conflicts > MAX_CONFLICTS) {
            return CompletableFuture.failedFuture(
                    new TimeoutException(path + " keeps being changed by other clients; try again"));
        }
        return read.get()
                .thenCompose(attempt -> commit(attempt.alternatives())
                        .thenCompose(isDone -> isDone
                                ? CompletableFuture.completedFuture(attempt.result())
                                : pause(conflicts).thenCompose(paused -> run(read, conflicts + 1))));
    }

    /** Returns false after a conflict. */
    private CompletableFuture<Boolean> commit(List<List<Op>> alternatives) {
        if (alternatives.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        List<Op> ops = new ArrayList<>(alternatives.getFirst());
        ops.add(ZnodeAcls.create(notification.sequencePath(), notification.data(), CreateMode.PERSISTENT_SEQUENTIAL));
        return handle.multi(ops).thenApply(results -> true).exceptionallyCompose(thrown -> switch (ZkFailure.of(thrown)
                .code()) {
            case BADVERSION, NODEEXISTS -> CompletableFuture.completedFuture(false);
            case NONODE -> Calls.createMissing(handle, parents).thenApply(_ -> false);
            case NOTEMPTY ->
                alternatives.size() > 1
                        ? commit(alternatives.subList(1, alternatives.size()))
                        : CompletableFuture.failedFuture(thrown);
            default -> CompletableFuture.failedFuture(thrown);
        });
    }

    private CompletableFuture<Void> pause(int conflicts) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        session.thread()
                .schedule(
                        ThreadLocalRandom.current().nextLong(1 + conflicts * BACKOFF_STEP_MS),
                        () -> ended.complete(null));
        return ended;
    }
}
