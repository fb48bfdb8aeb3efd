package io.regent.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.lab.drill.load.DrillWorkload;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class DrillOptionsTest {
    @ParameterizedTest
    @CsvSource({
        "--brokers=3, 12, 600",
        "--brokers=30, 30, 60",
        "--brokers=16 --fault=stop, 16, 800",
        "--brokers=16 --fault=znode, 16, 800",
        "--brokers=16 --expect=400ms, 16, 800",
        "--brokers=16 --fault=stop --expect=5s, 16, 32",
        "--brokers=15, 15, 750",
        "--brokers=30 --partitions=4, 4, 8",
        "--brokers=30 --rate=90, 30, 90",
        "--partitions=100, 100, 5000"
    })
    void theLoadIsSpreadOverAllBrokersUnlessItIsGiven(String words, int partitions, long rate) {
        DrillOptions options = CommandLine.populateCommand(new DrillOptions(2), words.split(" ", -1));
        DrillWorkload workload = options.workload(options.plan(null, Optional.empty()));

        assertThat(workload.partitions()).isEqualTo(partitions);
        assertThat(workload.recordsPerSecond()).isEqualTo(rate);
    }
}
