package io.regent.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.KafkaJs;
import io.regent.it.fixtures.MemberHost;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.PeerProcess.Result;
import io.regent.testing.Programs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients of several vendors with default settings, against three brokers. */
@Tag("thorough")
class ClientsIT {

    private static final int RECORDS = 1_000;

    @AutoClose
    private static ItCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = ItCluster.start(3, Map.of("transaction.state.log.num.partitions", "5"));
    }

    @Test
    void javaClientsOfThe39LineCreateProduceAndConsume() throws Exception {
        probeWith("kafka-3.9", "java39");
    }

    @Test
    void javaClientsOfThe4LineCreateProduceAndConsume() throws Exception {
        probeWith("clients-4", "java4");
    }

    @Test
    void aJavaConsumerOfThe4LineReadsAndCommitsWithTheConsumerProtocol() throws Exception {
        try (MemberHost java = MemberHost.ofJava(cluster.bootstrap());
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            createTopic("new-protocol");
            producer.send(new ProducerRecord<>("new-protocol", "one")).get();

            java.start("new-protocol", "a", "new-protocol");

            java.awaitCommitted("new-protocol", List.of("one"));
        }
    }

    private static void probeWith(String peer, String topic) throws Exception {
        Result result = PeerProcess.java(
                peer, ClientProbe.class.getName(), cluster.bootstrap(), topic, Integer.toString(RECORDS));
        assertThat(result.succeeded()).contains("consumed " + RECORDS + " records");
    }

    @Test
    void kcatProducesToATopicThatIsCreatedByItAndConsumesFromIt() throws Exception {
        Programs.require("kcat");
        String input =
                IntStream.range(0, RECORDS).mapToObj(i -> "value-" + i + "\n").collect(Collectors.joining());

        produceWithKcat(input, "kcat");
        String consumed = kcat("", "-C", "-t", "kcat", "-e", "-q", "-o", "beginning");

        assertThat(consumed.lines())
                .containsExactlyInAnyOrderElementsOf(input.lines().toList());
    }

    @Test
    void kcatConsumesInAGroup() throws Exception {
        Programs.require("kcat");
        produceWithKcat("one\ntwo\nthree\n", "kcat-group");

        String consumed = kcat("", "-G", "kcats", "-X", "auto.offset.reset=earliest", "-c", "3", "-q", "kcat-group");

        assertThat(consumed.lines()).contains("one", "two", "three");
    }

    @Test
    void kcatProducesInATransaction() throws Exception {
        Programs.require("kcat");
        createTopic("kcat-transaction");
        kcat("one\ntwo\nthree\n", "-P", "-t", "kcat-transaction", "-X", "transactional.id=kcat");

        String committed =
                kcat("", "-C", "-t", "kcat-transaction", "-X", "isolation.level=read_committed", "-c", "3", "-q");
        assertThat(committed.lines()).containsExactly("one", "two", "three");
    }

    @Test
    void librdkafkaCommitsAbortsAndIsFenced() throws Exception {
        assertLibrdkafkaTransactions(cluster);
    }

    @Tag("long")
    @Test
    void librdkafkaDoesTheSameOnKafka() throws Exception {
        try (ItCluster kafka = ItCluster.startZooKeeperFor(1, Map.of(), new MixedLauncher().kafka("kafka-3.9", 1))) {
            kafka.restore();
            assertLibrdkafkaTransactions(kafka);
        }
    }

    private static void assertLibrdkafkaTransactions(ItCluster on) throws Exception {
        Programs.requirePackage("python3-confluent-kafka", Path.of("/usr/lib/python3/dist-packages/confluent_kafka"));
        String topic = "librdkafka-transaction";
        on.create(new NewTopic(topic, 1, (short) on.local().brokers().size()));

        Result result = PeerProcess.run(
                List.of("/usr/bin/python3", "src/test/resources/librdkafka-transactions.py", on.bootstrap(), topic),
                "");

        assertThat(result.succeeded().lines())
                .contains(
                        "refused with _FENCED, fatal: True",
                        "read_committed: committed successor",
                        "read_uncommitted: committed aborted fenced successor",
                        "consumed up to 1");
    }

    @Test
    void kafkajsCommitsAbortsAndIsFenced() throws Exception {
        createTopic("kafkajs-transaction");
        String output = kafkajs("kafkajs-transactions.js", "kafkajs-transaction");
        assertThat(output).contains("fenced with ", "read committed and successor");
    }

    private static void createTopic(String topic) throws Exception {
        cluster.create(new NewTopic(topic, 1, (short) 3));
    }

    /** Waits until each broker knows the topic, as kcat does not retry. */
    private static void produceWithKcat(String input, String topic) throws Exception {
        kcat(input, "-P", "-t", topic);
        cluster.awaitIsr(topic, 3);
    }

    private static String kcat(String input, String... arguments) throws Exception {
        // By default it waits five seconds for metadata, and for the steps of a transaction.
        List<String> command = new ArrayList<>(
                List.of("kcat", "-b", cluster.bootstrap(), "-m", Long.toString(ItCluster.TIMEOUT.toSeconds())));
        command.addAll(List.of(arguments));
        return PeerProcess.run(command, input).succeeded();
    }

    @Test
    void kafkajsCreatesProducesAndConsumes() throws Exception {
        assertThat(kafkajs("kafkajs-probe.js", "kafkajs", Integer.toString(RECORDS)))
                .contains("consumed " + RECORDS + " records");
    }

    /** Runs a script with the cluster's address as its first argument. It has to succeed; returns its output. */
    private static String kafkajs(String script, String... arguments) throws Exception {
        Path copy = KafkaJs.install(script);
        List<String> command = new ArrayList<>(List.of("node", copy.toString(), cluster.bootstrap()));
        command.addAll(List.of(arguments));
        return PeerProcess.run(command, "").succeeded();
    }
}
