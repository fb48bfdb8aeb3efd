package io.regent.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.PromisedTable;
import io.regent.lab.ReportText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BenchReportTest {
    private static final ZooKeeperBaseline.Times BASELINE =
            new ZooKeeperBaseline.Times(250_000_000, 10_500_000_000L, 340_000_000);
    private static final BenchSettings SETTINGS =
            new BenchSettings(1_000, 50, 5, 1, 100, 0, Optional.of("1G"), Path.of("/tmp"), false, false, false);
    private static final ReceivedStateCheck.Result RIGHT = new ReceivedStateCheck.Result(1_000, 0, "");

    private static List<String> cells(ControllerTrial.Result... results) {
        return ReportText.cells(BenchReport.of(SETTINGS, List.of(), List.of(results)));
    }

    @Test
    void figuresStandBesideEachOtherWithTheirRatioAndWhatZooKeeperTakesAlone() {
        assertThat(cells(result("Regent", 1, RIGHT), result("Kafka", 40, RIGHT)))
                .containsSubsequence(
                        "One round|Regent|Kafka|Ratio|ZooKeeper alone",
                        "all brokers know every partition|900 ms|36.0 s|40.0|250 ms",
                        "Resident memory after a takeover|100 MB|4,000 MB|40.0",
                        "One AlterPartition: response received|-|-",
                        "Read all states with one getData each|10.5 s|10.5 s",
                        "takeover|1.0 ms / 2.0 ms / 3.0 ms|1.0 ms / 2.0 ms / 3.0 ms",
                        "Kafka: all 1000 states that brokers received match ZooKeeper");
    }

    @Test
    void oneAloneHasNoRatio() {
        assertThat(cells(result("Regent", 1, RIGHT))).startsWith("One round|Regent|ZooKeeper alone");
    }

    @Test
    void aSystemThatSentWrongStatesIsNamed() {
        assertThat(cells(result("Kafka", 1, new ReceivedStateCheck.Result(1_000, 3, "t-1 on broker 2"))))
                .contains(
                        "Kafka: FAILED: 3 of 1000 states that brokers received differ from ZooKeeper, for example: t-1 on broker 2");
    }

    @Test
    void nothingCheckedIsNotRight() {
        assertThat(new ReceivedStateCheck.Result(0, 0, "").passed()).isFalse();
        assertThat(RIGHT.passed()).isTrue();
    }

    @Test
    void allSamplesGoToTheJson() {
        assertThat(BenchReport.of(SETTINGS, List.of("on two cores"), List.of(result("Regent", 1, RIGHT)))
                        .json())
                .contains("\"partitions\" : 1000", "\"on two cores\"", "\"standbyToldMs\" : [ 800.0, 1000.0, 900.0 ]")
                .contains("\"residentMb\" : [ 100.0 ]", "\"multiReadsMs\" : 250.0", "\"harnessMs\" : 3");
    }

    @Test
    void programsThatReadTheJsonFindEveryField() throws IOException {
        Samples all = new Samples();
        for (ControllerFigure figure : ControllerFigure.values()) {
            all.add(figure, 1);
        }
        ControllerTrial.Result result = new ControllerTrial.Result(
                "Regent", all, BASELINE, Map.of("takeover", new CpuMeter.Used(1, 2, 3)), RIGHT);
        PromisedTable.check("compare controller", BenchReport.of(SETTINGS, List.of("a fact"), List.of(result)));
    }

    @Test
    void eventsThatDoNotHappenInTimeAreNamed() {
        AwaitedEvents awaited = new AwaitedEvents()
                .add("broker 1", CompletableFuture.completedFuture(5L))
                .add("broker 2", new CompletableFuture<>());
        assertThatThrownBy(() -> awaited.lastNanos(1, () -> {}))
                .isInstanceOf(CommandFailure.class)
                .hasMessage("timed out after 0 s: broker 2 not yet");
    }

    @Test
    void theLastEventCounts() {
        assertThat(new AwaitedEvents()
                        .add("broker 1", CompletableFuture.completedFuture(5L))
                        .add("broker 2", CompletableFuture.completedFuture(3L))
                        .lastNanos(1, () -> {}))
                .isEqualTo(5);
    }

    private static ControllerTrial.Result result(String name, double factor, ReceivedStateCheck.Result verification) {
        Samples samples = new Samples();
        samples.add(ControllerFigure.STANDBY_ALL_SENT, 800 * factor);
        samples.add(ControllerFigure.STANDBY_ALL_SENT, 1_000 * factor);
        samples.add(ControllerFigure.STANDBY_ALL_SENT, 900 * factor);
        samples.add(ControllerFigure.RESIDENT, 100 * factor);
        return new ControllerTrial.Result(
                name, samples, BASELINE, Map.of("takeover", new CpuMeter.Used(1, 2, 3)), verification);
    }
}
