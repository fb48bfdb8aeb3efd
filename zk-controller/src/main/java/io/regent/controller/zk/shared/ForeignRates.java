package io.regent.controller.zk.shared;

import com.google.common.collect.Streams;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.Throttle;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.metadata.znode.ThrottlesZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.Znode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Finds the replication rates that other clients have set in {@code /config/brokers}. Session's thread only. */
final class ForeignRates {
    private ForeignRates() {}

    /**
     * Those below the limit that apply to a live broker, the lowest first. The configuration of a retired broker stays
     * in ZooKeeper.
     */
    static CompletableFuture<List<ForeignRate>> read(ZkHandle handle, long limit) {
        return handle.children(BrokerZnode.PARENT)
                .thenCompose(live -> read(
                        handle,
                        limit,
                        RegentNodeZnodes.ids(live).stream().sorted().toList()));
    }

    private static CompletableFuture<List<ForeignRate>> read(ZkHandle handle, long limit, List<Integer> ids) {
        // The record is read last, or a rate that the controller sets meanwhile would look like another client's.
        return Calls.pipeline(ids, ZkSettings.DEFAULT_MAX_IN_FLIGHT, id -> handle.read(path(id.toString())))
                .thenCompose(configs -> handle.read(path(ConfigZnode.DEFAULT_ENTITY))
                        .thenCombine(
                                handle.read(ThrottlesZnode.PATH),
                                (defaults, record) -> below(limit, ids, configs, config(defaults), owned(record))));
    }

    private static List<ForeignRate> below(
            long limit,
            List<Integer> ids,
            List<Optional<Znode>> configs,
            Map<String, String> defaults,
            Map<String, SortedMap<String, Throttle>> owned) {
        return Streams.zip(
                        ids.stream(),
                        configs.stream(),
                        (id, znode) -> ForeignRate.below(
                                limit,
                                id,
                                config(znode),
                                defaults,
                                owned.getOrDefault(path(id.toString()), new TreeMap<>())))
                .flatMap(Optional::stream)
                .distinct()
                .sorted(Comparator.comparingLong(ForeignRate::bytesPerSecond))
                .toList();
    }

    private static String path(String entity) {
        return ConfigZnode.path(ConfigZnode.EntityType.BROKERS, entity);
    }

    private static SortedMap<String, SortedMap<String, Throttle>> owned(Optional<Znode> record) {
        try {
            return record.isEmpty()
                    ? new TreeMap<>()
                    : ThrottlesZnode.decode(record.get().data());
        } catch (BadZnodeException e) {
            // The controller also treats all throttles as those of others then.
            return new TreeMap<>();
        }
    }

    private static Map<String, String> config(Optional<Znode> znode) {
        try {
            return znode.isEmpty()
                    ? Map.of()
                    : ConfigZnode.decode(znode.get().path(), znode.get().data());
        } catch (BadZnodeException e) {
            // The broker cannot read it either, so it limits nothing.
            return Map.of();
        }
    }
}
