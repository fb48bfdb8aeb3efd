package io.regent.broker.cluster.insight;

import static org.assertj.core.api.Assertions.assertThat;

import com.yammer.metrics.core.Gauge;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.HealingReport;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.junit.jupiter.api.Test;

class OperationsMetricsTest {
    private Optional<OperationsState> state = Optional.empty();

    private static double gauge(String name) {
        return KafkaYammerMetrics.defaultRegistry().allMetrics().entrySet().stream()
                .filter(each -> each.getKey().getMBeanName().equals("kafka.controller:type=Operations,name=" + name))
                .mapToDouble(each -> (Double) ((Gauge<?>) each.getValue()).value())
                .findFirst()
                .orElseThrow();
    }

    private static Optional<OperationsState> state(PlanStatus.Phase phase) {
        PlanHead head = new PlanHead(
                "p", PlanHead.Origin.OPERATOR, 1, 10, new TreeSet<>(), PlanHead.Command.RUN, OptionalLong.empty(), 5);
        PlanStatus status = new PlanStatus(
                phase,
                3,
                1,
                List.of(),
                2,
                List.of(),
                List.of(),
                new PlanStatus.Transfer(0, 300, 1_000, 50, OptionalLong.empty()),
                List.of(),
                true,
                new TreeSet<>());
        HealingReport healing = new HealingReport(
                false,
                1,
                1,
                new TreeMap<>(Map.of(
                        4,
                        new HealingReport.DeadBroker(1, 1, 1, 1, 8, HealingReport.Verdict.DISABLED, false),
                        5,
                        new HealingReport.DeadBroker(1, 1, 1, 1, 2, HealingReport.Verdict.DELAYED, true))),
                Optional.of(new HealingReport.Estimate(new TreeSet<>(Set.of(4)), 7, 8, 900, List.of())));
        return Optional.of(new OperationsState(
                BrokerMarks.NONE.withMaintenance(Set.of(1, 2), 1),
                Optional.of(head),
                status,
                true,
                Optional.of(healing),
                List.of()));
    }

    @Test
    void theGaugesAreUnknownAtFirstAndThenFollowTheState() {
        OperationsMetrics metrics = new OperationsMetrics(() -> state);
        try (metrics) {
            assertThat(gauge("PlanMovesRemaining")).isNaN();

            state = state(PlanStatus.Phase.RUNNING);
            Map.of(
                            "PlanMovesRemaining",
                            6,
                            "PlanMovesRunning",
                            2,
                            "PlanMovesSkipped",
                            1,
                            "PlanBytesRemaining",
                            700,
                            "PlanBytesPerSecond",
                            50,
                            "MaintenanceBrokers",
                            2,
                            "HealingBlockedBrokers",
                            1,
                            "HealingPartitions",
                            7,
                            "HealingCopies",
                            8,
                            "HealingBytes",
                            900)
                    .forEach((name, value) -> assertThat(gauge(name)).as(name).isEqualTo(value.doubleValue()));
            assertThat(List.of("PlanStuck", "HealingDeadBrokers", "HealingFailedDirectoryBrokers"))
                    .allMatch(name -> gauge(name) == 1);

            state = state(PlanStatus.Phase.CANCELLED);
            assertThat(gauge("PlanMovesRemaining")).isZero();
            assertThat(gauge("PlanBytesRemaining")).isZero();
        }
    }
}
