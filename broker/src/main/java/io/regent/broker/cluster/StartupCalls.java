package io.regent.broker.cluster;

import io.regent.broker.StartupException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Waits for calls to ZooKeeper on the thread that starts a broker. */
public final class StartupCalls {
    private StartupCalls() {}

    /** Waits for a call, which enforces its own timeout. A failure becomes a {@link StartupException}. */
    public static <T> T await(CompletableFuture<T> call) {
        try {
            return call.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartupException("the start was interrupted");
        } catch (ExecutionException e) {
            throw StartupException.of(e);
        }
    }
}
