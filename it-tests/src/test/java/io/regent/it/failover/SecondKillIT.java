package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.NumberedTopic;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The sessions outlast the test, so only verdicts can move a role. */
@Tag("thorough")
class SecondKillIT {
    private static final int SESSION_MS = 3_600_000;

    @Test
    void theLastBrokerTakesOverWhenTheControllerAndThenItsSuccessorAreKilled() throws Exception {
        try (ItCluster cluster = ItCluster.startWithSessionsOf(SESSION_MS, 3, Map.of())) {
            NumberedTopic topic = new NumberedTopic(cluster, List.of(1, 2, 3), Map.of("min.insync.replicas", "1"));
            topic.write(10);

            for (int survivors : List.of(2, 1)) {
                int victim = cluster.controller().brokerId();
                cluster.kill(victim);
                cluster.awaitState(
                        "the failover", topic.name(), state -> !state.isr().contains(victim));

                topic.write(10);
                assertThat(topic.state().isr().toList())
                        .hasSize(survivors)
                        .contains(cluster.controller().brokerId());
            }
            topic.assertNothingLost();
        }
    }
}
