package io.regent.zk.client;

import com.google.common.collect.Lists;
import io.regent.common.EssentialThreads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Combines asynchronous calls to ZooKeeper. Session's thread only. */
public final class Calls {

    private static final Logger LOG = LoggerFactory.getLogger(Calls.class);

    /** The most znodes in one read or delete: even with the longest paths a request stays far below 1 MB. */
    private static final int BATCH = 500;

    private Calls() {}

    /** Passes the outcome of a call to one of two callbacks. An exception that a callback throws is logged. */
    public static <T> void then(CompletableFuture<T> call, Consumer<T> onResult, Consumer<ZkFailure> onFailure) {
        var unused = call.whenComplete((result, thrown) -> {
            try {
                if (thrown == null) {
                    onResult.accept(result);
                } else {
                    onFailure.accept(ZkFailure.of(thrown));
                }
            } catch (Throwable e) {
                EssentialThreads.taskFailed(e);
                LOG.error("Unexpected error while handling a response from ZooKeeper", e);
            }
        });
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
        return pipeline(batches(paths), window, handle::readAll)
                .thenApply(batches -> batches.stream().flatMap(List::stream).toList());
    }

    public static <T> List<List<T>> batches(List<T> items) {
        return Lists.partition(items, BATCH);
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
            var unused = call.apply(items.get(index)).whenComplete((result, thrown) -> {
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
