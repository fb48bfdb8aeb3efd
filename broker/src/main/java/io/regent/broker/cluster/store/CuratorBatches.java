package io.regent.broker.cluster.store;

import com.google.common.collect.Lists;
import io.regent.zk.client.ZkSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.BackgroundCallback;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Makes many calls to ZooKeeper with a batch of them in flight at once, since one after the other would take a round trip each, and
 * a write to ZooKeeper's disk. Stateless; the calls block.
 */
record CuratorBatches(CuratorFramework curator, ZkSettings settings) {
    /** With the default {@code zookeeper.max.in.flight.requests}, half of what a server accepts before it throttles its clients. */
    private static final int CALLS_PER_REQUEST_IN_FLIGHT = 50;

    private interface Call<T> {
        void start(T item, BackgroundCallback done) throws Exception;
    }

    List<CuratorEvent> read(List<String> paths) throws Exception {
        return all(paths, (path, done) -> curator.getData().inBackground(done).forPath(path));
    }

    List<CuratorEvent> delete(List<String> paths) throws Exception {
        return all(paths, (path, done) -> curator.delete().inBackground(done).forPath(path));
    }

    List<CuratorEvent> commit(List<List<CuratorOp>> transactions) throws Exception {
        return all(
                transactions,
                (ops, done) -> curator.transaction().inBackground(done).forOperations(ops));
    }

    static Code codeOf(CuratorEvent result) {
        return Code.get(result.getResultCode());
    }

    /** @throws KeeperException if the connection or the session is lost; other outcomes are in the results */
    private <T> List<CuratorEvent> all(List<T> items, Call<T> call) throws Exception {
        List<CuratorEvent> results = new ArrayList<>();
        for (List<T> batch : Lists.partition(items, settings.maxInFlight() * CALLS_PER_REQUEST_IN_FLIGHT)) {
            List<CompletableFuture<CuratorEvent>> inFlight = new ArrayList<>();
            for (T item : batch) {
                CompletableFuture<CuratorEvent> result = new CompletableFuture<>();
                call.start(item, (client, event) -> result.complete(event));
                inFlight.add(result);
            }
            for (CompletableFuture<CuratorEvent> result : inFlight) {
                results.add(await(result));
            }
        }
        return results;
    }

    private CuratorEvent await(CompletableFuture<CuratorEvent> result) throws Exception {
        try {
            CuratorEvent event = result.get(settings.sessionTimeoutMs(), TimeUnit.MILLISECONDS);
            if (isDisconnect(codeOf(event))) {
                throw KeeperException.create(codeOf(event));
            }
            return event;
        } catch (java.util.concurrent.TimeoutException e) {
            throw KeeperException.create(Code.OPERATIONTIMEOUT);
        }
    }

    /** Whether the outcome of a call is unknown, and a later one may succeed. */
    static boolean isDisconnect(Code code) {
        return switch (code) {
            case CONNECTIONLOSS, OPERATIONTIMEOUT, REQUESTTIMEOUT, SESSIONEXPIRED, SESSIONMOVED -> true;
            default -> false;
        };
    }
}
