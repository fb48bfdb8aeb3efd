package io.regent.it.failover.handover;

import static io.regent.it.failover.handover.PlannedChanges.BROKERS;
import static io.regent.it.failover.handover.PlannedChanges.SETTINGS;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.failover.handover.PlannedChanges.Cost;
import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures what planned changes of leaders cost producers. Each test prints its figures before it judges them.
 *
 * <p>The lines that begin with "Measured:" have the lost, failed and duplicate records, and the waits.
 */
@Tag("long")
@Tag("alone")
class HandoverCostsIT {
    private static final String TOPIC = "steady";
    private static final int RECORDS_PER_SECOND = 2_000;

    @TempDir
    private Path directory;

    @Test
    void noneOfFourClientsLosesARecord() throws Exception {
        WriterProgram[] programs = {
            WriterProgram.java28(),
            WriterProgram.librdkafka("acks=1"),
            WriterProgram.sarama(),
            WriterProgram.kafkaPython()
        };
        List<Cost> costs = new ArrayList<>();
        try (ItCluster cluster = ItCluster.start(3, SETTINGS);
                PlannedChanges changes = new PlannedChanges(cluster, directory)) {
            changes.start(RECORDS_PER_SECOND / programs.length, programs);
            for (int broker : BROKERS) {
                costs.addAll(changes.restart(broker));
                costs.addAll(changes.maintain(broker));
            }
            costs.addAll(changes.reassign());
        }
        Map<String, Tally> sums = new TreeMap<>();
        for (Cost cost : costs) {
            sums.merge(cost.client() + ", " + cost.way(), cost.tally(), Tally::plus);
            sums.merge(cost.client() + ", in total", cost.tally(), Tally::plus);
        }
        sums.forEach(HandoverCostsIT::print);
        assertThat(costs).filteredOn(cost -> cost.tally().lost() > 0).isEmpty();
    }

    @Test
    void aStopWith3000LeadersLosesNothing() throws Exception {
        int leaders = 3_000;
        WriterProgram program = WriterProgram.librdkafka("acks=1");
        try (ItCluster cluster = ItCluster.start(3, Settings.merged(SETTINGS, Map.of("min.insync.replicas", "1")))) {
            List<Integer> brokers = cluster.controllerFirst();
            int stopping = brokers.getLast();
            List<Integer> others = brokers.subList(0, 2);
            cluster.create(ItCluster.placed(
                    "wide",
                    IntStream.range(0, leaders)
                            .mapToObj(partition -> List.of(stopping, others.get(partition % 2)))
                            .toList()));
            cluster.create(ItCluster.placed(TOPIC, List.of(others, others.reversed())));
            try (TalliedLoad moving = new TalliedLoad(cluster, program, "wide", leaders, 1_000);
                    TalliedLoad staying = new TalliedLoad(cluster, program, TOPIC, 2, 200)) {
                moving.take();
                staying.take();
                moving.awaitSent(leaders);
                print("3,000 leaders, partitions that stay, before the stop", staying.take());

                long startNs = System.nanoTime();
                cluster.shutDown(stopping);
                print("3,000 leaders, the stop in ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));

                print("3,000 leaders, partitions that stay, during the stop", staying.take());
                Tally moved = moving.take();
                // These waits include the backlog that the writer builds up before the stop, on 3,000 new logs.
                print("3,000 leaders, partitions that move, before and during the stop", moved);
                assertThat(moved.lost()).isZero();
            }
        }
    }

    /** Without leader epochs in its log, a follower truncates to its high watermark at the end of each move. */
    @Test
    void plansLoseNothingOnKafkaWithAnOldFormat() throws Exception {
        Map<String, String> settings = Settings.merged(
                SETTINGS, Map.of("inter.broker.protocol.version", "2.8", "log.message.format.version", "0.10.2"));
        try (ItCluster cluster =
                        ItCluster.startZooKeeperFor(4, settings, new MixedLauncher().kafka("kafka-3.9", 1, 2, 3, 4));
                ControllerNode regent = new ControllerNode(cluster, directory)) {
            cluster.restore();
            cluster.create(ItCluster.placed(TOPIC, rotated(0)));
            regent.start();
            try (TalliedLoad load = new TalliedLoad(
                    cluster,
                    WriterProgram.librdkafka("acks=all"),
                    TOPIC,
                    rotated(0).size(),
                    200)) {
                load.take();
                for (int plan = 1; plan <= 6; plan++) {
                    Commands.run(
                                    "replicas",
                                    "apply",
                                    writePlan(rotated(plan)).toString(),
                                    "--wait",
                                    "--zookeeper=" + cluster.local().zooKeeperConnect())
                            .succeeded();
                    cluster.awaitMetadata(
                            "the new replicas lead",
                            TOPIC,
                            partitions -> partitions.stream()
                                    .allMatch(partition ->
                                            partition.leaderId.equals(Optional.of(partition.replicaIds.getFirst()))));
                }

                Tally tally = load.take();
                print("six plans on Kafka with the format of 0.10.2", tally);
                assertThat(tally.lost()).isZero();
            }
        }
    }

    /**
     * Returns the replicas of eight partitions on four brokers. Each turn leads from [1, 2, 3] to [4, 1, 2], or alike.
     */
    private static List<List<Integer>> rotated(int turns) {
        return IntStream.range(0, 8)
                .mapToObj(partition -> IntStream.range(0, 3)
                        .mapToObj(place -> Math.floorMod(partition + place - turns, 4) + 1)
                        .toList())
                .toList();
    }

    private Path writePlan(List<List<Integer>> replicas) throws IOException {
        return Files.writeString(
                directory.resolve("plan.json"),
                IntStream.range(0, replicas.size())
                        .mapToObj(partition -> "{\"topic\":\"%s\",\"partition\":%d,\"replicas\":%s}"
                                .formatted(TOPIC, partition, replicas.get(partition)))
                        .collect(Collectors.joining(",", "{\"version\":1,\"partitions\":[", "]}")));
    }

    private static void print(String name, Object figures) {
        System.out.println("Measured: " + name + ": " + figures);
    }
}
