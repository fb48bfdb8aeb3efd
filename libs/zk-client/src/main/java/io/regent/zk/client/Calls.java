package io.regent.zk.client;

import com.google.common.collect.Lists;
import io.regent.common.EssentialThreads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Combines asynchronous calls to ZooKeeper. Session's thread only. */
public final class Calls {

    private static final Logger LOG = LoggerFactory.getLogger(Calls.class);

    /** The most znodes in one read or delete: even with the longest paths a request stays far below 1 MB. */
    private static final int BATCH = 500;

    /** The most bytes of paths in one read. Names from clients may be far longer than those of topics. */
    private static final int BATCH_BYTES = 500_000;

    private Calls() {}

    /**
     * Passes the outcome of a call to one of two callbacks. An exception that a callback throws is logged. So is one
     * that a stage of the call throws; it counts as a failure with {@code SYSTEMERROR}, so that nobody waits for the
     * outcome forever.
     */
    public static <T> void then(CompletableFuture<T> call, Consumer<T> onResult, Consumer<ZkFailure> onFailure) {
        var _ = call.whenComplete((result, thrown) -> {
            try {
                if (thrown == null) {
                    onResult.accept(result);
                } else {
                    onFailure.accept(asFailure(thrown));
                }
            } catch (Throwable e) {
                unexpected(e);
            }
        });
    }

    private static ZkFailure asFailure(Throwable thrown) {
        Throwable cause = Errors.maybeUnwrapException(thrown);
        if (cause instanceof ZkFailure failure) {
            return failure;
        }
        unexpected(cause);
        return new ZkFailure(Code.SYSTEMERROR, "/");
    }

    private static void unexpected(Throwable thrown) {
        EssentialThreads.taskFailed(thrown);
        LOG.error("Unexpected error while handling a response from ZooKeeper", thrown);
    }

    /** Makes one call for each item, with at most {@code window} in flight. The results have the order of the items. */
    public static <A, B> CompletableFuture<List<B>> pipeline(
            List<A> items, int window, Function<A, CompletableFuture<B>> call) {
        Pipeline<A, B> pipeline = new Pipeline<>(items, call);
        for (int i = 0; i < Math.min(window, items.size()); i++) {
            pipeline.next();
        }
        if (items.isEmpty()) {
            pipeline.done.complete(List.of());
        }
        return pipeline.done;
    }

    /** Reads these znodes, with at most {@code window} requests in flight. The results have the order of the paths. */
    public static CompletableFuture<List<Optional<Znode>>> readAll(ZkHandle handle, List<String> paths, int window) {
        int longestBytes = paths.stream().mapToInt(Utils::utf8Length).max().orElse(1);
        int size = Math.clamp(BATCH_BYTES / longestBytes, 1, BATCH);
        return pipeline(Lists.partition(paths, size), window, handle::readAll)
                .thenApply(batches -> batches.stream().flatMap(List::stream).toList());
    }

    public static <T> List<List<T>> batches(List<T> items) {
        return Lists.partition(items, BATCH);
    }

    /**
     * Creates those of these znodes and their parents that are missing, without data. Another node may do so at the
     * same time.
     */
    public static CompletableFuture<Void> createMissing(ZkHandle handle, List<String> wanted) {
        Set<String> paths = new LinkedHashSet<>();
        for (String path : wanted) {
            for (int end = path.indexOf('/', 1); end >= 0; end = path.indexOf('/', end + 1)) {
                paths.add(path.substring(0, end));
            }
            paths.add(path);
        }
        return handle.readAll(List.copyOf(paths))
                .thenCompose(read -> {
                    read.forEach(found -> found.ifPresent(znode -> paths.remove(znode.path())));
                    return pipeline(List.copyOf(paths), 1, path -> createIfAbsent(handle, path, null));
                })
                .thenApply(created -> null);
    }

    /** Returns false if the znode exists. */
    public static CompletableFuture<Boolean> createIfAbsent(ZkHandle handle, String path, byte[] data) {
        return handle.create(path, data, CreateMode.PERSISTENT).handle((created, thrown) -> {
            if (thrown == null) {
                return true;
            }
            ZkFailure failure = ZkFailure.of(thrown);
            if (failure.is(Code.NODEEXISTS)) {
                return false;
            }
            throw failure;
        });
    }

    private static final class Pipeline<A, B> {
        private final List<A> items;
        private final Function<A, CompletableFuture<B>> call;
        private final List<B> results;
        private final CompletableFuture<List<B>> done = new CompletableFuture<>();
        private int started;
        private int finished;

        Pipeline(List<A> items, Function<A, CompletableFuture<B>> call) {
            this.items = items;
            this.call = call;
            this.results = new ArrayList<>(Collections.nCopies(items.size(), null));
        }

        void next() {
            if (done.isDone() || started == items.size()) {
                return;
            }
            int index = started++;
            // Composing turns an exception of the call into a failure. The callback below would swallow it.
            var _ = CompletableFuture.completedFuture(items.get(index))
                    .thenCompose(call)
                    .whenComplete((result, thrown) -> {
                        if (thrown != null) {
                            done.completeExceptionally(thrown);
                            return;
                        }
                        results.set(index, result);
                        if (++finished == items.size()) {
                            done.complete(results);
                        } else {
                            next();
                        }
                    });
        }
    }
}
