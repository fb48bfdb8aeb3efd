package io.regent.view.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.DamagedReplica;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class DamageMetricTest {
    @Test
    void eachRangeOfTheFirstReplicasIsASeries() throws IOException {
        Exposition all = new Exposition();
        BrokerMetricsText.addDamage(
                all,
                IntStream.range(0, 50)
                        .mapToObj(i ->
                                new DamagedReplica(2, new TopicPartition("orders", i), List.of("5-9", "20-20"), i == 0))
                        .toList());
        StringBuilder text = new StringBuilder();
        all.writeTo(text);

        assertThat(text.toString().lines().filter(line -> !line.startsWith("#")))
                .hasSize(2 * DamagedReplica.MAX_NAMED)
                .contains(
                        "regent_log_damage{broker=\"2\",level=\"problem\",range=\"orders-0:5-9\"} 1",
                        "regent_log_damage{broker=\"2\",level=\"warning\",range=\"orders-1:20-20\"} 1");
    }
}
