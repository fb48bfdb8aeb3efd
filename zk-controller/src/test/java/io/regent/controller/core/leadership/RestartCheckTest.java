package io.regent.controller.core.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.TestSettings;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.MinIsrOverrides;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestartCheckTest {
    private static final PartitionId PARTITION = new PartitionId("t", 0);

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        # case                                         | replicas | ISR   | min ISR | dead | marked | stopping | result
        one of three                                   | 1 2 3    | 1 2 3 | 2       |      |        | 1        | safe
        two of three                                   | 1 2 3    | 1 2 3 | 2       |      |        | 1 2      | at risk, below
        all three                                      | 1 2 3    | 1 2 3 | 1       |      |        | 1 2 3    | at risk, offline
        another lags                                   | 1 2 3    | 1 2   | 2       |      |        | 1        | at risk, below
        another is dead and still in the ISR           | 1 2 3    | 1 2 3 | 2       | 3    |        | 1        | at risk, below
        another is in maintenance                      | 1 2 3    | 1 2 3 | 2       |      | 3      | 1        | at risk, below
        its own mark does not hide the risk            | 1 2 3    | 1 2   | 2       |      | 1      | 1        | at risk, below
        the last in sync                               | 1 2 3    | 1     | 1       |      |        | 1        | at risk, offline
        a lagging replica makes nothing worse          | 1 2 3    | 1     | 2       |      |        | 2        | safe
        a dead broker makes nothing worse              | 1 2 3    | 1     | 2       | 1    |        | 1        | safe
        a broker without a replica                     | 1 2      | 1     | 2       |      |        | 3        | safe
        a single replica                               | 1        | 1     | 1       |      |        | 1        | never safe, offline
        as many replicas as the minimum                | 1 2      | 1 2   | 2       |      |        | 1        | never safe, below
        the minimum is capped                          | 1 2      | 1 2   | 3       |      |        | 1        | never safe, below
        only both together take it offline             | 1 2      | 1 2   | 2       |      |        | 1 2      | at risk, offline
        only with the marked one does it go offline    | 1 2      | 1 2   | 2       |      | 2      | 1        | at risk, offline
        """)
    void classifiesAPartition(
            String name,
            String replicas,
            String isr,
            int minIsr,
            String dead,
            String marked,
            String stopping,
            String result) {
        ClusterImage image = image(
                ids(replicas), ids(isr), Map.of(MinIsrOverrides.KEY, Integer.toString(minIsr)), ids(dead), Set.of());
        image = image.edit()
                .setOperations(Operations.NONE.withMarks(BrokerMarks.NONE.withMaintenance(Set.copyOf(ids(marked)), 0)))
                .image();

        assertThat(describe(RestartCheck.of(Set.copyOf(ids(stopping)), image, TestSettings.AMPLE_SPACE)))
                .isEqualTo(result);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        # case                              | ISR   | min ISR | short | stopping | result
        another is short                    | 1 2 3 | 2       | 3     | 2        | at risk, below
        the short one stops                 | 1 2 3 | 2       | 3     | 3        | safe
        enough others have room             | 1 2 3 | 1       | 3     | 2        | safe
        the last with room                  | 1 2 3 | 1       | 1 3   | 2        | at risk, below
        all are short                       | 1 2 3 | 2       | 1 2 3 | 1        | safe
        the ISR still needs the short one   | 1 2   | 2       | 1     | 1        | at risk, below
        """)
    void countsAReplicaOnAShortDiskAsMissing(
            String name, String isr, String minIsr, String lacking, int stopping, String result) {
        ClusterImage image = image(ids("1 2 3"), ids(isr), Map.of(MinIsrOverrides.KEY, minIsr), List.of(), Set.of());

        assertThat(describe(RestartCheck.of(
                        Set.of(stopping), image, (id, partition) -> ids(lacking).contains(id))))
                .isEqualTo(result);
    }

    @Test
    void appliesTheHighestStaticMinimumOfTheReplicasBrokers() {
        KnownBrokers known = new KnownBrokers(
                1, new TreeMap<>(Map.of(1, new KnownBrokers.Entry(1, 1), 3, new KnownBrokers.Entry(3, 2))));
        ClusterImage image = image(ids("1 2 3"), ids("1 2"), Map.of(), List.of(), Set.of());

        assertThat(RestartCheck.of(Set.of(1), image, TestSettings.AMPLE_SPACE).atRisk())
                .isEmpty();
        assertThat(RestartCheck.of(
                                Set.of(1), image.edit().setKnownBrokers(known).image(), TestSettings.AMPLE_SPACE)
                        .atRisk())
                .containsExactly(new RestartCheck.Risk(
                        PARTITION, Replicas.of(1, 2, 3), Replicas.of(1, 2), Replicas.of(2), Replicas.NONE, 2));
    }

    @Test
    void ignoresATopicThatIsBeingDeleted() {
        assertThat(describe(RestartCheck.of(
                        Set.of(1),
                        image(ids("1 2"), ids("1"), Map.of(), List.of(), Set.of("t")),
                        TestSettings.AMPLE_SPACE)))
                .isEqualTo("safe");
    }

    @ParameterizedTest
    @CsvSource({"3 4, 1 2, 'at risk, offline'", "1 2, 1 2 3, 'at risk, offline'", "1 3, 1 2, safe"})
    void countsBothOutcomesOfARunningReassignment(String stopping, String isr, String result) {
        ClusterImage image = image(ids("1 2"), ids(isr), Map.of(), List.of(), Set.of())
                .edit()
                .putBroker(new BrokerRegistration(4, 4, List.of(), Optional.empty(), -1, Map.of(), 0, 5))
                .setAssignment(PARTITION, Assignment.of(Replicas.of(1, 2)).reassignTo(Replicas.of(3, 4)))
                .image();
        assertThat(describe(RestartCheck.of(Set.copyOf(ids(stopping)), image, TestSettings.AMPLE_SPACE)))
                .isEqualTo(result);
    }

    @Test
    void countsTheTargetsThatAreDeadNow() {
        ClusterImage image = image(ids("1 2"), ids("1 2"), Map.of(), ids("3"), Set.of())
                .edit()
                .setAssignment(PARTITION, Assignment.of(Replicas.of(1, 2)).reassignTo(Replicas.of(3, 4)))
                .image();

        assertThat(describe(RestartCheck.of(Set.of(3, 4), image, TestSettings.AMPLE_SPACE)))
                .isEqualTo("at risk, offline");
    }

    private static String describe(RestartCheck check) {
        return Stream.concat(
                        check.atRisk().stream().map(risk -> "at risk, " + loss(risk)),
                        check.neverSafe().stream().map(risk -> "never safe, " + loss(risk)))
                .reduce(String::concat)
                .orElse("safe");
    }

    private static String loss(RestartCheck.Risk risk) {
        return risk.goesOffline() ? "offline" : "below";
    }

    private static List<Integer> ids(String text) {
        return text == null
                ? List.of()
                : Stream.of(text.split(" ")).map(Integer::valueOf).toList();
    }

    private static ClusterImage image(
            List<Integer> replicas,
            List<Integer> isr,
            Map<String, String> config,
            List<Integer> dead,
            Set<String> deleted) {
        List<BrokerRegistration> brokers = Stream.of(1, 2, 3)
                .filter(id -> !dead.contains(id))
                .map(id -> new BrokerRegistration(id, id, List.of(), Optional.empty(), -1, Map.of(), 0, 5))
                .toList();
        TopicImage topic = TopicImage.of(
                PARTITION.topic(),
                new TopicId(1, 1),
                config,
                0,
                new Assignment[] {Assignment.of(Replicas.of(replicas))},
                new PartitionState[] {PartitionState.first(isr.getFirst(), Replicas.of(isr), 1)});
        return ClusterImage.of(brokers, List.of(topic), deleted);
    }
}
