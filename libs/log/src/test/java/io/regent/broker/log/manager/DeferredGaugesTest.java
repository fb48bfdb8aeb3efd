package io.regent.broker.log.manager;

import static io.regent.broker.log.manager.DeferredGauges.AT_ONCE;
import static io.regent.broker.log.manager.DeferredGauges.DELAY_MS;
import static io.regent.broker.log.manager.DeferredGauges.PAUSE_MS;
import static io.regent.broker.log.manager.DeferredGauges.PER_TURN;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DeferredGaugesTest {
    private static final String TYPE = "DeferredGaugesTest";

    private final FakeScheduler scheduler = new FakeScheduler(new FakeTime(0));
    private final DeferredGauges gauges = new DeferredGauges(new KafkaMetricsGroup("test", TYPE), Map.of(), scheduler);

    @AfterEach
    void removeGauges() {
        gauges.clear();
    }

    private void add(int partitions) {
        for (int i = 0; i < partitions; i++) {
            gauges.add(new TopicPartition("orders", i), Map.of("Size", () -> 1));
        }
    }

    private static long registered() {
        return KafkaYammerMetrics.defaultRegistry().allMetrics().keySet().stream()
                .filter(name -> name.getType().equals(TYPE))
                .count();
    }

    @Test
    void theFirstPartitionsAreShownAtOnceAndTheOthersInTurns() {
        add(AT_ONCE + PER_TURN + 1);
        assertThat(registered()).isEqualTo(AT_ONCE);

        scheduler.advance(DELAY_MS);
        assertThat(registered()).isEqualTo(AT_ONCE + PER_TURN);

        scheduler.advance(PAUSE_MS);
        assertThat(registered()).isEqualTo(AT_ONCE + PER_TURN + 1);
    }

    @Test
    void aPartitionThatIsRemovedWhileItWaitsIsNeverShown() {
        add(AT_ONCE + 1);

        gauges.remove(new TopicPartition("orders", AT_ONCE));
        scheduler.advance(DELAY_MS);

        assertThat(registered()).isEqualTo(AT_ONCE);
    }

    @Test
    void clearingRemovesShownAndWaitingGauges() {
        add(AT_ONCE + 1);

        gauges.clear();
        scheduler.advance(DELAY_MS);

        assertThat(registered()).isZero();
    }
}
