package io.regent.controller.search;

import static io.regent.controller.search.BrokerRules.KAFKA_3_9;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.search.Step.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Ties the model of Kafka to the histories that {@code KafkaModelIT} repeats on Kafka's processes. */
class KafkaHistoriesTest {

    private static final Path FILE = Path.of("..", "it-tests", "src", "test", "resources", "kafka-histories.txt");

    @Test
    void theModelPredictsTheHistoriesThatAreRepeatedOnKafka() throws IOException {
        for (String history : Files.readString(FILE).split("\n\n", -1)) {
            int minIsr = history.contains("min.insync.replicas=2") ? 2 : 1;
            boolean unclean = history.contains("unclean.leader.election.enable=true");
            Cluster cluster = Cluster.healthy(
                    new Setup(List.of(KAFKA_3_9, KAFKA_3_9, KAFKA_3_9), 2, minIsr, unclean, Setup.Variant.USUAL));
            List<String> lines =
                    history.lines().filter(line -> line.contains(" -> ")).toList();
            assertThat(lines).isNotEmpty();
            for (String line : lines) {
                String[] words = line.split(" ", 4);
                Kind kind = words[0].startsWith("WRITE") ? Kind.WRITE : Kind.valueOf(words[0]);
                cluster = afterFetches(cluster.after(new Step(kind, Integer.parseInt(words[1])))
                        .getFirst());
                assertThat(describe(cluster)).as("%s in%n%s", line, history).isEqualTo(words[3]);
            }
        }
    }

    /** Real followers cannot be held back, so they fetch after every step. */
    private static Cluster afterFetches(Cluster cluster) {
        return cluster.replicaNodes().stream()
                .filter(cluster::follows)
                .map(follower ->
                        cluster.after(new Step(Kind.FETCH, follower.id)).getFirst())
                .findFirst()
                .orElse(cluster);
    }

    private static String describe(Cluster cluster) {
        int controller = cluster.controller().owner();
        return "registered "
                + cluster.nodes().stream()
                        .filter(Node::hasSession)
                        .map(node -> node.id)
                        .toList()
                + ", controller " + (controller > 0 ? controller : -1)
                + ", leader " + cluster.state().leader()
                + ", ISR " + cluster.state().isr().stream().sorted().boxed().toList()
                + ", logs " + cluster.node(1).log + " " + cluster.node(2).log;
    }
}
