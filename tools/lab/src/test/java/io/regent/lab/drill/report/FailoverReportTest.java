package io.regent.lab.drill.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.lab.PromisedTable;
import io.regent.lab.ReportText;
import io.regent.lab.drill.fault.Expectation;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.load.Acks;
import io.regent.lab.drill.load.DrillWorkload;
import io.regent.lab.drill.load.RecordAudit;
import io.regent.lab.drill.system.BrokerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailoverReportTest {
    private static final long MS = 1_000_000;
    private static final DrillWorkload WORKLOAD =
            new DrillWorkload("t", 1, 2, (short) 3, 2, 200, Acks.ALL, false, false);

    private static FailoverResult drill(String name, long lost, long... gapsMs) {
        List<RoundResult> rounds =
                LongStream.of(gapsMs).mapToObj(gap -> round(gap, true)).toList();
        return result(name, lost, rounds);
    }

    private static FailoverResult result(String name, long lost, List<RoundResult> rounds) {
        RecordAudit verdict = new RecordAudit(1_000, new RecordAudit.Unknown(0, 0), lost, 0, 0, 0, 0, List.of());
        return new FailoverResult(
                name,
                new DrillResult(
                        name,
                        Optional.empty(),
                        WORKLOAD,
                        rounds,
                        List.of(0L, 0L),
                        verdict,
                        1_000,
                        Optional.empty(),
                        Optional.empty(),
                        List.of()));
    }

    private static RoundResult round(long gapMs, boolean elected) {
        List<TimelineEvent> moments = new ArrayList<>(List.of(
                new TimelineEvent(Stage.KILLED, 0, ""),
                new TimelineEvent(Stage.LEADERS_MOVED, (gapMs - 10) * MS, ""),
                new TimelineEvent(Stage.RECOVERED, gapMs * MS, ""),
                new TimelineEvent(Stage.RESTARTED, (gapMs + 500) * MS, ""),
                new TimelineEvent(Stage.REJOINED, (gapMs + 2_500) * MS, "")));
        if (elected) {
            moments.add(new TimelineEvent(Stage.ELECTED, gapMs / 2 * MS, ""));
        }
        return new RoundResult(
                "kill",
                "title",
                List.of(1, 2, 3),
                new Expectation(Expectation.Controller.EITHER, true, Expectation.NO_LIMIT, "rule"),
                new BrokerAddress(2, "127.0.0.1", 9093),
                new ActiveController(2, 1),
                List.of(1),
                moments,
                SampleDrills.gaps(10, gapMs),
                true,
                Optional.empty(),
                OptionalLong.empty());
    }

    private static List<String> cells(List<FailoverResult> results) {
        return ReportText.cells(FailoverReport.of(results));
    }

    @Test
    void eachSystemIsComparedWithTheFirst() {
        List<FailoverResult> results = List.of(
                drill("Regent", 0, 300, 200, 400),
                drill("ZooKeeper", 0, 17_400, 18_000, 17_100),
                drill("KRaft", 0, 12_000));
        assertThat(cells(results))
                .containsExactly(
                        "Figures",
                        "kill, median of 3 rounds (min to max)|Regent|ZooKeeper|Ratio|KRaft|Ratio",
                        "Longest wait for a write, ms|300 (200 to 400)|17,400 (17,100 to 18,000)|58.0|12,000|40.0",
                        "New controller elected after, ms|150 (100 to 200)|8,700 (8,550 to 9,000)|58.0|6,000|40.0",
                        "All leaders moved after, ms|290 (190 to 390)|17,390 (17,090 to 17,990)|60.0|11,990|41.3",
                        "All partitions writable after, ms|300 (200 to 400)|17,400 (17,100 to 18,000)|58.0|12,000|40.0",
                        "From restart until back in every ISR, ms|2,000 (2,000 to 2,000)|2,000 (2,000 to 2,000)|1.00|2,000|1.00",
                        "Records acknowledged|1,000|1,000|1,000",
                        "Records lost|0|0|0",
                        "Records duplicated|0|0|0",
                        "",
                        "Regent: Nothing acknowledged was lost.",
                        "ZooKeeper: Nothing acknowledged was lost.",
                        "KRaft: Nothing acknowledged was lost.");
    }

    @Test
    void aRollingRestartShowsItsStopsItsReturnsAndTheWhole() {
        FailoverResult result = result("Regent", 0, List.of(SampleDrills.restart()));

        assertThat(List.of(cells(List.of(result)), ReportText.cells(DrillReport.of(result.drill()))))
                .allSatisfy(cells -> assertThat(cells)
                        .contains(
                                "Stop of a broker, ms|20 (10 to 30)",
                                "Return of a broker, ms|80 (70 to 90)",
                                "Restart of all brokers, ms|300"));
    }

    @Test
    void whatNeverHappenedHasNoFigureAndNoRatio() {
        FailoverResult regent = result("Regent", 0, List.of(round(200, false)));
        FailoverResult kraft = result("KRaft", 0, List.of(round(12_000, true)));
        assertThat(cells(List.of(regent, kraft)))
                .contains("kill, one round|Regent|KRaft|Ratio", "New controller elected after, ms|-|6,000");
        assertThat(cells(List.of(regent))).noneMatch(line -> line.startsWith("New controller"));
    }

    @Test
    void aLossIsReportedForTheSystemThatLostRecords() {
        assertThat(cells(List.of(drill("Regent", 0, 200), drill("KRaft", 7, 9_000))))
                .contains("Regent: Nothing acknowledged was lost.", "KRaft: FAILED: 7 acknowledged records were lost.");
    }

    @Test
    void programsThatReadTheJsonFindEveryField() throws IOException {
        FailoverResult result = new FailoverResult("Regent", SampleDrills.withEveryField());
        PromisedTable.check("drill", DrillReport.of(result.drill()));
        PromisedTable.check("compare failover", FailoverReport.of(List.of(result)));
        PromisedTable.section("stage")
                .check(Stream.of(Stage.values()).map(Stage::name).toList());
    }
}
