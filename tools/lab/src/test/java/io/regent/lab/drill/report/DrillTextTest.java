package io.regent.lab.drill.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.cli.common.VersionLine;
import io.regent.lab.ReportText;
import io.regent.lab.drill.fault.Expectation;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.load.Acks;
import io.regent.lab.drill.load.DrillWorkload;
import io.regent.lab.drill.load.RecordAudit;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.drill.transfer.TransferVerdict;
import io.regent.lab.group.GroupVerdict;
import io.regent.lab.report.AuditFigure;
import io.regent.lab.report.HtmlRenderer;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.TextRenderer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrillTextTest {
    private static final long MS = 1_000_000;
    private static final long LIMIT_MS = 1_000;
    private static final DrillWorkload WORKLOAD =
            new DrillWorkload("t", 1, 2, (short) 3, 2, 200, Acks.ALL, false, false);

    private static DrillResult result(RecordAudit verdict, boolean recovered) {
        return result(WORKLOAD, verdict, recovered);
    }

    private static DrillResult result(DrillWorkload workload, RecordAudit verdict, boolean recovered) {
        RoundResult round = round(160, recovered);
        return new DrillResult(
                "c",
                Optional.empty(),
                workload,
                List.of(round),
                List.of(10 * MS, 160 * MS),
                verdict,
                100,
                Optional.empty(),
                Optional.empty(),
                List.of());
    }

    private static RoundResult round(long gapMs) {
        return round(gapMs, true);
    }

    private static RoundResult round(long gapMs, boolean recovered) {
        return new RoundResult(
                "kill",
                "title",
                List.of(1, 2, 3),
                new Expectation(Expectation.Controller.EITHER, true, LIMIT_MS, "rule"),
                new BrokerAddress(2, "127.0.0.1", 9093),
                new ActiveController(2, 1),
                List.of(1),
                List.of(new TimelineEvent(Stage.KILLED, 0, "broker 2")),
                SampleDrills.gaps(10, gapMs),
                recovered,
                Optional.empty(),
                OptionalLong.empty());
    }

    private static List<String> text(DrillResult result) {
        return TextRenderer.lines(DrillReport.of(result));
    }

    private static RecordAudit verdict(long lost, long foreign) {
        return new RecordAudit(100, new RecordAudit.Unknown(3, 1), lost, 0, 0, 0, foreign, List.of());
    }

    @Test
    void aPlainDrillPrintsOnlyItsWaitItsRecordsAndItsVerdict() {
        assertThat(ReportText.cells(DrillReport.of(SampleDrills.drill("Regent", 0, SampleDrills.kill(160, 12)))))
                .containsExactly(
                        "Figures",
                        "Longest wait for a write|160 ms",
                        "Records acknowledged|7,080",
                        "Records lost|0",
                        "Records duplicated|0",
                        "",
                        "kill: as expected, writes waited up to 160 ms (limit: 20000 ms)",
                        "Nothing acknowledged was lost.");
    }

    @Test
    void everyUnusualCountOfRecordsShowsEvenIfOnlyOneSystemHasIt() {
        DrillResult bad =
                result(new RecordAudit(107, new RecordAudit.Unknown(3, 1), 7, 2, 4, 5, 6, List.of("0:9")), true);
        DrillResult good = SampleDrills.drill("Regent", 0, SampleDrills.kill(160, 2));

        assertThat(ReportText.cells(DrillReport.of(bad)))
                .containsSubsequence(
                        "Records acknowledged|107",
                        "Records consumed by the group|100",
                        "Records not acknowledged|3",
                        "Not acknowledged, but in the log|1",
                        "Records lost|7",
                        "Lost by all replicas in a power cut|2",
                        "Records duplicated|4",
                        "Records reordered|5",
                        "Records not written by this drill|6",
                        "Lost records include: 0:9");
        assertThat(ReportText.cells(DrillReport.outcome(bad)))
                .contains("Lost records include: 0:9")
                .endsWith(DrillText.conclusion(bad));
        assertThat(ReportText.cells(
                        FailoverReport.of(List.of(new FailoverResult("good", good), new FailoverResult("bad", bad)))))
                .contains("Records consumed by the group|7,080|100", "Records reordered|0|5");
    }

    @Test
    void eachPartitionsWaitShowsAfterAMissedLimitOrWithoutARecovery() {
        assertThat(List.of(round(LIMIT_MS + 1), round(160, false)))
                .allSatisfy(round -> assertThat(text(SampleDrills.drill("Regent", 0, round)))
                        .anyMatch(line -> line.matches(" *partition +1 +" + round.longestGapMs() + " ms +█+")));
    }

    @Test
    void ofTheChecksOfTransactionsOnlyTheFailedOnesHaveARow() {
        DrillResult result =
                SampleDrills.with(result(verdict(0, 0), true), new TransferVerdict(Map.of(AuditFigure.SUM, -5L)));

        assertThat(ReportText.cells(DrillReport.of(result)))
                .containsSequence("Longest transaction, ms|0", "Change in the sum of all accounts|-5", "");
        assertThat(DrillReport.of(result).json()).contains("\"commitsLost\" : 0", "\"reordered\" : 0");
    }

    @Test
    void thePageNamesTheVersionThatTheCommandLinePrints() {
        assertThat(HtmlRenderer.text(DrillReport.of(result(verdict(0, 0), true)), Invocation.of(List.of())))
                .contains(new VersionLine().getVersion());
    }

    @Test
    void severalKillsHaveTheMedianOfTheirLongestGaps() {
        List<RoundResult> rounds = List.of(round(200), round(900), round(100), round(300));
        DrillResult result = new DrillResult(
                "c",
                Optional.empty(),
                WORKLOAD,
                rounds,
                List.of(900 * MS),
                verdict(0, 0),
                100,
                Optional.empty(),
                Optional.empty(),
                List.of());

        assertThat(text(result))
                .anyMatch(line -> line.matches(" *Longest wait, median of the rounds +250 ms"))
                .contains("kill: as expected, writes waited up to 250 ms (limit: 1000 ms); median of 4 rounds");
    }

    @Test
    void aDrillFailsWhenSomethingIsLostForeignOrTheClusterDoesNotRecover() {
        assertThat(result(verdict(0, 0), true).passed()).isTrue();
        assertThat(result(verdict(1, 0), true).passed()).isFalse();
        assertThat(result(verdict(0, 1), true).passed()).isFalse();
        assertThat(result(verdict(0, 0), false).passed()).isFalse();
        assertThat(DrillText.conclusion(result(verdict(1, 0), true))).startsWith("FAILED: 1 acknowledged");
    }

    @ParameterizedTest
    @CsvSource({"20, 0", "0, 3"})
    void duplicatedOrReorderedRecordsFailOnlyADrillWithAnIdempotentProducer(long duplicated, long reordered) {
        RecordAudit verdict =
                new RecordAudit(100, new RecordAudit.Unknown(0, 0), 0, 0, duplicated, reordered, 0, List.of());
        DrillResult idempotent = result(verdict, true);
        DrillResult withAcksOne =
                result(new DrillWorkload("t", 1, 2, (short) 3, 2, 200, Acks.LEADER, false, false), verdict, true);

        assertThat(idempotent.passed()).isFalse();
        assertThat(DrillText.conclusion(idempotent))
                .startsWith("FAILED")
                .contains(duplicated + " duplicated and " + reordered + " reordered");
        assertThat(withAcksOne.passed()).isTrue();
        assertThat(DrillText.conclusion(withAcksOne)).isEqualTo("Nothing acknowledged was lost.");
    }

    @Test
    void aDrillFailsWhenTheClusterDoesNotDoWhatItShould() {
        DrillResult late = new DrillResult(
                "c",
                Optional.empty(),
                WORKLOAD,
                List.of(round(LIMIT_MS + 1)),
                List.of(0L),
                verdict(0, 0),
                100,
                Optional.empty(),
                Optional.empty(),
                List.of());

        assertThat(late.passed()).isFalse();
        assertThat(text(late))
                .contains("kill: NOT as expected, a partition waited 1001 ms for a write (limit: 1000 ms)")
                .last()
                .asString()
                .startsWith("FAILED");
    }

    @Test
    void theLongestGapFillsTheBarAndNoBarIsEmpty() {
        assertThat(DrillText.gapBars(List.of(0L, 100 * MS))).satisfies(bars -> {
            assertThat(bars.get(1)).endsWith("0 ms  █");
            assertThat(bars.get(2)).endsWith("100 ms  " + "█".repeat(40));
        });
    }

    @Test
    void theFileForProgramsHoldsFiguresAndTimeline() {
        assertThat(DrillReport.of(result(verdict(0, 0), true)).json())
                .contains("\"longestGapMs\" : 160.0", "\"lost\" : 0", "\"stage\" : \"KILLED\"", "\"passed\" : true");
    }

    @Test
    void aDrillFailsWhenItsTransactionsDoNotHold() {
        DrillResult result =
                SampleDrills.with(result(verdict(0, 0), true), new TransferVerdict(Map.of(AuditFigure.SUM, -5L)));

        assertThat(result.passed()).isFalse();
        assertThat(text(result)).endsWith("FAILED: Change in the sum of all accounts: -5.");
    }

    @Test
    void aLostAssignmentFailsTheDrillAndIsInItsJson() {
        DrillResult good = SampleDrills.drill("Regent", 0, SampleDrills.kill(100, 2));
        GroupVerdict groups = new GroupVerdict(Map.of(AuditFigure.ASSIGNMENTS_LOST, 2L), Optional.empty());
        DrillResult result = new DrillResult(
                good.cluster(),
                good.security(),
                good.workload(),
                good.rounds(),
                good.longestGapsNanos(),
                good.verdict(),
                good.consumed(),
                good.transfers(),
                Optional.of(groups),
                List.of());

        assertThat(result.passed()).isFalse();
        assertThat(DrillText.conclusion(result)).isEqualTo("FAILED: Assignments that a coordinator lost: 2.");
        assertThat(DrillReport.of(result).json()).contains("\"assignmentsLost\" : 2");
    }
}
