package io.regent.broker.cluster;

import static io.regent.broker.cluster.TieredReplicaRule.findings;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.Finding;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class TieredReplicaRuleTest {
    private static final Set<TopicPartition> FIRST = Set.of(new TopicPartition("orders", 0));
    private static final Set<TopicPartition> SECOND = Set.of(new TopicPartition("orders", 1));

    @Test
    void aReplicaWithALogIsAnErrorThatNamesIt() {
        Finding finding = findings(1, FIRST, FIRST, false).getFirst();

        assertThat(finding.level()).isEqualTo(Finding.Level.ERROR);
        assertThat(finding.message()).contains("orders-0");
    }

    @Test
    void aReplicaWithoutALogIsAnErrorOnlyOnNewDisks() {
        assertThat(findings(1, FIRST, SECOND, false)).extracting(Finding::level).containsExactly(Finding.Level.WARNING);
        assertThat(findings(1, FIRST, Set.of(), true))
                .extracting(Finding::level)
                .containsExactly(Finding.Level.ERROR);
    }

    @Test
    void aBrokerWithoutAssignedReplicasHasNoFinding() {
        assertThat(findings(1, Set.of(), FIRST, false)).isEmpty();
        assertThat(findings(1, Set.of(), Set.of(), true)).isEmpty();
    }

    @Test
    void manyReplicasAreCounted() {
        Set<TopicPartition> many = IntStream.range(0, 5_000)
                .mapToObj(i -> new TopicPartition("t" + i / 50, i % 50))
                .collect(Collectors.toSet());

        assertThat(findings(1, many, many, false).getFirst().message())
                .contains("50 partitions of t0, ", "100 topics in all")
                .hasSizeLessThan(1_000);
    }
}
