package io.regent.admin.reading;

import io.regent.admin.reading.BrokerCalls.Question;
import io.regent.broker.metadata.BrokerMetadata;
import io.regent.broker.metadata.MetadataSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the {@link NodeReport} of each other live broker. A broker that does not respond in time has no report. */
final class HealthSource implements Reading.Source<Map<Integer, NodeReport>> {
    private final int self;
    private final Supplier<Optional<VisibleMetadata>> layouts;
    private final BrokerCalls brokers;

    HealthSource(int self, Supplier<Optional<VisibleMetadata>> layouts, BrokerCalls brokers) {
        this.self = self;
        this.layouts = layouts;
        this.brokers = brokers;
    }

    @Override
    public Optional<Map<Integer, NodeReport>> read() throws InterruptedException {
        Optional<VisibleMetadata> layout = layouts.get();
        if (layout.isEmpty()) {
            return Optional.empty();
        }
        MetadataSnapshot now = layout.get().snapshot();
        List<Integer> others = now.aliveBrokers().stream()
                .map(BrokerMetadata::id)
                .filter(id -> id != self)
                .toList();
        Question<NodeReport> question = new Question<>("health", 0, NodeReport::read);
        return Optional.of(brokers.ask(question, now, others, new ArrayList<>()));
    }

    @Override
    public void release() {
        brokers.release();
    }
}
