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
    void withoutNamesEachRangeIsStillASeries() throws IOException {
        Exposition all = Exposition.withoutNames();
        BrokerMetricsText.addDamage(
                all, List.of(new DamagedReplica(2, new TopicPartition("orders", 0), List.of("5-9", "20-20"), true)));
        StringBuilder text = new StringBuilder();
        all.writeTo(text);

        assertThat(text.toString().lines().filter(line -> !line.startsWith("#")))
                .containsExactly(
                        "regent_log_damage{broker=\"2\",level=\"problem\",range=\"hidden-1\"} 1",
                        "regent_log_damage{broker=\"2\",level=\"problem\",range=\"hidden-2\"} 1");
    }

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
