package io.regent.broker.cluster.join;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.regent.metadata.Replicas;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaRulesTest {

    /** Each word of the replicas has the one-digit broker ids of one log's partition. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            all logs are assigned to this id            | 1 12 123  | false
            one log has moved while the broker was down | 1 12 13 23 | false
            another id fits more logs                   | 12 23 2   | true
            another id fits as many logs                | 13 12 23  | true
            one log may be an only copy                 | 1 1 1 2   | true
            """)
    void broker1IsRefusedOnlyIfItsLogsMayBeAnotherBrokers(String name, String replicas, boolean isRefused) {
        Map<TopicPartition, Replicas> logs = new HashMap<>();
        for (String ids : Splitter.on(' ').split(replicas)) {
            logs.put(
                    new TopicPartition("orders", logs.size()),
                    Replicas.of(ids.chars().map(Character::getNumericValue).toArray()));
        }

        assertThat(ReplicaRules.logsOfOtherBroker(1, logs).isPresent()).isEqualTo(isRefused);
    }
}
