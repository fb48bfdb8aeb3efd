package io.regent.controller.zk.registry;

import io.regent.metadata.KnownBrokers;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.KnownBrokersZnode;
import io.regent.metadata.znode.TermCountZnode;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What a term of Regent's would remember if it began now. For those who are not elected themselves.
 *
 * @param isFirst whether the cluster has never had a controller
 * @param inherited see {@link KnownBrokers#inheritedBy}
 */
public record TermSeries(boolean isFirst, KnownBrokers inherited) {

    /** Session's thread only. A znode that cannot be parsed breaks the series. */
    public static CompletableFuture<TermSeries> read(ZkHandle handle) {
        return handle.readAll(List.of(ControllerEpochZnode.PATH, TermCountZnode.PATH, KnownBrokersZnode.PATH))
                .thenApply(read -> of(read.get(0), read.get(1), read.get(2)));
    }

    private static TermSeries of(Optional<Znode> epoch, Optional<Znode> count, Optional<Znode> known) {
        try {
            int lastEpoch =
                    epoch.isPresent() ? ControllerEpochZnode.decode(epoch.get().data()) : 0;
            int regentTerms = count.map(Znode::version).orElse(0);
            KnownBrokers stored =
                    KnownBrokersZnode.decode(known.map(Znode::data).orElse(null));
            return new TermSeries(lastEpoch == 0, stored.inheritedBy(lastEpoch + 1, regentTerms + 1));
        } catch (BadZnodeException e) {
            return new TermSeries(false, KnownBrokers.NONE);
        }
    }
}
