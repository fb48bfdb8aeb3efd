package io.regent.broker.replica.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.IdleTopics;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdleTopicsTest {
    @TempDir
    Path directory;

    private TestBroker broker;

    @BeforeEach
    void start() {
        broker = new TestBroker(1, directory);
        for (String topic : List.of("orders", "archive", "empty")) {
            broker.topicIds.putIfAbsent(topic, Uuid.randomUuid());
            for (int partition = 0; partition < 2; partition++) {
                broker.leaderAndIsr(TestBroker.state(1, 0, 0, List.of(1))
                        .setTopicName(topic)
                        .setPartitionIndex(partition));
            }
        }
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    @Test
    void noTopicIsIdleBeforeTheFirstAppend() {
        assertThat(idle()).isEmpty();
    }

    @Test
    void aTopicIsIdleIfNoneOfItsPartitionsHadAnAppendWhileOthersDid() {
        append("archive", 0);
        append("orders", 0);
        broker.time.sleep(60_000);
        append("orders", 1);

        assertThat(idle()).containsExactlyInAnyOrder("archive", "empty");
    }

    @Test
    void topicsDoNotBecomeIdleWhileAllWritesStandStill() {
        append("archive", 0);
        append("orders", 0);
        broker.time.sleep(60_000);

        assertThat(idle()).containsExactly("empty");
    }

    private Set<String> idle() {
        return IdleTopics.among(broker.replicas.partitions().online());
    }

    private void append(String topic, int partition) {
        broker.replicas
                .appends()
                .append(TestRecords.clientRequest(
                        (short) 1, 60_000, false, Map.of(new TopicPartition(topic, partition), TestRecords.batch("a"))))
                .join();
    }
}
