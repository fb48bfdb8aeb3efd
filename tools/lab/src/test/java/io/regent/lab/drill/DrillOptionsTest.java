package io.regent.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.lab.drill.load.Acks;
import io.regent.lab.drill.load.DrillWorkload;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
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

    @ParameterizedTest
    @CsvSource({
        "--fault=kill, 2,",
        "--fault=second-kill, 1, 1",
        "--fault=double-kill --brokers=5, 1, 1",
        "--fault=double-kill --brokers=5 --replication-factor=5, 2, 1",
        "--fault=second-kill --brokers=5 --replication-factor=5 --min-insync-replicas=3, 3, 1"
    })
    void theMinimumIsrAllowsWritesDuringTheFault(String words, int ofTopic, String ofTransactionLog) {
        DrillOptions options = CommandLine.populateCommand(new DrillOptions(2), words.split(" ", -1));
        DrillPlan plan = options.plan(null, Optional.empty());

        assertThat(options.workload(plan).minInsyncReplicas()).isEqualTo(ofTopic);
        assertThat(options.shape(plan, false, Map.of()).overrides().get("transaction.state.log.min.isr"))
                .isEqualTo(ofTransactionLog);
    }

    @ParameterizedTest
    @CsvSource({
        "--fault=second-kill --brokers=2, use --brokers 3",
        "--fault=double-kill --replication-factor=2, use --replication-factor 3",
        "--fault=second-kill --min-insync-replicas=2, use --min-insync-replicas 1",
        "--fault=second-kill --mode=kraft --brokers=4, without a quorum: use --brokers 5",
        "--fault=double-kill --victim=leader, chooses its own victim",
        "--fault=double-kill --bootstrap-server=localhost:9092, cannot be used with --bootstrap-server",
        "--victims=2, use --fault double-kill or second-kill"
    })
    void twoKillsAreRefusedWhereTheyCannotWork(String words, String error) {
        assertThatThrownBy(() -> check(words)).hasMessageContaining(error);
    }

    @ParameterizedTest
    @CsvSource({"--fault=second-kill --mode=zookeeper", "--fault=double-kill --mode=kraft --brokers=5"})
    void twoKillsArePossibleOnKafka(String words) {
        assertThat(check(words)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"--fault=stop, ALL", "--acks=all, ALL", "--acks=1, LEADER"})
    void theProducerWaitsForAllReplicasUnlessAcksIsOne(String word, Acks acks) {
        DrillOptions options = CommandLine.populateCommand(new DrillOptions(2), word);

        assertThat(options.workload(options.plan(null, Optional.empty())).acks())
                .isEqualTo(acks);
    }

    @Test
    void aProducerWithoutAcknowledgementsIsRefused() {
        assertThatThrownBy(() -> check("--acks=0")).hasMessageContaining("--acks");
    }

    private static int check(String words) {
        return CommandLine.populateCommand(new DrillCommand(), ("--dry-run " + words).split(" ", -1))
                .call();
    }
}
