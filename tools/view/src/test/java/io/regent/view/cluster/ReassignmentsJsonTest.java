package io.regent.view.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.admin.output.JsonText;
import io.regent.broker.cluster.insight.BrokerInsight.Reassignment;
import io.regent.view.FakeCluster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReassignmentsJsonTest {
    private final FakeCluster cluster = new FakeCluster();
    private final AtomicLong nowMs = new AtomicLong();
    private final ReassignmentsJson reassignments =
            new ReassignmentsJson(cluster.insight().reassignments(), nowMs::get);

    /** Broker 2 is added to a partition of 40 MB that broker 1 leads. */
    private JsonNode read(long atMs, List<Integer> live, long bytesDone, List<Integer> unmeasured) throws IOException {
        nowMs.set(atMs);
        cluster.announce(live, List.of(FakeCluster.state("orders", 0, 1, List.of(1), List.of(2, 1))));
        cluster.reassignments = List.of(
                new Reassignment("orders", 0, List.of(2), List.of(1), bytesDone, 40_000_000 - bytesDone, unmeasured));
        var move = reassignments.read().join().orElseThrow().getFirst();
        return new ObjectMapper().readTree(JsonText.of(ReassignmentsJson.of(move, cluster.metadata.current())));
    }

    @Test
    void theSecondReadingGivesTheRateAndTheTimeLeft() throws IOException {
        JsonNode first = read(0, List.of(1, 2), 2_000_000, List.of());
        assertThat(first.get("source").asInt()).isEqualTo(1);
        assertThat(first.get("bytesPerSecond").isNull()).isTrue();

        JsonNode second = read(4_000, List.of(1, 2), 10_000_000, List.of());
        assertThat(second.get("bytesPerSecond").asLong()).isEqualTo(2_000_000);
        assertThat(second.get("secondsLeft").asLong()).isEqualTo(15);
    }

    @Test
    void aMoveThatIsHeldUpSaysWhyAndHasNoTimeLeft() throws IOException {
        assertThat(read(0, List.of(1, 2), 0, List.of(2)).get("obstacle").asText())
                .isEqualTo("broker 2 has not reported the size of its replica");
        JsonNode withoutTarget = read(2_000, List.of(1), 5_000_000, List.of(2));
        assertThat(withoutTarget.get("obstacle").asText()).isEqualTo("broker 2 is down");
        assertThat(withoutTarget.get("secondsLeft").isNull()).isTrue();
        assertThat(read(4_000, List.of(2), 5_000_000, List.of(1))
                        .get("obstacle")
                        .asText())
                .contains("no leader");
    }
}
