package io.regent.controller.zk.registry;

import com.google.common.primitives.Ints;
import io.regent.controller.zk.client.Calls;
import io.regent.controller.zk.client.ZkHandle;
import io.regent.controller.zk.client.ZkSettings;
import io.regent.controller.zk.client.Znode;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.Throttle;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ThrottlesZnode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Finds the replication rates that other clients have set in {@code /config/brokers}. Session's thread only. */
final class ForeignRates {
    private static final String PARENT = ConfigZnode.EntityType.BROKERS.parent();

    private ForeignRates() {}

    /** Those below the limit, the lowest first. */
    static CompletableFuture<List<ForeignRate>> read(ZkHandle handle, long limit) {
        return handle.children(PARENT)
                .thenCompose(names -> Calls.pipeline(
                        names.stream().sorted().toList(),
                        ZkSettings.DEFAULT_MAX_IN_FLIGHT,
                        name -> handle.read(PARENT + "/" + name)))
                .thenCombine(
                        handle.read(ThrottlesZnode.PATH).thenApply(ForeignRates::owned),
                        (configs, owned) -> configs.stream()
                                .flatMap(Optional::stream)
                                .flatMap(config ->
                                        below(limit, config, owned.getOrDefault(config.path(), new TreeMap<>()))
                                                .stream())
                                .sorted(Comparator.comparingLong(ForeignRate::bytesPerSecond))
                                .toList());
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

    private static Optional<ForeignRate> below(long limit, Znode config, Map<String, Throttle> owned) {
        Integer id = Ints.tryParse(config.path().substring(PARENT.length() + 1));
        try {
            return ForeignRate.below(
                    limit,
                    id == null ? OptionalInt.empty() : OptionalInt.of(id),
                    ConfigZnode.decode(config.path(), config.data()),
                    owned);
        } catch (BadZnodeException e) {
            // The broker cannot read it either, so it limits nothing.
            return Optional.empty();
        }
    }
}
