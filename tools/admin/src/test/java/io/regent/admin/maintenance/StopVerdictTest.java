package io.regent.admin.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.operations.BrokerQueries;
import io.regent.admin.operations.ClusterSpace;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.health.DownServers;
import io.regent.common.HealthFinding;
import io.regent.controller.core.leadership.RestartCheck;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class StopVerdictTest {
    @Test
    void aZooKeeperServerThatIsDownIsNamedOnceAndTheStopStaysSafe() {
        HealthFinding down = DownServers.warning(2, 3, "host2:2181");
        HealthReport report =
                HealthReport.NONE.with(List.of(), List.of(down, new HealthFinding.Kind("sample", "{}").of("other")));
        StopVerdict verdict = new StopVerdict(
                new TreeSet<>(Set.of(1)),
                Set.of(),
                new RestartCheck(List.of(), List.of()),
                new ClusterSpace(
                        new BrokerQueries.Responses<>(new TreeMap<>(Map.of(1, report, 3, report)), new TreeMap<>())),
                Optional.empty(),
                List.of());

        assertThat(verdict.lines()).containsExactly("Stopping broker 1 is safe.", "Warning: " + down.sentence() + ".");
        assertThat(verdict.document()).containsEntry("safe", true).containsEntry("warnings", List.of(down.sentence()));
    }
}
