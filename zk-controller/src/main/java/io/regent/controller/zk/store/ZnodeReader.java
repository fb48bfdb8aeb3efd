package io.regent.controller.zk.store;

import io.regent.controller.core.event.ReadZnode;
import io.regent.controller.zk.cache.BadZnodes;
import io.regent.metadata.ZnodeCopy;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.Znode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and decodes znodes. One that cannot be decoded is reported to {@link BadZnodes} and treated as missing; others
 * are not affected. Session's thread only.
 */
record ZnodeReader(BadZnodes badZnodes) {

    /** Decodes a znode's data. */
    @FunctionalInterface
    interface Decoder<T> {
        T decode(Znode znode) throws BadZnodeException;
    }

    /** A znode's decoded content, and its version. */
    record Found<T>(T content, ReadZnode znode) {}

    /** Decodes a znode; empty if it does not exist or is invalid. */
    <T> Optional<Found<T>> decode(String path, Optional<Znode> znode, Decoder<T> decoder) {
        Optional<Found<T>> found = Optional.empty();
        if (znode.isPresent()) {
            try {
                T content = decoder.decode(znode.get());
                found = Optional.of(new Found<>(
                        content,
                        new ReadZnode(path, znode.get().czxid(), znode.get().version())));
            } catch (BadZnodeException e) {
                badZnodes.report(e);
                return found;
            }
        }
        badZnodes.resolved(path);
        return found;
    }

    /** Reads one znode; empty if it does not exist or is invalid. */
    <T> CompletableFuture<Optional<Found<T>>> read(ZkHandle handle, String path, Decoder<T> decoder) {
        return handle.read(path).thenApply(znode -> decode(path, znode, decoder));
    }

    /** Reads one znode, with its version even if its content is invalid. */
    <T> CompletableFuture<ZnodeCopy<T>> readCopy(ZkHandle handle, String path, Decoder<T> decoder) {
        return handle.read(path)
                .thenApply(znode -> new ZnodeCopy<>(
                        decode(path, znode, decoder).map(Found::content),
                        znode.map(Znode::version).orElse(ZnodeCopy.ABSENT)));
    }

    /** Reads all valid children of a parent, sorted by name, which for sequential znodes is the order of creation. */
    <T> CompletableFuture<List<Found<T>>> readChildren(ZkHandle handle, String parent, Decoder<T> decoder) {
        return handle.children(parent)
                .thenApply(names ->
                        names.stream().sorted().map(name -> parent + "/" + name).toList())
                .thenCompose(paths -> {
                    badZnodes.retainChildren(parent, paths);
                    return readAll(handle, paths, decoder);
                });
    }

    /** Reads those of these znodes that exist and are valid, in order. */
    <T> CompletableFuture<List<Found<T>>> readAll(ZkHandle handle, List<String> paths, Decoder<T> decoder) {
        return Calls.readAll(handle, paths, 1).thenApply(read -> {
            List<Found<T>> all = new ArrayList<>();
            for (int i = 0; i < paths.size(); i++) {
                decode(paths.get(i), read.get(i), decoder).ifPresent(all::add);
            }
            return all;
        });
    }
}
