package io.regent.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ActiveController;
import io.regent.lab.PromisedTable;
import io.regent.lab.ReportText;
import io.regent.lab.drill.report.DrillResult;
import io.regent.lab.drill.report.RoundResult;
import io.regent.lab.drill.report.SampleDrills;
import io.regent.lab.group.GroupCrowd;
import io.regent.lab.report.HtmlRenderer;
import io.regent.lab.report.Invocation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    private static final SystemResult REGENT = SampleComparison.system("Regent", ElectionMethod.REGENT, 250, 0);

    private static final Invocation INVOCATION = Invocation.of(List.of());

    private static List<String> cells(Comparison comparison) {
        return ReportText.cells(ComparisonReport.of(comparison, INVOCATION));
    }

    @Test
    void programsThatReadTheJsonFindEveryField() throws IOException {
        List<Scenario> all = List.of(Scenario.values());
        SystemResult kraft = SampleComparison.system("KRaft", ElectionMethod.KRAFT, 250, 0);
        RoundResult[] rounds =
                all.stream().map(scenario -> SampleDrills.kill(99_000, 2)).toArray(RoundResult[]::new);
        DrillResult lossy = SampleDrills.drill("KRaft", 1, rounds);
        SystemResult system = new SystemResult(
                "KRaft",
                ElectionMethod.KRAFT,
                kraft.footprint(),
                kraft.metadata(),
                all,
                Optional.of(lossy),
                Optional.empty());

        PromisedTable.check("compare", ComparisonReport.of(new Comparison(List.of(system), all, 1), INVOCATION));
    }

    @Test
    void programsThatReadTheJsonOfGroupsFindEveryField() throws IOException {
        var round = new GroupsTrial.Result(new GroupCrowd.Times(1, 2), 3, 4, 5, 6, 7);
        var series = new GroupsReport.Series("Regent", new GroupCrowd.Shape("large", 6, 1, 2), List.of(round));

        PromisedTable.check("compare groups", GroupsReport.of(List.of(series), Duration.ofSeconds(1)));
    }

    @Test
    void systemsStandSideBySideWithTheMediansOfEachDrill() {
        assertThat(cells(
                        SampleComparison.of(REGENT, SampleComparison.system("KRaft", ElectionMethod.KRAFT, 11_200, 0))))
                .containsSubsequence(
                        "Stored in|ZooKeeper|__cluster_metadata",
                        "Controller epoch|1 → 5|1 → 5",
                        "Voters|-|1, 2, 3",
                        "Final leader epochs|2 to 4|2 to 4",
                        "One ZooKeeper, resident|80 MB|none",
                        "The controller is killed|125 ms|5,600 ms",
                        "Longest wait for a write|Regent|KRaft",
                        "The controller is killed|250 ms|11,200 ms",
                        "The controller hangs|2,500 ms|2,500 ms");
    }

    @Test
    void theReportSaysWhatTheRecordsAndThePowerCutDoNotMeasure() {
        assertThat(cells(SampleComparison.of(REGENT))).contains("Records (the runs differ in length)|Regent");
        assertThat(Scenario.POWER_CUT.title).contains("is killed");
    }

    @Test
    void notesAndRowsAppearOnlyForTheDrillsAndSystemsThatRan() {
        SystemResult kraft = SampleComparison.system("KRaft", ElectionMethod.KRAFT, 250, 0);
        String[] optional = {"power-cut", "after a hang", "Voters", "mostly timeouts"};

        assertThat(String.join(" ", cells(new Comparison(List.of(REGENT), List.of(Scenario.CONTROLLER_KILLED), 1))))
                .doesNotContain(optional)
                .doesNotContain("power cut", "median");
        assertThat(String.join(" ", cells(new Comparison(List.of(REGENT, kraft), List.of(Scenario.values()), 1))))
                .contains(optional);
    }

    @Test
    void aLossFailsItAndSlownessDoesNot() {
        assertThat(SampleComparison.of(SampleComparison.system("slow", ElectionMethod.KRAFT, 99_000, 0))
                        .passed())
                .isTrue();
        assertThat(SampleComparison.of(REGENT, SampleComparison.system("lossy", ElectionMethod.KRAFT, 250, 1))
                        .passed())
                .isFalse();
    }

    @Test
    void aSystemThatDoesNotStartIsReportedBesideTheOthers() {
        SystemResult broken = new SystemTrial(
                        "KRaft",
                        ElectionMethod.KRAFT,
                        () -> {
                            throw new CommandFailure("broker 1 did not start");
                        },
                        SampleComparison.SCENARIOS,
                        2)
                .run(task -> {});
        Comparison comparison = SampleComparison.of(REGENT, broken);

        assertThat(comparison.passed()).isFalse();
        assertThat(cells(comparison))
                .contains("The controller is killed|250 ms|-", "KRaft: FAILED: broker 1 did not start");
        assertThat(HtmlRenderer.text(ComparisonReport.of(comparison, INVOCATION), INVOCATION))
                .contains("KRaft: FAILED: broker 1 did not start")
                .doesNotContain("Nothing acknowledged");
        assertThat(ComparisonReport.of(comparison, INVOCATION).json()).contains("\"failure\" : \"FAILED: broker 1");
    }

    @Test
    void theEstimateFollowsThePaceSoFar() {
        Progress progress = new Progress(
                List.of(new Progress.Task("a", 120), new Progress.Task("b", 155), new Progress.Task("c", 25)));

        assertThat(progress.line(0, Duration.ZERO)).containsSubsequence("1 of 3", "about 5 min left", "a");
        assertThat(progress.line(1, Duration.ofMinutes(2))).contains("about 3 min left");
        assertThat(progress.line(1, Duration.ofMinutes(6))).contains("about 6 min left");
        assertThat(progress.line(2, Duration.ofSeconds(275))).contains("about 30 s left");
    }

    @Test
    void eachResourceThatIsMissingIsNamed() {
        assertThat(new Resources(8_000, Path.of("/tmp"), 8_000, true).missing()).isEmpty();
        assertThat(new Resources(900, Path.of("/tmp"), 7, false).missing())
                .containsExactly(
                        "2048 MB of memory are needed, but only 900 are available",
                        "512 MB are needed in /tmp, but only 7 are available",
                        "6 free TCP ports are needed on the loopback address");
    }

    @Test
    void ofTheUsersClusterOnlyBrokersAreKilled() {
        assertThat(kills(Set.of(1, 2, 3), 2)).containsExactly(Scenario.CONTROLLER_KILLED, Scenario.LEADER_KILLED);
        assertThat(kills(Set.of(1, 2, 3), 100)).containsExactly(Scenario.LEADER_KILLED);
        assertThatThrownBy(() -> kills(Set.of(1, 2), 2)).hasMessageContaining("3 brokers or more");
    }

    private static List<Scenario> kills(Set<Integer> brokers, int controller) {
        return AgainstOptions.kills(
                List.of(Scenario.values()),
                new StoredMetadata(brokers, new ActiveController(controller, 1), new TreeMap<>(), List.of()));
    }
}
