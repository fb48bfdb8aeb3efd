package io.regent.lab.traffic.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorkloadTest {
    @Test
    void theHelpNamesEveryWorkload() {
        assertThat(Workload.NAMES.split(", ", -1))
                .containsExactlyElementsOf(Workload.named(List.of("all")).stream()
                        .map(Workload::label)
                        .toList())
                .hasSameSizeAs(Workload.values());
    }

    @Test
    void anUnknownNameIsRefusedWithTheChoices() {
        assertThatThrownBy(() -> Workload.named(List.of("tail", "tial"))).hasMessageContainingAll("'tial'", "small-1");
    }

    @Test
    void wideRequestsCoverEachPartitionOnceAndGoToItsLeader() {
        List<Integer> covered = new ArrayList<>();
        for (int connection = 0; connection < Writes.WIDE.connections(); connection++) {
            int leader = connection;
            for (List<Integer> request : Writes.WIDE.requestsOf(connection, 3)) {
                assertThat(request).hasSize(50).allMatch(partition -> partition % 3 == leader);
                covered.addAll(request);
            }
        }
        assertThat(covered).hasSize(600).doesNotHaveDuplicates();
    }

    @Test
    void wideRequestsToOneBrokerNameFiftyPartitionsEachAndCoverAll() {
        List<List<Integer>> requests = Workload.WIDE_1.writes.requestsOf(0, Workload.WIDE_1.setup.brokers());

        assertThat(requests).allSatisfy(request -> assertThat(request).hasSize(50));
        assertThat(requests.stream().flatMap(List::stream)).hasSize(600).doesNotHaveDuplicates();
    }

    @Test
    void theSummariesOfKafkasToolsAreRead() {
        String produced = """
                900 records sent, 180.0 records/sec (0.17 MB/sec), 5.0 ms avg latency, 9.0 ms max latency.
                1000 records sent, 500.000000 records/sec (0.48 MB/sec), 5.10 ms avg latency, 9.00 ms max latency, 1 ms 50th, 1 ms 95th, 2 ms 99th, 9 ms 99.9th.
                """;
        String consumed = """
                start.time, end.time, data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec
                2026-01-01 10:00:00:000, 2026-01-01 10:00:01:000, 0.9537, 0.9537, 1000, 1000.0000, 750, 250, 3.8147, 4000.0000
                """;

        assertThat(ToolLoad.produced(produced, 1_000).nanos()).isEqualTo(2_000_000_000L);
        assertThat(ToolLoad.produced(produced, 1_000).micros().getMaxValue()).isEqualTo(2_000);
        assertThat(ToolLoad.consumed(consumed, 1_000).nanos()).isEqualTo(250_000_000L);
        assertThatThrownBy(() -> ToolLoad.consumed(consumed, 1_001))
                .hasMessageContaining("did not report 1001 records");
    }
}
