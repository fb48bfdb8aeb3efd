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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DelayedPerPartitionTest {
    private final DelayedOperations operations = new DelayedOperations();
    private int checks;

    @AfterEach
    void stop() throws Exception {
        operations.close();
    }

    /** Its response is the number of partitions that are done. */
    private DelayedPerPartition<Boolean, Integer> waitFor(Set<TopicPartition> all, Predicate<TopicPartition> isDone) {
        DelayedPerPartition<Boolean, Integer> request = new DelayedPerPartition<>(60_000, all) {
            @Override
            Optional<Boolean> resultOf(TopicPartition partition) {
                checks++;
                return isDone.test(partition) ? Optional.of(true) : Optional.empty();
            }

            @Override
            Integer response(Map<TopicPartition, Boolean> results) {
                return results.size();
            }
        };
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

        assertThat(request.result()).isCompletedWithValue(all.size());
        assertThat(checks).isLessThanOrEqualTo(3 * all.size());
    }

    @Test
    void aChangeBetweenTheFirstCheckAndTheWatchIsNotMissed() {
        var request = waitFor(Set.of(new TopicPartition("orders", 0)), partition -> checks > 1);

        assertThat(request.result()).isCompletedWithValue(1);
    }
}
