package io.regent.broker.replica.fetcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.replica.fetcher.FollowerSession.Fetched;
import io.regent.broker.replica.fetcher.FollowerSession.Position;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FollowerSessionTest {
    private static final short NEWEST = ApiKeys.FETCH.latestVersion();
    private static final Uuid ID = new Uuid(7, 7);

    private record Name(Uuid topicId, String topic, int partition) {}

    /**
     * A leader's session as KIP-227 describes it. It reads requests from their bytes, and responds for all that it has.
     */
    private static final class Leader {
        private final Map<Name, Position> partitions = new LinkedHashMap<>();
        private boolean grants = true;
        private int sessions;
        private int id;
        private int epoch;

        FetchResponseData serve(FetchRequestData sent, short version) {
            var request =
                    new FetchRequestData(new ByteBufferAccessor(MessageUtil.toByteBuffer(sent, version)), version);
            if (request.sessionEpoch() == 0) {
                partitions.clear();
                id = grants ? ++sessions : 0;
                epoch = 0;
            } else if (request.sessionId() != id) {
                return new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code());
            }
            assertThat(request.sessionEpoch()).isEqualTo(epoch++);
            request.topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(each -> partitions.put(
                                    new Name(topic.topicId(), topic.topic(), each.partition()),
                                    new Position(
                                            topic.topicId(),
                                            each.currentLeaderEpoch(),
                                            each.fetchOffset(),
                                            each.lastFetchedEpoch(),
                                            each.logStartOffset(),
                                            false,
                                            false))));
            request.forgottenTopicsData()
                    .forEach(topic -> topic.partitions()
                            .forEach(each -> assertThat(
                                            partitions.remove(new Name(topic.topicId(), topic.topic(), each)))
                                    .isNotNull()));
            FetchResponseData response = new FetchResponseData().setSessionId(id);
            partitions.forEach((name, position) -> response.responses()
                    .add(new FetchableTopicResponse()
                            .setTopicId(name.topicId())
                            .setTopic(name.topic())
                            .setPartitions(List.of(new PartitionData()
                                    .setPartitionIndex(name.partition())
                                    .setHighWatermark(position.offset())))));
            return response;
        }
    }

    private final FollowerSession session = new FollowerSession(1_000);
    private final Leader leader = new Leader();

    private static TopicPartition orders(int partition) {
        return new TopicPartition("orders", partition);
    }

    private static Position at(long offset) {
        return new Position(ID, 1, offset, 1, 0, false, false);
    }

    /** @return the partitions that the request listed */
    private List<Integer> fetch() throws IOException {
        FetchRequestData request = session.nextRequest(NEWEST);
        session.accept(leader.serve(request, NEWEST));
        return request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(each -> each.partition())
                .toList();
    }

    @Test
    void aRequestListsOnlyWhatHasChanged() throws IOException {
        IntStream.range(0, 1_000).forEach(partition -> session.want(orders(partition), at(0)));
        assertThat(fetch()).hasSize(1_000);
        session.want(orders(3), at(0));
        assertThat(fetch()).isEmpty();

        session.want(orders(4), at(1));
        session.want(orders(5), new Position(ID, 1, 0, 1, 9, false, false));

        assertThat(fetch()).containsExactly(4, 5);
    }

    @Test
    void withoutASessionThePartitionThatAdvancedIsListedLast() throws IOException {
        leader.grants = false;
        IntStream.range(0, 3).forEach(partition -> session.want(orders(partition), at(0)));
        assertThat(fetch()).containsExactly(0, 1, 2);

        session.want(orders(0), at(1));

        assertThat(fetch()).containsExactly(1, 2, 0);
    }

    @Test
    void aResponseThatDoesNotFitTheRequestIsRefused() {
        session.want(orders(0), at(0));
        FetchResponseData response = leader.serve(session.nextRequest(NEWEST), NEWEST);
        response.responses().getFirst().setTopicId(new Uuid(8, 8));

        assertThatThrownBy(() -> session.accept(response)).hasMessageContaining("not requested");
        assertThatThrownBy(() -> session.accept(new FetchResponseData())).hasMessageContaining("0 of the 1");
        assertThatThrownBy(() -> session.accept(
                        new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_TOPIC_ID_ERROR.code())))
                .hasMessageContaining("FETCH_SESSION_TOPIC_ID_ERROR");
    }

    @ParameterizedTest
    @ValueSource(ints = {12, 13, 17})
    void theLeaderAlwaysHasWhatTheFollowerWants(int newestOfLeader) throws IOException {
        Random random = new Random(newestOfLeader);
        Map<TopicPartition, Position> wanted = new HashMap<>();
        int incremental = 0;
        for (int round = 0; round < 3_000; round++) {
            for (int changes = random.nextInt(5); changes > 0; changes--) {
                change(random, wanted);
            }
            assertThat(session.isEmpty()).isEqualTo(wanted.isEmpty());
            if (random.nextInt(30) == 0) {
                leader.id = 0;
                leader.grants = random.nextInt(4) > 0;
            }
            short version = (short) Math.min(newestOfLeader, session.newestVersion());
            FetchRequestData request = session.nextRequest(version);
            if (random.nextInt(30) == 0) {
                // The request or its response is lost.
                if (random.nextBoolean()) {
                    leader.serve(request, version);
                }
                session.reset();
                continue;
            }
            FetchResponseData response = leader.serve(request, version);
            List<Fetched> fetched = session.accept(response);
            if (response.errorCode() == Errors.NONE.code()) {
                incremental += request.sessionEpoch() > 0 ? 1 : 0;
                assertThat(leader.partitions).as("round %d", round).isEqualTo(asSent(wanted, version));
                assertThat(fetched)
                        .hasSameSizeAs(wanted.keySet())
                        .allMatch(each -> wanted.get(each.partition()).offset()
                                == each.data().highWatermark());
            }
        }
        assertThat(incremental).isGreaterThan(1_000);
    }

    private void change(Random random, Map<TopicPartition, Position> wanted) {
        int topic = random.nextInt(3);
        TopicPartition partition = new TopicPartition("topic-" + topic, random.nextInt(3));
        if (random.nextInt(3) == 0) {
            wanted.remove(partition);
            session.drop(partition);
            return;
        }
        Uuid id = random.nextInt(40) == 0 ? Uuid.ZERO_UUID : new Uuid(topic + 1, random.nextInt(2));
        Position position = new Position(
                id, random.nextInt(2), random.nextInt(4), random.nextInt(2) - 1, random.nextInt(2), false, false);
        wanted.put(partition, position);
        session.want(partition, position);
    }

    private static Map<Name, Position> asSent(Map<TopicPartition, Position> wanted, short version) {
        boolean named = version <= FollowerSession.LAST_VERSION_WITH_NAMES;
        Map<Name, Position> sent = new HashMap<>();
        wanted.forEach((partition, at) -> {
            Uuid id = named ? Uuid.ZERO_UUID : at.topicId();
            sent.put(
                    new Name(id, named ? partition.topic() : "", partition.partition()),
                    new Position(
                            id,
                            at.leaderEpoch(),
                            at.offset(),
                            at.lastFetchedEpoch(),
                            at.logStartOffset(),
                            false,
                            false));
        });
        return sent;
    }
}
