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
    private final WorkloadReport report = new WorkloadReport(List.of("Regent", "Kafka", "floor"), Optional.of("Kafka"));

    private Report whole() {
        return report.whole(new Invocation("regent", Instant.EPOCH, "a machine", "1"));
    }

    @Test
    void aRatioSaysHowMuchBetterRegentIs() {
        report.add(
                Workload.SMALL_3, "Regent", Map.of(Figure.THROUGHPUT, 9_000.0, Figure.CPU, 100.0, Figure.P99, 800.0));
        report.add(
                Workload.SMALL_3, "Kafka", Map.of(Figure.THROUGHPUT, 4_500.0, Figure.CPU, 325.0, Figure.P99, 1_200.0));
        report.add(Workload.SMALL_3, "floor", Map.of(Figure.CPU, 26.0));

        assertThat(ReportText.cells(whole()))
                .contains(
                        "throughput, a second|9,000|4,500|-|2.00",
                        "brokers' processor time for a request, µs|100|325|26|3.25",
                        "p99 at 1,500 requests a second, µs|800|1,200|-|1.50");
    }

    @Test
    void theCostAtAnEqualRateFollowsTheCostAtTheHighestRate() {
        report.add(Workload.OPENMESSAGING, "Regent", Map.of(Figure.CPU, 25.0, Figure.PACED_CPU, 150.0));
        report.add(Workload.OPENMESSAGING, "Kafka", Map.of(Figure.CPU, 30.0, Figure.PACED_CPU, 300.0));

        assertThat(ReportText.cells(whole()))
                .containsSequence(
                        "brokers' processor time for a record, µs|25|30|-|1.20",
                        "brokers' processor time for a record at 5,000 records a second, µs|150|300|-|2.00");
    }

    @Test
    void aPaceThatWasNotSustainedGivesNoLatencyAndNoRatio() throws IOException {
        report.add(Workload.SMALL_3, "Regent", Map.of(Figure.P99, 800.0));
        report.add(Workload.SMALL_3, "Kafka", Map.of(Figure.P99, Figure.NOT_SUSTAINED));

        assertThat(ReportText.cells(whole())).contains("p99 at 1,500 requests a second, µs|800|not sustained|-");
        JsonNode workload = new ObjectMapper().readTree(whole().json()).at("/workloads/0");
        assertThat(workload.findValuesAsText("p99Micros")).containsExactly("800.0");
        assertThat(workload.get("ratios")).isEmpty();
    }

    @Test
    void aRateIsMarkedOnlyIfTheClientsWereItsLimit() {
        report.add(Workload.OPENMESSAGING, "Regent", Map.of(Figure.SUSTAINED, 60_000.0, Figure.LOAD_BUSY, 97.0));
        report.add(
                Workload.OPENMESSAGING,
                "Kafka",
                Map.of(Figure.SUSTAINED, 20_000.0, Figure.LOAD_BUSY, 60.0, Figure.BUFFER_WAIT, 1.0));
        report.add(Workload.OPENMESSAGING, "floor", Map.of(Figure.THROUGHPUT, 9.0, Figure.BUFFER_WAIT, 50.0));

        assertThat(ReportText.cells(whole()))
                .contains(
                        "highest rate with a p99 below 500 ms, a second|60,000, clients' limit|20,000|-|3.00",
                        "throughput, a second|-|-|9, clients' limit");
    }

    @Test
    void aPeerThatSustainsNoRateGivesNoRatio() {
        report.add(Workload.OPENMESSAGING, "Regent", Map.of(Figure.SUSTAINED, 60_000.0));
        report.add(Workload.OPENMESSAGING, "Kafka", Map.of(Figure.SUSTAINED, Figure.NOT_SUSTAINED));

        assertThat(ReportText.cells(whole()))
                .contains("highest rate with a p99 below 500 ms, a second|60,000|not sustained|-");
    }

    @Test
    void theTableOfAnIdleClusterComparesProcessorTimeAndMemory() {
        report.add(Workload.IDLE, "Regent", Map.of(Figure.IDLE_CPU, 1_200.0, Figure.RESIDENT, 250.0));
        report.add(Workload.IDLE, "Kafka", Map.of(Figure.IDLE_CPU, 3_600.0, Figure.RESIDENT, 500.0));

        assertThat(ReportText.cells(whole()))
                .contains(
                        "processor time of the busiest broker, ms a minute|1,200|3,600|-|3.00",
                        "resident memory of the largest broker, MB|250|500|-|2.00");
    }

    @Test
    void aRatioOfWarmBrokersIsMarkedWhileKafkasCompilersStillRun() {
        report.add(Workload.SMALL_3, "Regent", Map.of(Figure.CPU, 50.0, Figure.YOUNG_CPU, 400.0));
        report.add(
                Workload.SMALL_3,
                "Kafka",
                Map.of(Figure.CPU, 900.0, Figure.YOUNG_CPU, 4_000.0, Figure.COMPILERS, 40.0));

        assertThat(ReportText.cells(whole()))
                .contains(
                        "brokers' processor time for a request, µs|50|900|-|18.00, Kafka not warm",
                        "after the start: processor time, µs|400|4,000|-|10.00");
    }

    @Test
    void programsThatReadTheJsonFindEveryField() throws IOException {
        for (Workload workload : Workload.values()) {
            report.add(workload, "Regent", Maps.toMap(List.of(Figure.values()), figure -> 1.0));
            report.add(workload, "Kafka", Maps.toMap(List.of(Figure.values()), figure -> 2.0));
        }

        PromisedTable.check("compare traffic", whole());
    }
}
