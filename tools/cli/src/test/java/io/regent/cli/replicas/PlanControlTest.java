package io.regent.cli.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.operations.PlanReport;
import io.regent.admin.operations.PlanWatch;
import io.regent.admin.output.Output;
import io.regent.cli.operations.CommandCluster;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that steer a plan, against a controller that executes it. */
@Tag("thorough")
class PlanControlTest {
    private static final long SLOW_BYTES_PER_SECOND = 10_000;

    private static CommandCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new CommandCluster(directory, 2);
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    /** A plan that moves partition 0 of the topic from broker 1, which it marks as drained, to broker 2. */
    private static void store(String topic, PlanHead.Command command) {
        PlanHead head = new PlanHead(
                topic,
                PlanHead.Origin.OPERATOR,
                0,
                1,
                new TreeSet<>(),
                command,
                OptionalLong.of(SLOW_BYTES_PER_SECOND),
                1);
        Move move = new Move(new PartitionId(topic, 0), TopicId.NONE, Replicas.of(1), Replicas.of(2), 0);
        OperatedCluster operated = cluster.operated();
        assertThat(operated.await(operated.znodes()
                        .storePlan(
                                operated.read(),
                                new Plan(head, List.of(move)),
                                BrokerMarks.NONE.withDrained(Set.of(1)))))
                .isTrue();
    }

    /** With more data than the slow rate copies during a test. */
    private static void createTopic(String name) throws Exception {
        cluster.run("replicas release 1").exitsWith(0);
        cluster.createTopic(name, Map.of("min.insync.replicas", "1"), List.of(List.of(1)));
        try (var producer =
                new KafkaProducer<>(cluster.clientSettings(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int record = 0; record < 10; record++) {
                producer.send(new ProducerRecord<>(name, new byte[500_000])).get();
            }
        }
    }

    private static Replicas replicas(String topic) {
        return cluster.operated().image().assignment(new PartitionId(topic, 0)).replicas();
    }

    private static void awaitStatus(Predicate<PlanStatus> condition) {
        await().atMost(CommandCluster.TIMEOUT)
                .until(() ->
                        cluster.operated().read().status().filter(condition).isPresent());
    }

    private static PlanReport follow(String planId) {
        PrintWriter ignored = new PrintWriter(new StringWriter());
        return new PlanWatch(cluster.operated(), new Output(ignored, ignored, false), planId)
                .follow(CommandCluster.TIMEOUT);
    }

    @Test
    void aPausedPlanBeginsNoMoveAndFinishesWhenResumedAtAHigherRate() throws Exception {
        createTopic("paused");
        store("paused", PlanHead.Command.PAUSE);
        awaitStatus(status -> status.phase() == PlanStatus.Phase.PAUSED);
        assertThat(replicas("paused")).isEqualTo(Replicas.of(1));

        cluster.run("replicas resume").exitsWith(0);
        awaitStatus(status -> status.runningCount() == 1);
        for (int repeat = 0; repeat < 2; repeat++) {
            assertThat(cluster.run("replicas pause").exitsWith(0).out())
                    .contains("running moves finish", "paused-0", "10 kB/s");
        }
        assertThat(cluster.operated().read().head().orElseThrow().command()).isEqualTo(PlanHead.Command.PAUSE);

        JsonNode resumed =
                cluster.run("replicas resume --rate 1GB --json").exitsWith(0).json();
        assertThat(resumed.at("/plan/limitBytesPerSecond").asLong()).isEqualTo(1_000_000_000);
        assertThat(follow("paused").hasSucceeded()).isTrue();
        assertThat(replicas("paused")).isEqualTo(Replicas.of(2));
    }

    @Test
    void cancelRevertsTheRunningMoveRemovesTheThrottlesAndCannotBeUndone() throws Exception {
        createTopic("cancelled");
        store("cancelled", PlanHead.Command.RUN);
        awaitStatus(status -> status.runningCount() == 1);

        assertThat(cluster.run("replicas cancel").exitsWith(0).out()).contains("Broker 1: draining");

        assertThat(replicas("cancelled")).isEqualTo(Replicas.of(1));
        assertThat(cluster.operated().image().topic("cancelled").orElseThrow().config())
                .containsOnlyKeys("min.insync.replicas");
        assertThat(follow("cancelled").hasSucceeded()).isFalse();
        assertThat(cluster.run("replicas cancel --json")
                        .exitsWith(0)
                        .json()
                        .at("/plan/state")
                        .asText())
                .isEqualTo("cancelled");
        assertThat(cluster.run("replicas resume").exitsWith(1).err()).contains("is cancelled");
        assertThat(cluster.run("replicas release 1 --json").exitsWith(0).json())
                .hasToString("{\"released\":[1],\"drained\":[]}");
    }

    @Test
    void aPlanWithASkippedMoveHasNotSucceededAndStatusSaysWhy() {
        store("missing", PlanHead.Command.RUN);

        assertThat(follow("missing").hasSucceeded()).isFalse();
        assertThat(cluster.run("replicas status").exitsWith(0).out())
                .contains("finished", "missing-0: the topic does not exist");
    }
}
