package io.regent.cli.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.replicas.PlanWriter;
import io.regent.cli.operations.CommandCluster;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.Assignment;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.Throttle;
import io.regent.metadata.TopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plans on bad days, with four brokers and {@code min.insync.replicas=2}. Each test leaves all of them live and
 * unmarked.
 */
@Tag("thorough")
class StuckPlansTest {
    @TempDir
    static Path directory;

    private static CommandCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new CommandCluster(directory, 4);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @Test
    void aNewPlanReplacesTheDeadTargetOfAStuckOne() throws Exception {
        beginSlowMove("stuck", List.of(1, 4), List.of(3, 4));
        cluster.stop(4);
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.run("replicas status").out())
                        .contains(": stuck", "Time left: unknown", "Healing: broker 4 is dead"));
        Path file = directory.resolve("next.json");
        PlanWriter.write(file, List.of(), new TreeSet<>());
        assertThat(cluster.run("replicas apply " + file).out()).contains("stays open", "regent replicas cancel");

        cluster.run("replicas plan --topic stuck --replace 4:2 --output " + file)
                .exitsWith(0);
        assertThat(cluster.run("replicas apply " + file + " --wait")
                        .exitsWith(0)
                        .out())
                .contains("It replaces the stuck plan");

        assertThat(assignment("stuck")).isEqualTo(Assignment.of(Replicas.of(3, 2)));
        cluster.start(4);
        cluster.run("maintenance leave 4").exitsWith(0);
    }

    @Test
    void theTwoTargetsOfAMoveCannotBothEnterMaintenance() throws Exception {
        beginSlowMove("moving", List.of(1, 2), List.of(3, 4));
        cluster.run("maintenance enter 3").exitsWith(0);

        assertThat(cluster.run("maintenance enter 4").exitsWith(1).out()).contains("moving-0 would go offline");

        cluster.run("replicas cancel").exitsWith(0);
        cluster.run("maintenance leave 3").exitsWith(0);
    }

    @Test
    void aLowerDefaultRateStaysInForceAndIsNamed() throws Exception {
        setDefaultRate(AlterConfigOp.OpType.SET);
        assertThat(beginSlowMove("limited", List.of(1, 2), List.of(1, 3)))
                .contains("limited to 500 B/s by the default for all brokers");

        assertThat(cluster.run("replicas status --json")
                        .json()
                        .at("/plan/limitInForceBytesPerSecond")
                        .asLong())
                .isEqualTo(500);
        assertThat(cluster.operated().znodes().throttlesOfOpenPlan().get().get("/config/brokers/1"))
                .containsEntry(Throttle.LEADER_RATE, new Throttle("500", Optional.empty()));

        cluster.run("replicas cancel").exitsWith(0);
        setDefaultRate(AlterConfigOp.OpType.DELETE);
    }

    @Test
    void aRefusalNamesItsOverrideAndThatNamesTheRisk() throws Exception {
        cluster.createTopic("single", Map.of(), List.of(List.of(1)));
        Path file = directory.resolve("grow.json");
        String plan = "replicas plan --topic single --replication-factor 3 --output " + file;
        assertThat(cluster.run(plan).exitsWith(1).out()).contains("--accept refused-writes");
        cluster.run(plan + " --accept refused-writes").exitsWith(0);
        cluster.run("replicas apply " + file).exitsWith(1);

        assertThat(cluster.run("replicas apply " + file + " --force --wait")
                        .exitsWith(0)
                        .out())
                .contains("refuse acks=all");

        assertThat(assignment("single").replicas().size()).isEqualTo(3);
    }

    @Test
    void aBrokerIsDrainingUntilItIsEmptyAndRepeatingLeaveDoesNotReleaseIt() throws Exception {
        cluster.createTopic("left", Map.of(), List.of(List.of(1, 2, 4)));
        OperationZnodes.Stored stored = cluster.operated().read();
        cluster.operated().setMarks(stored, stored.marks().withDrained(Set.of(4)));

        cluster.run("maintenance enter 4").exitsWith(0);
        cluster.run("maintenance leave 4").exitsWith(0);
        cluster.run("maintenance leave 4").exitsWith(0);

        assertThat(cluster.run("replicas status").out())
                .containsPattern("Broker 4: draining, \\d left")
                .doesNotContain("Drained");
        assertThat(cluster.run("maintenance status").out()).containsPattern("draining, \\d left");
        cluster.run("replicas release 4").exitsWith(0);
    }

    @Test
    void aFailedDirectoryIsNamedAndItsReplicasAreReplaced() throws Exception {
        cluster.createTopic("broken", Map.of(), List.of(List.of(1, 4)));
        cluster.stop(4);
        cluster.startWithFailedDirectory(4);
        String failure = "A log directory of broker 4 has failed";
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.run("maintenance leave 4 --timeout 1s")
                                .exitsWith(1)
                                .out())
                        .contains(failure));
        Path file = directory.resolve("broken.json");

        assertThat(cluster.run("replicas plan --topic broken --replace 1:2 --output " + file)
                        .exitsWith(0)
                        .out())
                .contains(failure);
        cluster.run("replicas apply " + file + " --wait").exitsWith(0);

        assertThat(assignment("broken").replicas().toList()).containsExactlyInAnyOrder(2, 3);
        cluster.stop(4);
        cluster.start(4);
        cluster.run("maintenance leave 4").exitsWith(0);
    }

    /** Returns what {@code apply} has printed. */
    private static String beginSlowMove(String topic, List<Integer> from, List<Integer> to) throws Exception {
        cluster.createTopic(topic, Map.of(), List.of(from));
        try (var producer =
                new KafkaProducer<>(cluster.clientSettings(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 20; i++) {
                producer.send(new ProducerRecord<>(topic, new byte[900_000])).get();
            }
        }
        Path file = directory.resolve(topic + ".json");
        PlanWriter.write(
                file,
                List.of(new Move(new PartitionId(topic, 0), TopicId.NONE, Replicas.of(from), Replicas.of(to), 0)),
                new TreeSet<>());
        String printed = cluster.run("replicas apply " + file + " --rate 1kB")
                .exitsWith(0)
                .out();
        await().atMost(CommandCluster.TIMEOUT).until(() -> assignment(topic).isReassigning());
        return printed;
    }

    private static Assignment assignment(String topic) {
        return cluster.operated().image().assignment(new PartitionId(topic, 0));
    }

    private static void setDefaultRate(AlterConfigOp.OpType operation) throws Exception {
        cluster.admin()
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, ""),
                        List.of(new AlterConfigOp(new ConfigEntry(Throttle.LEADER_RATE, "500"), operation))))
                .all()
                .get();
    }
}
