package io.regent.lab.traffic.workload;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Maps;
import io.regent.lab.PromisedTable;
import io.regent.lab.ReportText;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.Report;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WorkloadReportTest {
    private final WorkloadReport report =
            new WorkloadReport(List.of("Regent", "Kafka", "KRaft", "floor"), Optional.of("Kafka"));

    private Report whole() {
        return report.whole(new Invocation("regent", Instant.EPOCH, "a machine", "1"));
    }

    private JsonNode firstWorkload() throws IOException {
        return new ObjectMapper().readTree(whole().json()).at("/workloads/0");
    }

    /** Adds figures that were measured once. */
    private void add(Workload workload, String system, Map<Figure, Double> figures) {
        report.add(workload, system, Maps.transformValues(figures, Score::of));
    }

    private void addFiveRounds() {
        Score own = new Score(10, List.of(10.0, 10.0, 10.0, 10.0, 10.0));
        Score kafka = new Score(40, List.of(30.0, 10.0, 100.0, 20.0, 40.0));
        Score floor = new Score(5, List.of(5.0, 5.0, 5.0, 5.0, 5.0));
        report.add(Workload.SMALL_3, "floor", Map.of(Figure.CPU, floor));
        report.add(Workload.SMALL_3, "Regent", Map.of(Figure.CPU, own, Figure.THROUGHPUT, kafka));
        report.add(Workload.SMALL_3, "Kafka", Map.of(Figure.CPU, kafka, Figure.THROUGHPUT, own));
    }

    @Test
    void theRatiosOfTheRoundsSayHowMuchBetterRegentIsThanEachOtherSystem() {
        addFiveRounds();

        assertThat(ReportText.cells(whole()))
                .contains("brokers' CPU time for a request, µs|10|40|5")
                .containsSequence(
                        "Ratios, above 1 if Regent is better: median (quartiles)|Kafka|floor",
                        "throughput, a second|3.00 (2.00 to 4.00)|-",
                        "brokers' CPU time for a request, µs|3.00 (2.00 to 4.00)|0.50 (0.50 to 0.50)",
                        "the same, from the sums of all rounds|4.00|0.50");
    }

    @Test
    void theJsonHasTheMedianAgainstKafkaAndTheQuartilesAgainstEachSystem() throws IOException {
        addFiveRounds();

        assertThat(firstWorkload().at("/ratios/cpuMicros").asDouble()).isEqualTo(3);
        assertThat(firstWorkload().get("comparisons").findValuesAsText("system"))
                .containsExactly("Kafka", "Kafka", "floor");
        assertThat(firstWorkload().at("/comparisons/1")).isEqualTo(new ObjectMapper().readTree("""
                {"system": "Kafka", "figure": "cpuMicros", "rounds": 5,
                 "median": 3.0, "lowerQuartile": 2.0, "upperQuartile": 4.0, "ofSums": 4.0}"""));
    }

    @Test
    void theCostAtAnEqualRateFollowsTheCostAtTheHighestRate() {
        add(Workload.OPENMESSAGING, "Regent", Map.of(Figure.CPU, 25.0, Figure.PACED_CPU, 150.0));
        add(Workload.OPENMESSAGING, "Kafka", Map.of(Figure.CPU, 30.0, Figure.PACED_CPU, 300.0));

        assertThat(ReportText.cells(whole()))
                .containsSequence(
                        "brokers' CPU time for a record, µs|25|30",
                        "brokers' CPU time for a record at 5,000 records a second, µs|150|300");
    }

    @Test
    void aPaceThatWasNotSustainedGivesNoLatencyAndNoRatio() throws IOException {
        add(Workload.SMALL_3, "Regent", Map.of(Figure.P99, 800.0));
        report.add(Workload.SMALL_3, "Kafka", Map.of(Figure.P99, Score.NOT_SUSTAINED));

        assertThat(ReportText.cells(whole())).last().isEqualTo("p99 at 1,500 requests a second, µs|800|not sustained");
        assertThat(firstWorkload().findValuesAsText("p99Micros")).containsExactly("800.0");
        assertThat(firstWorkload().get("ratios")).isEmpty();
        assertThat(firstWorkload().get("comparisons")).isEmpty();
    }

    @Test
    void aRateIsMarkedOnlyIfTheClientsWereItsLimit() {
        add(Workload.OPENMESSAGING, "Regent", Map.of(Figure.SUSTAINED, 60_000.0, Figure.LOAD_BUSY, 97.0));
        add(
                Workload.OPENMESSAGING,
                "Kafka",
                Map.of(Figure.SUSTAINED, 20_000.0, Figure.LOAD_BUSY, 60.0, Figure.BUFFER_WAIT, 1.0));
        add(Workload.OPENMESSAGING, "floor", Map.of(Figure.THROUGHPUT, 9.0, Figure.BUFFER_WAIT, 50.0));

        assertThat(ReportText.cells(whole()))
                .contains(
                        "highest rate with a p99 below 500 ms, a second|60,000, clients' limit|20,000|-",
                        "throughput, a second|-|-|9, clients' limit",
                        "highest rate with a p99 below 500 ms, a second|3.00|-");
    }

    @Test
    void aPeerThatSustainsNoRateGivesNoRatio() {
        add(Workload.OPENMESSAGING, "Regent", Map.of(Figure.SUSTAINED, 60_000.0));
        report.add(Workload.OPENMESSAGING, "Kafka", Map.of(Figure.SUSTAINED, Score.NOT_SUSTAINED));

        assertThat(ReportText.cells(whole()))
                .last()
                .isEqualTo("highest rate with a p99 below 500 ms, a second|60,000|not sustained");
    }

    @Test
    void theTableOfAnIdleClusterComparesCpuTimeAndMemory() {
        add(Workload.IDLE, "Regent", Map.of(Figure.IDLE_CPU, 1_200.0, Figure.RESIDENT, 250.0));
        add(Workload.IDLE, "Kafka", Map.of(Figure.IDLE_CPU, 3_600.0, Figure.RESIDENT, 500.0));

        assertThat(ReportText.cells(whole()))
                .contains(
                        "CPU time of the busiest broker, ms a minute|1,200|3,600",
                        "CPU time of the busiest broker, ms a minute|3.00",
                        "resident memory of the largest broker, MB|2.00");
    }

    @Test
    void aRatioOfWarmBrokersIsMarkedOnlyForAPeerWhoseCompilersStillRun() {
        add(Workload.SMALL_3, "Regent", Map.of(Figure.CPU, 50.0, Figure.YOUNG_CPU, 400.0));
        add(Workload.SMALL_3, "Kafka", Map.of(Figure.CPU, 900.0, Figure.YOUNG_CPU, 4_000.0, Figure.COMPILERS, 40.0));
        add(Workload.SMALL_3, "KRaft", Map.of(Figure.CPU, 100.0, Figure.COMPILERS, 4.0));

        assertThat(ReportText.cells(whole()))
                .contains(
                        "brokers' CPU time for a request, µs|18.00, not warm|2.00",
                        "after the start: CPU time, µs|10.00|-");
    }

    @Test
    void programsThatReadTheJsonFindEveryField() throws IOException {
        for (Workload workload : Workload.values()) {
            add(workload, "Regent", Maps.toMap(List.of(Figure.values()), figure -> 1.0));
            add(workload, "Kafka", Maps.toMap(List.of(Figure.values()), figure -> 2.0));
        }

        PromisedTable.check("compare traffic", whole());
    }
}
