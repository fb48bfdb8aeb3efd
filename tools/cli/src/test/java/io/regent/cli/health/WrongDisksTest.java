package io.regent.cli.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.StartupException;
import io.regent.cli.operations.CommandCluster;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker that has a partition's only replica starts with another broker's disk, or without its own. */
@Tag("thorough")
class WrongDisksTest {

    private static final Map<String, String> QUICK_STOP = Map.of("controlled.shutdown.enable", "false");
    private static final Map<String, String> ONE_COPY = Map.of("min.insync.replicas", "1");

    @TempDir
    private Path directory;

    @AutoClose
    private CommandCluster cluster;

    @Test
    void brokersWithEachOthersIdsAreRefusedAndStartUnderTheirOwnWithoutMetaProperties() throws Exception {
        start(3);
        topic("of-2", 2);
        topic("of-3", 3);
        for (int broker : List.of(2, 3)) {
            cluster.stop(broker);
            Files.delete(logs(broker).resolve("meta.properties"));
        }
        swap(logs(2), logs(3));

        assertThatThrownBy(() -> cluster.start(2))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("of-3-0", "Broker 3 has replicas of 1 of the 1 logs");
        assertThatThrownBy(() -> cluster.start(3)).hasMessageContaining("of-2-0");
        assertThat(check(2).exitsWith(1).out()).contains("log-dir-other-broker", "of-3-0");

        swap(logs(2), logs(3));
        // The log of an earlier topic with this name is in no danger.
        Files.writeString(
                Files.createDirectory(logs(2).resolve("of-3-0")).resolve("partition.metadata"),
                "version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAAg");
        assertThat(check(2).exitsWith(0).out()).doesNotContain("log-dir-other-broker", "log-missing");
        cluster.start(2);
        cluster.start(3);
        awaitEnd("of-2", 1);
        awaitEnd("of-3", 1);
    }

    @Test
    void onlyPartitionsWithoutAnotherCopyWaitForTheirDiskOrAnUncleanElection() throws Exception {
        start(2);
        for (String name : List.of("kept", "revived", "deleted")) {
            topic(name, 2);
        }
        topic("copied", 2, 1);
        cluster.stop(2);
        CommandCluster.runAsTyped("znodes shell --zookeeper " + cluster.connect()
                        + " create /brokers/topics/later {\"version\":1,\"partitions\":{\"0\":[2]}}")
                .exitsWith(0);
        Path disk = Files.move(logs(2), directory.resolve("disk"));

        assertThat(check(2).out()).contains("log-missing", ": deleted-0, kept-0, revived-0. They stay offline.");
        cluster.start(2);
        awaitMissing("3 partitions", "(topics deleted, kept, revived)");
        awaitEnd("later", 0);
        awaitEnd("copied", 1);

        // Broker 2 starts again, and then becomes the controller.
        cluster.stop(2);
        cluster.start(2);
        awaitMissing("3 partitions", "controller 1");
        cluster.stop(1);
        await().atMost(CommandCluster.TIMEOUT)
                .until(() -> cluster.operated().read().controllerId().orElse(-1) == 2);
        cluster.start(1);
        awaitMissing("3 partitions", "controller 2");

        cluster.admin().deleteTopics(List.of("deleted")).all().get();
        cluster.run("replicas elect --lost-storage --execute").exitsWith(0);
        cluster.run("replicas elect kept --execute");
        assertThat(cluster.run("replicas elect --unclean revived").exitsWith(0).out())
                .contains("revived-0 loses every record from offset 0", "Logs are missing on broker 2");
        awaitMissing("2 partitions", "(topics kept, revived)");
        cluster.run("replicas elect --unclean revived --execute").exitsWith(0);
        awaitEnd("revived", 0);
        awaitMissing("1 partition", "(topic kept)");

        cluster.stop(2);
        swap(logs(2), disk);
        cluster.start(2);
        awaitEnd("kept", 1);
        assertThat(cluster.run("health").out()).doesNotContain("but no log");
    }

    @Test
    void anUncleanElectionReachesABrokerThatIsNotTheControllerAndItsUsualDiskCausesNoWait() throws Exception {
        start(2);
        topic("orders", 2);
        cluster.stop(2);
        Utils.delete(logs(2).toFile());
        cluster.start(2);
        awaitMissing("1 partition", "controller 1");

        cluster.run("replicas elect --unclean orders --execute").exitsWith(0);
        awaitEnd("orders", 0);

        // This is how a broker returns that was killed before it had created the log.
        cluster.stop(2);
        Utils.delete(logs(2).resolve("orders-0").toFile());
        cluster.start(2);
        awaitEnd("orders", 0);
    }

    @Test
    void aSingleBrokerOnlyWarns() throws Exception {
        start(1);
        topic("orders", 1);
        cluster.stop(1);
        Utils.delete(logs(1).toFile());

        assertThat(check(1).exitsWith(0).out()).contains("log-missing", "orders-0. They start empty");
        cluster.start(1);
        awaitEnd("orders", 0);
    }

    private void start(int brokers) throws Exception {
        cluster = new CommandCluster(directory, brokers, "", Map.of(1, QUICK_STOP, 2, QUICK_STOP, 3, QUICK_STOP));
    }

    /** Creates a topic with one partition and one record. */
    private void topic(String name, Integer... replicas) throws Exception {
        cluster.createTopic(name, ONE_COPY, List.of(List.of(replicas)));
        try (var producer =
                new KafkaProducer<>(cluster.clientSettings(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(name, "record")).get();
        }
    }

    private Path logs(int broker) {
        return directory.resolve("logs-" + broker);
    }

    private void swap(Path one, Path other) throws IOException {
        Path aside = Files.move(one, directory.resolve("aside"));
        Files.move(other, one);
        Files.move(aside, other);
    }

    private CommandCluster.Result check(int broker) throws IOException {
        Path file = Files.write(
                directory.resolve("server.properties"),
                List.of(
                        "broker.id=" + broker,
                        "zookeeper.connect=" + cluster.connect(),
                        "listeners=PLAINTEXT://127.0.0.1:" + TestPorts.next(),
                        "min.insync.replicas=2",
                        "log.dirs=" + logs(broker)));
        return CommandCluster.runAsTyped("check --json " + file);
    }

    private void awaitMissing(String count, String more) {
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.run("health").out())
                        .contains(count + " without a leader", "broker 2 has the only replica of " + count, more));
    }

    private void awaitEnd(String topic, long offset) {
        TopicPartition partition = new TopicPartition(topic, 0);
        await().atMost(CommandCluster.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(cluster.admin()
                                .listOffsets(Map.of(partition, OffsetSpec.latest()))
                                .partitionResult(partition)
                                .get()
                                .offset())
                        .isEqualTo(offset));
    }
}
