package io.regent.view.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.metadata.PartitionMetadata;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReasonsTest {
    private static final Set<Integer> LIVE = Set.of(1, 3);

    /** Broker 2 is down; the replicas are 1, 2, 3. */
    @ParameterizedTest
    @CsvSource({
        "2, 1 2 3, 1, 1 3, broker 2 is down",
        "1, 1 2 3, 1, 1 3, broker 2 is down",
        "1, 1 3, 1, 1, broker 3 is no longer in sync",
        "1, 1, 1, 1 3, broker 3 is in sync again",
        "3, 1 3, 1, 1 3, the preferred replica leads again",
        "1, 1 3, 3, 3, broker 1 gave up the lead",
        "2, 2, 1, 1, 'no replica in sync was live: broker 1 leads, and records may be lost'",
        "2, 2, -1, 2, no live replica may lead: broker 2 is down",
        "-1, 3, 3, 3, broker 3 is back and leads"
    })
    void theReasonIsWhatTheControllerAnnouncedWithTheChange(
            int leaderBefore, String isrBefore, int leader, String isr, String reason) {
        assertThat(Reasons.of(
                        Optional.of(state(leaderBefore, isrBefore)), Optional.of(state(leader, isr)), LIVE::contains))
                .isEqualTo(reason);
    }

    @Test
    void theStartAndTheEndOfAReassignmentNameTheirBrokers() {
        Optional<PartitionMetadata> three = Optional.of(state(1, "1 2"));
        Optional<PartitionMetadata> two =
                Optional.of(new PartitionMetadata(0, 1, 1, 1, List.of(1, 2), List.of(1, 2), List.of()));

        assertThat(Reasons.of(two, three, LIVE::contains)).isEqualTo("broker 3 is added by a reassignment");
        assertThat(Reasons.of(three, two, LIVE::contains)).isEqualTo("broker 3 is removed by a reassignment");
    }

    private static PartitionMetadata state(int leader, String isr) {
        List<Integer> ids = Arrays.stream(isr.split(" ")).map(Integer::valueOf).toList();
        return new PartitionMetadata(0, leader, 1, 1, List.of(1, 2, 3), ids, List.of());
    }
}
