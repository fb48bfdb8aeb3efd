package io.regent.admin.reading;

import com.google.common.collect.Maps;
import io.regent.admin.connect.Background;
import io.regent.admin.connect.ClusterClient;
import io.regent.broker.metadata.MetadataSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The {@link CoordinatorAccess} of a command. One thread. */
public record CommandAccess(ClusterClient cluster) implements CoordinatorAccess {
    @Override
    public MetadataSnapshot metadata(String topic) {
        return ClusterClient.snapshot(cluster.metadata(List.of(topic)));
    }

    @Override
    public boolean includes(int leader) {
        return true;
    }

    @Override
    public Map<Integer, Boolean> check(MetadataSnapshot now, Set<Integer> ids, Check check) {
        var calls = Maps.toMap(
                ids,
                id -> cluster.ask(ClusterClient.node(now, id), broker -> check.on(id, broker), cluster.optionalWait()));
        var answered =
                Maps.filterValues(calls, call -> Background.failureOf(call).isEmpty());
        return Map.copyOf(Maps.transformValues(answered, CompletableFuture::join));
    }

    @Override
    public Duration moveWait() {
        return cluster.optionalWait();
    }
}
