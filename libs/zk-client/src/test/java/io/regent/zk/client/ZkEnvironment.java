package io.regent.zk.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A real or simulated ZooKeeper for contract tests, with control over what happens to its sessions. */
public interface ZkEnvironment extends AutoCloseable {

    /** Opens a session, which ends with the environment. */
    ZkSession session(String name);

    /** Lets time pass until the condition holds; fails after a timeout. */
    void await(BooleanSupplier condition);

    /** Expires a session. */
    void expire(ZkSession session);

    /** Runs this while the session is disconnected, then reconnects it. The session does not expire. */
    void withoutConnection(ZkSession session, Runnable meanwhile);

    /** Makes a call with a multi that takes effect, but loses the reply. */
    <T> CompletableFuture<T> losingReply(ZkSession session, Supplier<CompletableFuture<T>> call);

    @Override
    void close();

    /** The outcome of a call; a failure is thrown as a {@code CompletionException}. */
    default <T> T get(CompletableFuture<T> call) {
        await(call::isDone);
        return call.join();
    }

    /** The current handle of a session. */
    default ZkHandle handle(ZkSession session) {
        CompletableFuture<ZkHandle> handle = new CompletableFuture<>();
        session.thread().execute(() -> handle.complete(session.handle().orElseThrow()));
        return get(handle);
    }
}
