package io.regent.broker.replica.serving;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.DelayedOperations;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DelayedDeleteRecordsTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 3);

    private final DelayedOperations operations = new DelayedOperations();
    private int checks;

    @AfterEach
    void stop() throws Exception {
        operations.close();
    }

    @Test
    void isDoneWhenTheLowWatermarkHasReachedTheOffset() {
        assertThat(DelayedDeleteRecords.result(PARTITION, 10, Optional.of(9L))).isEmpty();
        assertThat(DelayedDeleteRecords.result(PARTITION, 10, Optional.of(12L))).hasValueSatisfying(result -> {
            assertThat(result.errorCode()).isEqualTo(Errors.NONE.code());
            assertThat(result.partitionIndex()).isEqualTo(3);
            assertThat(result.lowWatermark()).isEqualTo(12);
        });
    }

    @Test
    void failsWhenThisBrokerDoesNotLeadAnyMore() {
        assertThat(DelayedDeleteRecords.result(PARTITION, 10, Optional.empty()))
                .hasValueSatisfying(
                        result -> assertThat(result.errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code()));
    }

    private DelayedDeleteRecords waitFor(Set<TopicPartition> all, Predicate<TopicPartition> isDone) {
        var request = new DelayedDeleteRecords(
                60_000,
                all,
                partition -> {
                    checks++;
                    return DelayedDeleteRecords.result(partition, 1, Optional.of(isDone.test(partition) ? 1L : 0L));
                },
                Map.of());
        operations.produce().tryCompleteElseWatch(request);
        return request;
    }

    @Test
    void theChecksOfARequestAreLinearInItsPartitions() {
        Set<TopicPartition> all = IntStream.range(0, 1_000)
                .mapToObj(index -> new TopicPartition("orders", index))
                .collect(Collectors.toSet());
        Set<TopicPartition> done = new HashSet<>();
        var request = waitFor(all, done::contains);

        for (TopicPartition partition : all) {
            assertThat(request.result()).isNotDone();
            done.add(partition);
            operations.checkAndCompleteAll(partition);
        }

        assertThat(request.result().resultNow().values())
                .hasSize(all.size())
                .allMatch(result -> result.lowWatermark() == 1);
        assertThat(checks).isLessThanOrEqualTo(3 * all.size());
    }

    @Test
    void aChangeBetweenTheFirstCheckAndTheWatchIsNotMissed() {
        var request = waitFor(Set.of(new TopicPartition("orders", 0)), partition -> checks > 1);

        assertThat(request.result().resultNow().values()).hasSize(1).allMatch(result -> result.lowWatermark() == 1);
    }
}
