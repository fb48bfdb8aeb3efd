package io.regent.broker.api.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.junit.jupiter.api.Test;

class StreamsTopicCreationTest {
    private final List<Integer> requestSizes = new ArrayList<>();
    private final List<CompletableFuture<CreateTopicsResponse>> responses = new ArrayList<>();
    private final List<Runnable> afterBackoff = new ArrayList<>();
    private final StreamsTopicCreation creation = new StreamsTopicCreation(request -> {
        requestSizes.add(request.build().data().topics().size());
        responses.add(new CompletableFuture<>());
        return responses.getLast();
    });

    @Test
    void aFailureIsReportedUntilItsTopicsAreTriedAgain() {
        assertThat(create(topics(0, 5))).isEmpty();
        responses.getFirst().completeExceptionally(new TimeoutException("late"));
        assertThat(create(topics(0, 5))).contains("Creation failed: t0 (late), t1 (late), t2 (late) and 2 more.");
        assertThat(requestSizes).containsExactly(5);

        afterBackoff.forEach(Runnable::run);
        assertThat(create(topics(0, 5))).isEmpty();
        assertThat(requestSizes).containsExactly(5, 5);
    }

    @Test
    void manyTopicsAreRequestedInPartsAndEachOnce() {
        for (int heartbeat = 0; heartbeat < 3; heartbeat++) {
            assertThat(create(topics(0, StreamsTopicCreation.MAX_LIST_LENGTH + 7)))
                    .isEmpty();
        }
        assertThat(requestSizes).containsExactly(StreamsTopicCreation.MAX_LIST_LENGTH, 7);
    }

    @Test
    void groupsCannotFillTheQueueToTheController() {
        int limit = StreamsTopicCreation.MAX_REQUESTS;
        for (int group = 0; group <= limit; group++) {
            assertThat(create(topics(group, 1))).isEmpty();
        }
        assertThat(responses).hasSize(limit);

        responses.getFirst().complete(new CreateTopicsResponse(new CreateTopicsResponseData()));
        assertThat(create(topics(limit, 1))).isEmpty();
        assertThat(responses).hasSize(limit + 1);
    }

    @Test
    void aTopicWithTooManyKeysIsNotSent() {
        List<CreatableTopic> one = topics(0, 1);
        IntStream.rangeClosed(0, StreamsTopicCreation.MAX_LIST_LENGTH)
                .forEach(key -> one.getFirst().configs().add(new CreatableTopicConfig().setName("key" + key)));
        assertThat(create(one).orElseThrow()).contains("configuration keys");
        assertThat(responses).isEmpty();
    }

    private Optional<String> create(List<CreatableTopic> topics) {
        return creation.create(topics, partitions -> true, afterBackoff::add);
    }

    private static List<CreatableTopic> topics(int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(i -> new CreatableTopic().setName("t" + i).setNumPartitions(1))
                .toList();
    }
}
