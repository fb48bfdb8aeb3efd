package io.regent.cli.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.Contact;
import io.regent.cli.client.PromisedJson;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.cli.records.Clients;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Broker 1 has the topics, and broker 2 is the transaction coordinator. Everything is allowed that has no ACL. */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionCommandsTest {
    private static final long LONG_AGO_MS = 1_000_000;
    private static final long UNKNOWN_PRODUCER = 987_654;

    private CommandCluster cluster;
    private Clients clients;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        Map<String, String> settings = Map.of(
                "min.insync.replicas",
                "1",
                "log.retention.ms",
                "-1",
                "transaction.state.log.num.partitions",
                "1",
                "transaction.partition.verification.enable",
                "false",
                "authorizer.class.name",
                "kafka.security.authorizer.AclAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true");
        cluster = new CommandCluster(directory, 2, "", Map.of(1, settings, 2, settings));
        clients = new Clients(Clients.of(cluster).bootstrap().split(",", 2)[0]);
        cluster.createTopic(Topic.TRANSACTION_STATE_TOPIC_NAME, Map.of(), List.of(List.of(2)));
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void anAbortCountsOnlyTheRecordsOfTheHangingTransactionAndUnblocksConsumers() throws Exception {
        createWithOneRecord("stuck");
        writeTwoWithoutCoordinator("stuck", 0, LONG_AGO_MS);
        clients.produce("b\nc\nd\n", "stuck").exitsWith(0);
        writeTwoWithoutCoordinator("stuck", 2, LONG_AGO_MS);
        awaitVerdict("stuck", "hanging");
        String abort = "transaction abort stuck:0 --start-offset 1";

        assertThat(clients.run("transaction list --hanging").out()).contains(abort);
        assertThat(clients.run(abort).exitsWith(0).out()).contains("hides 4 records", "Nothing was changed");
        assertThat(clients.run("transaction abort stuck:0 --start-offset 2 --execute")
                        .exitsWith(1)
                        .err())
                .contains("no open transaction starts at offset 2");
        clients.run(abort + " --dry-run").exitsWith(0);
        assertThat(stableOffset("stuck")).isEqualTo(1);

        Result aborted = clients.run(abort + " --execute --json");
        PromisedJson.check("transaction abort", aborted);
        assertThat(aborted.exitsWith(0).json().at("/transactions/0/records").asInt())
                .isEqualTo(4);
        await().atMost(CommandCluster.TIMEOUT).until(() -> stableOffset("stuck") == 9);
        assertThat(clients.run("transaction list stuck").exitsWith(0).out()).contains("No transaction is open");
    }

    @Test
    void aRecentTransactionWithoutACoordinatorIsAbortedOnlyByForce() throws Exception {
        createWithOneRecord("recent");
        writeTwoWithoutCoordinator("recent", 0, System.currentTimeMillis());
        awaitVerdict("recent --max-transaction-timeout 1ms", "hanging");

        assertUnknown("recent", "newer than --max-transaction-timeout");
        assertThat(clients.run("transaction abort recent:0 --start-offset 1 --force --execute")
                        .exitsWith(0)
                        .out())
                .contains("Aborted", "hides 2 records");
    }

    @Test
    void aFutureTimestampDoesNotHideAHangingTransaction() throws Exception {
        createWithOneRecord("future");
        writeTwoWithoutCoordinator(
                "future", 0, System.currentTimeMillis() + Duration.ofDays(1).toMillis());

        awaitVerdict("future", "hanging");
        clients.run("transaction abort future:0 --start-offset 1 --execute").exitsWith(0);
    }

    @Test
    void aLiveTransactionWithOldTimestampsIsDescribedAndNeverAborted() throws Exception {
        try (var producer = begin("live")) {
            assertThat(clients.run("transaction list live --hanging")
                            .exitsWith(0)
                            .out())
                    .contains("No transaction hangs");
            assertThat(clients.run("transaction list live").out()).containsPattern(" live +[\\d.]+ ?(ms|s|m)");
            assertThat(clients.run("transaction list --ids").out()).containsPattern("live +2 +\\d+ +Ongoing");
            Result described = clients.run("transaction describe live absent").exitsWith(1);
            assertThat(described.out()).contains("Ongoing", "broker 2", "live-0");
            assertThat(described.err()).contains("there is no transactional id 'absent'");
            assertThat(clients.run("transaction abort live:0 --start-offset 1 --force --execute")
                            .exitsWith(1)
                            .err())
                    .contains("is live");
            PromisedJson.check("transaction list", clients.run("transaction list live --json"));
            PromisedJson.check("transaction list --ids", clients.run("transaction list --ids --json"));
            PromisedJson.check("transaction describe", clients.run("transaction describe live --json"));
            producer.commitTransaction();
        }
    }

    @Test
    void aTransactionWhoseIdIsHiddenByAnAclIsUnknown() throws Exception {
        begin("hidden").close(Duration.ZERO);
        AclBinding acl = new AclBinding(
                new ResourcePattern(ResourceType.TRANSACTIONAL_ID, "hid", PatternType.PREFIXED),
                new AccessControlEntry("User:other", "*", AclOperation.ALL, AclPermissionType.ALLOW));
        cluster.admin().createAcls(List.of(acl)).all().get();
        try {
            assertUnknown("hidden", "may not describe all transactional ids");
            clients.run("transaction list --ids").exitsWith(1);
        } finally {
            cluster.admin().deleteAcls(List.of(acl.toFilter())).all().get();
        }
        awaitVerdict("hidden", "live");
    }

    @Test
    void whatAStoppedBrokerCoordinatesOrLeadsIsUnknown() throws Exception {
        begin("orphan").close(Duration.ZERO);
        cluster.stop(2);
        try {
            await().atMost(CommandCluster.TIMEOUT).untilAsserted(() -> {
                Result listed = clients.run("transaction list __transaction_state --timeout 2s")
                        .exitsWith(1);
                assertThat(listed.err()).contains("has no leader");
                assertThat(listed.out()).isEmpty();
            });
            assertUnknown("orphan", "__transaction_state has no leader");
        } finally {
            cluster.start(2);
        }
        awaitVerdict("orphan", "live");
    }

    private void assertUnknown(String topic, String reason) {
        awaitVerdict(topic + " --hanging", "unknown");
        assertThat(clients.run("transaction abort " + topic + ":0 --start-offset 1 --execute")
                        .exitsWith(1)
                        .err())
                .contains("may be live", reason);
    }

    private void awaitVerdict(String words, String verdict) {
        await().atMost(CommandCluster.TIMEOUT).untilAsserted(() -> {
            Result listed = clients.run("transaction list --json " + words);
            assertThat(listed.json().findValuesAsText("verdict"))
                    .as(listed.err())
                    .containsExactly(verdict);
        });
    }

    private void createWithOneRecord(String topic) throws Exception {
        cluster.createTopic(topic, Map.of(), List.of(List.of(1)));
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() -> clients.run("transaction list " + topic).exitsWith(0));
        clients.produce("a\n", topic).exitsWith(0);
    }

    /** The name is both that of a new topic and the transactional id. */
    private KafkaProducer<String, String> begin(String name) throws Exception {
        createWithOneRecord(name);
        var producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        clients.bootstrap(),
                        "transactional.id",
                        name,
                        "transaction.timeout.ms",
                        900_000),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(name, 0, LONG_AGO_MS, "key", "value"))
                .get();
        awaitVerdict(name, "live");
        return producer;
    }

    private void writeTwoWithoutCoordinator(String topic, int sequence, long timestamp) throws IOException {
        SimpleRecord record = new SimpleRecord(timestamp, new byte[1]);
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, UNKNOWN_PRODUCER, (short) 0, sequence, record, record);
        ProduceRequestData request = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(60_000)
                .setTransactionalId("lost");
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        try (Contact leader = Contact.open(clients.bootstrap(), ClientSettings.NONE, CommandCluster.TIMEOUT)) {
            assertThat(leader.probe()
                            .send(ProduceRequest.forCurrentMagic(request), ProduceResponse.class)
                            .errorCounts())
                    .containsOnlyKeys(Errors.NONE);
        }
    }

    private long stableOffset(String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return cluster.admin()
                .listOffsets(
                        Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                .partitionResult(partition)
                .get()
                .offset();
    }
}
