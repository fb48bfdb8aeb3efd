package io.regent.admin.health;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.api.report.HealthReport;
import io.regent.broker.health.DownServers;
import io.regent.common.HealthFinding;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HealthReportsTest {
    private static final HealthFinding.Kind SAMPLE = new HealthFinding.Kind("sample", "{}");

    private static final HealthReport HELD_UP = new HealthReport(false, List.of(SAMPLE.of("broker 1 holds up writes")));

    private static HealthReport afterAnObstacle(CompletableFuture<HealthReport> second) {
        return HealthReports.confirmed(
                        List.of(completedFuture(HELD_UP), second).iterator()::next, Duration.ofMillis(50))
                .join();
    }

    @Test
    void anObstacleThatPassesAtOnceIsNotReported() {
        assertThat(afterAnObstacle(completedFuture(HealthReport.NONE))).isEqualTo(HealthReport.NONE);
    }

    @Test
    void anObstacleIsReportedIfItLastsOrTheBrokerStopsResponding() {
        assertThat(afterAnObstacle(completedFuture(HELD_UP))).isEqualTo(HELD_UP);
        assertThat(afterAnObstacle(new CompletableFuture<>())).isEqualTo(HELD_UP);
    }

    @Test
    void aSlowFollowerThatSeveralLeadersReportAppearsOnceWithItsLongestDelay() {
        HealthFinding.Kind slow = new HealthFinding.Kind("follower-slow", "broker {} takes {} ms");
        HealthReports reports = HealthReports.of(List.of(
                HealthReport.NONE.with(List.of(), List.of(slow.of(3, 900), slow.of(4, 200))),
                HealthReport.NONE.with(List.of(), List.of(slow.of(3, 2000), slow.of(4, 200)))));

        assertThat(reports.warnings()).containsExactly(slow.of(4, 200), slow.of(3, 2000));
    }

    @Test
    void aZooKeeperServerThatSeveralBrokersReportAppearsOnce() {
        HealthFinding second = DownServers.warning(2, 5, "host2:2181");
        HealthFinding fourth = DownServers.warning(4, 5, "host4:2181");
        HealthReports reports = HealthReports.of(List.of(
                HealthReport.NONE.with(List.of(), List.of(DownServers.withoutAddress(second))),
                HealthReport.NONE.with(List.of(), List.of(second, fourth)),
                HealthReport.NONE.with(List.of(), List.of(DownServers.warning(1, 5, "host2:2181")))));

        assertThat(reports.warnings()).containsExactly(second, fourth);
    }

    @Test
    void aFindingThatSeveralBrokersReportAppearsOnceWithItsHighestLevel() {
        HealthFinding.Kind held = new HealthFinding.Kind("held", "{} is held");
        HealthReport warns = HealthReport.NONE.with(List.of(), List.of(held.of("a"), held.of("b")));
        HealthReport fails = HealthReport.NONE.with(List.of(held.of("b")), List.of(held.of("a")));
        HealthReports reports = HealthReports.of(List.of(warns, fails, fails));

        assertThat(reports.problems()).containsExactly(held.of("b"));
        assertThat(reports.warnings()).containsExactly(held.of("a"));
    }
}
