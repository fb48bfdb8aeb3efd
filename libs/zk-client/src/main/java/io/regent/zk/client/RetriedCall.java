package io.regent.zk.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.zookeeper.common.PathUtils;

/**
 * Repeats a call to ZooKeeper while its reply is lost, for a limited time. Only for calls that are harmless when they
 * take effect twice. Session's thread only.
 *
 * <p>The call sees every write that was complete when the call was made. Most calls follow a message from elsewhere,
 * such as a request of the controller, and this node's ZooKeeper server may lag behind what the message is about.
 */
public final class RetriedCall<T> {

    /** How often the connection is checked while it is lost. */
    private static final long RETRY_MS = 100;

    private final ZkSession session;
    private final Function<ZkHandle, CompletableFuture<T>> call;
    private final long deadlineMs;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    private RetriedCall(ZkSession session, Function<ZkHandle, CompletableFuture<T>> call) {
        this.session = session;
        this.call = call;
        this.deadlineMs = session.thread().nowMs() + session.settings().connectionTimeoutMs();
    }

    /**
     * Makes the call. The future fails with {@link ZkUnreachableException} when there was no reply for
     * {@code zookeeper.connection.timeout.ms}, else with {@link ZkFailure}. Any thread.
     */
    public static <T> CompletableFuture<T> call(ZkSession session, Function<ZkHandle, CompletableFuture<T>> call) {
        RetriedCall<T> retried = new RetriedCall<>(session, call);
        session.thread().execute(retried::attempt);
        return retried.result;
    }

    /** As {@link #call(ZkSession, Function)}, but the future fails at once if the path is not valid in ZooKeeper. */
    public static <T> CompletableFuture<T> call(
            ZkSession session, String path, Function<ZkHandle, CompletableFuture<T>> call) {
        try {
            PathUtils.validatePath(path);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
        return call(session, call);
    }

    private void attempt() {
        if (session.thread().nowMs() - deadlineMs > 0) {
            result.completeExceptionally(ZkUnreachableException.timedOut(session.settings()));
        } else if (!session.isConnected()) {
            session.thread().schedule(RETRY_MS, this::attempt);
        } else {
            session.handle().ifPresent(handle -> {
                // ZooKeeper serves a session's calls in order, so there is no need to wait for the reply.
                var unusedSync = handle.sync("/");
                // A call that throws must fail the result too, or its caller would wait forever.
                var _ = CompletableFuture.completedFuture(handle)
                        .thenCompose(call)
                        .whenComplete(this::settle);
            });
        }
    }

    private void settle(T value, Throwable thrown) {
        Throwable cause = thrown == null ? null : Errors.maybeUnwrapException(thrown);
        if (cause == null) {
            result.complete(value);
        } else if (cause instanceof ZkFailure failure && failure.outcomeUnknown()) {
            session.thread().schedule(RETRY_MS, this::attempt);
        } else {
            result.completeExceptionally(cause);
        }
    }
}
