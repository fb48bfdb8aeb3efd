package io.regent.admin.reading;

import com.google.common.collect.Maps;
import io.regent.admin.reading.BrokerCalls.Question;
import io.regent.broker.metadata.BrokerMetadata;
import io.regent.broker.metadata.MetadataSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the clients of all live brokers. */
record ClientSource(Supplier<Optional<VisibleMetadata>> layouts, BrokerCalls brokers)
        implements Reading.Source<ClusterClients> {
    private static final BrokerClients SILENT = BrokerClients.Unknown.failed("no connection, or no response in time");

    @Override
    public Optional<ClusterClients> read() throws InterruptedException {
        Optional<VisibleMetadata> layout = layouts.get();
        if (layout.isEmpty()) {
            return Optional.empty();
        }
        MetadataSnapshot now = layout.get().snapshot();
        List<Integer> live = now.aliveBrokers().stream().map(BrokerMetadata::id).toList();
        Map<Integer, BrokerClients> found =
                brokers.ask(new Question<>("clients", 0, BrokerClients::read), now, live, new ArrayList<>());
        return Optional.of(ClusterClients.of(
                Maps.toMap(live, id -> found.getOrDefault(id, SILENT)), ClusterClients.withReplicas(now)));
    }

    @Override
    public void release() {
        brokers.release();
    }
}
