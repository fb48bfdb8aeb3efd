package io.regent.zk.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;

/** The handle of a {@link ReadOnlySession}: passes reads and watches on, and refuses writes. Thread-safe. */
record ReadOnlyHandle(ZkHandle handle, SessionThread thread, ReadOnlySession.Observer observer) implements ZkHandle {
    @Override
    public long sessionId() {
        return handle.sessionId();
    }

    @Override
    public CompletableFuture<Optional<Znode>> read(String path) {
        return observed(handle.read(path), found -> found.ifPresent(observer::read));
    }

    @Override
    public CompletableFuture<List<Optional<Znode>>> readAll(List<String> paths) {
        return observed(handle.readAll(paths), this::report);
    }

    @Override
    public CompletableFuture<List<Optional<Znode>>> readAndWatch(List<String> paths, Watcher watcher) {
        return observed(handle.readAndWatch(paths, watcher), this::report);
    }

    private void report(List<Optional<Znode>> read) {
        read.forEach(found -> found.ifPresent(observer::read));
    }

    @Override
    public CompletableFuture<List<String>> children(String path) {
        return observed(handle.children(path), names -> {});
    }

    private <T> CompletableFuture<T> observed(CompletableFuture<T> call, Consumer<T> onResult) {
        return call.whenComplete((result, thrown) -> {
            if (thrown == null) {
                onResult.accept(result);
            } else if (!ZkFailure.of(thrown).outcomeUnknown()) {
                observer.refused(ZkFailure.of(thrown));
            }
        });
    }

    @Override
    public CompletableFuture<List<OpResult>> multi(List<Op> ops) {
        return refuse(ops.isEmpty() ? "/" : ops.getFirst().getPath());
    }

    @Override
    public CompletableFuture<String> create(String path, byte[] data, CreateMode mode) {
        return refuse(path);
    }

    @Override
    public CompletableFuture<Integer> set(String path, byte[] data, int expectedVersion) {
        return refuse(path);
    }

    private <T> CompletableFuture<T> refuse(String path) {
        CompletableFuture<T> refused = new CompletableFuture<>();
        thread.execute(() -> refused.completeExceptionally(new ZkFailure(Code.NOTREADONLY, path)));
        return refused;
    }

    @Override
    public CompletableFuture<Void> watch(String path, AddWatchMode mode, Watcher watcher) {
        return handle.watch(path, mode, watcher);
    }

    @Override
    public CompletableFuture<Void> unwatch(String path) {
        return handle.unwatch(path);
    }

    @Override
    public CompletableFuture<Void> sync(String path) {
        return handle.sync(path);
    }
}
