package io.regent.controller.zk.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.event.Event.ObservedTopic;
import io.regent.metadata.PartitionId;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.Znode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is remembered and reported after topics have been read again. */
class CachedTopicsTest {

    private static final PartitionId SECOND = new PartitionId("orders", 1);

    private static final String WITHOUT_ID = "{\"version\":1,\"partitions\":{\"0\":[1]}}";
    private static final String ID = "WdYo0njZQ7q8V4Qbzl5IYA";
    private static final String WITH_ID = "{\"version\":3,\"topic_id\":\"" + ID + "\",\"partitions\":{\"0\":[1]}}";

    private long lastId;
    private final BadZnodes badZnodes = new BadZnodes();
    private final CachedTopics cached = new CachedTopics(badZnodes, new DirtyZnodes(), () -> new TopicId(1, ++lastId));

    private static Optional<Znode> znode(String path, String data) {
        return Optional.of(new Znode(path, data.getBytes(StandardCharsets.UTF_8), 0, 1, 0, 1, 0));
    }

    private void readTopic(String data) {
        cached.topicsRead(
                List.of("orders"),
                List.of(znode(TopicZnode.path("orders"), data), Optional.empty()),
                Set.of(),
                Map.of());
    }

    @BeforeEach
    void readTopicWithOneInvalidState() {
        readTopic("{\"version\":1,\"partitions\":{\"0\":[1],\"1\":[1]}}");
        cached.statesRead(List.of(SECOND), List.of(znode(PartitionStateZnode.path(SECOND), "garbage")));
        assertThat(cached.unreadable()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"version\":1,\"partitions\":{\"0\":[1]}}",
                "{\"version\":1,\"partitions\":{\"0\":[2],\"3\":[1]}}"
            })
    void theInvalidStateOfARemovedPartitionIsForgotten(String topic) {
        readTopic(topic);

        assertThat(cached.unreadable()).isEmpty();
        assertThat(badZnodes.count()).isZero();
    }

    @Test
    void onlyTheTopicIsReportedWhenItsZnodeIsInvalidToo() {
        readTopic("garbage");

        assertThat(cached.unreadable()).singleElement().asString().contains(TopicZnode.path("orders") + " ");
    }

    @Test
    void theInvalidStateOfAnExistingPartitionIsKept() {
        readTopic("{\"version\":1,\"partitions\":{\"0\":[2],\"1\":[2]}}");

        assertThat(cached.unreadable()).singleElement().asString().contains(PartitionStateZnode.path(SECOND));
    }

    @Test
    void anEqualZnodeOfAnotherTransactionIsAnotherTopic() {
        byte[] data = "{\"version\":1,\"partitions\":{\"0\":[1],\"1\":[1]}}".getBytes(StandardCharsets.UTF_8);
        Znode replaced = new Znode(TopicZnode.path("orders"), data, 0, 2, 0, 2, 0);

        assertThat(cached.topicsRead(
                        List.of("orders"), List.of(Optional.of(replaced), Optional.empty()), Set.of(), Map.of()))
                .singleElement()
                .extracting(ObservedTopic::idBefore, ObservedTopic::newId)
                .containsExactly(new TopicId(1, 1), new TopicId(1, 2));
    }

    @Test
    void aZnodeThatIsRepairedWithoutItsIdGetsThatIdAgain() {
        readRewritten(1, WITH_ID);
        readRewritten(1, "garbage");
        readRewritten(1, "more garbage");
        assertThat(cached.proposedTopicIds()).isEmpty();

        readRewritten(1, WITHOUT_ID);

        assertThat(cached.proposedTopicIds().get("orders")).hasToString(ID);
    }

    @Test
    void aTopicThatReplacesAnInvalidOneGetsAnotherId() {
        readRewritten(1, WITH_ID);
        readRewritten(1, "garbage");

        readRewritten(2, WITHOUT_ID);

        assertThat(cached.proposedTopicIds()).containsEntry("orders", new TopicId(1, 2));
    }

    @Test
    void aNewTopicThatIsInvalidWhenFirstReadDoesNotGetTheIdOfTheDeletedOne() {
        readRewritten(1, WITH_ID);
        readRewritten(2, "garbage");

        readRewritten(2, WITHOUT_ID);

        assertThat(cached.proposedTopicIds()).containsEntry("orders", new TopicId(1, 2));
    }

    private void readRewritten(long czxid, String data) {
        Znode znode =
                new Znode(TopicZnode.path("orders"), data.getBytes(StandardCharsets.UTF_8), 1, czxid, 0, czxid, 0);
        cached.topicsRead(List.of("orders"), List.of(Optional.of(znode), Optional.empty()), Set.of(), Map.of());
    }
}
