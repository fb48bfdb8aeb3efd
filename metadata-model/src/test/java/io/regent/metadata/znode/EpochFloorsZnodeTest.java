package io.regent.metadata.znode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.metadata.Assignment;
import io.regent.metadata.EpochFloors;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EpochFloorsZnodeTest {

    @Test
    void theOldestDeletionIsForgottenFirstAlsoAfterALoad() throws Exception {
        EpochFloors floors = EpochFloors.NONE;
        for (int number = 0; number < EpochFloors.MAX_TOPICS; number++) {
            floors = floors.above(topic("t" + number, 0));
        }

        floors = reloaded(floors.above(topic("t0", 1))).above(topic("last", 0));

        assertThat(floors.byTopic())
                .hasSize(EpochFloors.MAX_TOPICS)
                .containsEntry("t0", 2)
                .containsKey("last")
                .doesNotContainKey("t1");
    }

    @Test
    void aFloorNeitherFallsNorOverflows() throws Exception {
        EpochFloors floors =
                EpochFloors.NONE.above(topic("t", Integer.MAX_VALUE)).above(topic("t", 3));

        assertThat(reloaded(floors).of("t")).isEqualTo(EpochFloors.MAX_EPOCH);
    }

    @Test
    void versionOneIsReadUnlessAFloorIsNegative() throws Exception {
        String stored = "{\"version\":1,\"topics\":{\"orders\":3}}";

        assertThat(EpochFloorsZnode.decode(stored.getBytes(UTF_8)).of("orders")).isEqualTo(3);
        assertThatThrownBy(
                        () -> EpochFloorsZnode.decode(stored.replace("3", "-3").getBytes(UTF_8)))
                .isInstanceOf(BadZnodeException.class)
                .hasMessageContaining("'orders' is -3");
    }

    private static EpochFloors reloaded(EpochFloors floors) throws BadZnodeException {
        return EpochFloorsZnode.decode(EpochFloorsZnode.encode(floors));
    }

    private static TopicImage topic(String name, int leaderEpoch) {
        return TopicImage.of(
                name,
                TopicId.NONE,
                Map.of(),
                0,
                new Assignment[] {Assignment.of(Replicas.of(1))},
                new PartitionState[] {PartitionState.first(1, leaderEpoch, Replicas.of(1), 1)});
    }
}
