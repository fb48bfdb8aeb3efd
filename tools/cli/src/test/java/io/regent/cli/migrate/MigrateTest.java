package io.regent.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.disk.BrokerProperties;
import io.regent.admin.disk.DirectoryLocks;
import io.regent.broker.log.directory.DirectoryIdentity;
import io.regent.broker.security.token.Token;
import io.regent.broker.security.token.TokenLayout;
import io.regent.cli.Main;
import io.regent.cli.client.PromisedJson;
import io.regent.cli.operations.CommandCluster;
import io.regent.common.ScramCredentials;
import io.regent.metadata.Feature;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.PlanHead;
import io.regent.metadata.ProducerIdBlock;
import io.regent.metadata.znode.AclZnode;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.metadata.znode.DelegationTokenZnode;
import io.regent.metadata.znode.FeatureZnode;
import io.regent.metadata.znode.GroupConfigZnode;
import io.regent.metadata.znode.KnownBrokersZnode;
import io.regent.metadata.znode.ObsoleteClaimsZnode;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.metadata.znode.ProducerIdBlockZnode;
import io.regent.migration.Export;
import io.regent.migration.KRaftNode;
import io.regent.migration.NodeDirectories;
import io.regent.migration.NodeDirectories.Step;
import io.regent.migration.Quorum;
import io.regent.migration.StepReport;
import io.regent.migration.Verification;
import io.regent.testing.Tables;
import io.regent.testing.TestPorts;
import io.regent.zk.client.Curators;
import io.regent.zk.server.InProcessServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.SnapshotFooterRecord;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.ProducerIdsRecord;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class MigrateTest {
    private static final String EXPORT =
            "export ~/old --output ~/export --controllers 1@127.0.0.1:9093,8@192.0.2.1:9093,9@127.0.0.1:9094";
    private static final String APPLY = "apply ~/old --export ~/export --output ~/new";

    private static InProcessServer server;
    private static CuratorFramework zooKeeper;

    private StoppedCluster cluster;

    @BeforeAll
    static void startZooKeeper(@TempDir Path directory) throws Exception {
        server = InProcessServer.start(TestPorts.next(), directory, 3_000, Map.of());
        zooKeeper = Curators.connect(server.connectString(), 60_000, 60_000, ClientSettings.NONE.zooKeeper());
    }

    @AfterAll
    static void stopZooKeeper() throws IOException {
        zooKeeper.close();
        server.close();
    }

    @BeforeEach
    void createCluster(@TempDir Path directory) throws Exception {
        cluster = new StoppedCluster(zooKeeper, server.connectString(), directory);
    }

    private Export export() {
        cluster.run(EXPORT).exitsWith(0);
        return Export.read(cluster.path("export"));
    }

    @Test
    void everyStepHasItsPromisedExitCodeAndFields() throws IOException {
        checkJson("check", "check ~/old");
        checkJson("export", EXPORT);
        checkJson("apply, refused", APPLY + " --override broker.id=2");
        checkJson("apply", APPLY);
        checkJson("undo", "undo ~/old");
    }

    private void checkJson(String name, String step) throws IOException {
        Tables.of(getClass(), "migrate-json.txt")
                .section(name)
                .check(PromisedJson.linesOf(cluster.run(step + " --json")));
    }

    private static List<String> settings(Export export) {
        return export.snapshot()
                .all(ConfigRecord.class)
                .map(each -> each.resourceType() + " " + each.resourceName() + " " + each.name() + "=" + each.value())
                .toList();
    }

    @Test
    void partitionsLoseTheirLeaderInANewEpochAndTheirInSyncReplicasAreEligible() {
        PartitionRecord leaderless = new PartitionRecord()
                .setTopicId(Uuid.fromString(StoppedCluster.TOPIC_ID))
                .setDirectories(List.of(DirectoryId.MIGRATING, DirectoryId.MIGRATING))
                .setLastKnownElr(List.of())
                .setLeader(-1);

        assertThat(export().snapshot().all(PartitionRecord.class))
                .containsExactly(
                        leaderless
                                .duplicate()
                                .setPartitionId(0)
                                .setReplicas(List.of(2, 1))
                                .setEligibleLeaderReplicas(List.of(1))
                                .setLeaderEpoch(6)
                                .setPartitionEpoch(1),
                        leaderless
                                .duplicate()
                                .setPartitionId(1)
                                .setReplicas(List.of(1, 2))
                                .setEligibleLeaderReplicas(List.of(2))
                                .setLeaderEpoch(7)
                                .setPartitionEpoch(0));
    }

    @Test
    void settingsFeaturesAndProducerIdsMove() throws Exception {
        String longGroup = "g".repeat(300);
        cluster.config(
                "topics/orders",
                Map.of(
                        "message.format.version",
                        "2.8",
                        "message.timestamp.difference.max.ms",
                        "5",
                        "message.timestamp.after.max.ms",
                        "6"));
        cluster.config("brokers/<default>", Map.of("log.retention.ms", "-1"));
        for (String group : List.of("a/b +", longGroup)) {
            cluster.config("groups/" + GroupConfigZnode.name(group), GroupConfigZnode.stored(group, Map.of("k", "v")));
        }
        cluster.znode(
                FeatureZnode.PATH,
                FeatureZnode.encode(FinalizedFeatures.none(1, true)
                        .with(Feature.byKey("group.version").orElseThrow())));
        cluster.znode(ProducerIdBlockZnode.PATH, ProducerIdBlockZnode.encode(new ProducerIdBlock(1, 2000, 2999)));

        Export export = export();

        assertThat(settings(export))
                .containsExactlyInAnyOrder(
                        "2 orders message.timestamp.before.max.ms=5",
                        "2 orders message.timestamp.after.max.ms=6",
                        "4  log.retention.ms=-1",
                        "4  min.insync.replicas=1",
                        "32 a/b + k=v",
                        "32 " + longGroup + " k=v");
        assertThat(export.snapshot().all(FeatureLevelRecord.class).map(each -> each.name() + "=" + each.featureLevel()))
                .containsExactly("metadata.version=30", "eligible.leader.replicas.version=1", "group.version=1");
        assertThat(export.snapshot().all(ProducerIdsRecord.class).map(ProducerIdsRecord::nextProducerId))
                .containsExactly(3000L);
    }

    @Test
    void quotasUsersAclsAndTokensMoveAndTheirLossIsNoticed() throws Exception {
        cluster.config("users/CN%3Dann", ScramCredentials.of(List.of("SCRAM-SHA-512"), "secret", 4096));
        cluster.config("users/CN%3Dann/clients/<default>", Map.of("producer_byte_rate", "10"));
        cluster.config("clients/a%20b", Map.of("request_percentage", "1.5"));
        cluster.config("ips/<default>", Map.of("connection_creation_rate", "3"));
        cluster.znode(
                "/kafka-acl-extended/prefixed/Topic/ord",
                AclZnode.encode(List.of(new AclZnode.Entry("User:bob", "Deny", "*", "Read"))));
        cluster.znode(
                DelegationTokenZnode.path("t"),
                new TokenLayout()
                        .encode(new Token(
                                "t", KafkaPrincipal.ANONYMOUS, KafkaPrincipal.ANONYMOUS, List.of(), 1, 20, 30)));
        StepReport report = new StepReport();
        Verification verification = new Verification(export().snapshot(), report);

        verification.compareTokens(List.of(), 21);
        assertThat(report.hasErrors()).isFalse();
        verification.compareTokens(List.of(), 19);
        verification.compareQuotas(Map.of());
        verification.compareUsers(List.of());
        verification.compareAcls(List.of());

        assertThat(report.subjects().get("different"))
                .containsExactlyInAnyOrder(
                        "token t is missing or changed",
                        "user CN=ann with SCRAM-SHA-512 and 4096 iterations is missing",
                        "quota producer_byte_rate=10.0 of client-id <default> and user CN=ann is missing",
                        "quota request_percentage=1.5 of client-id a b is missing",
                        "quota connection_creation_rate=3.0 of ip <default> is missing",
                        "ACL "
                                + new AclBinding(
                                        new ResourcePattern(ResourceType.TOPIC, "ord", PatternType.PREFIXED),
                                        new AccessControlEntry(
                                                "User:bob", "*", AclOperation.READ, AclPermissionType.DENY))
                                + " is missing");
    }

    @Test
    void aDynamicPasswordNeedsItsSecretAndReachesOnlyPrivateFiles() throws Exception {
        String key = "listener.name.ssl.ssl.key.password";
        cluster.file("second", "zookeeper.connect=127.0.0.1:1\npassword.encoder.secret=second");
        cluster.config(
                "brokers/1",
                BrokerProperties.read(cluster.path("second"), Map.of())
                        .passwords()
                        .encrypt(Map.of(key, "hush", "listeners", "PLAINTEXT://:1234")));
        cluster.refuses(EXPORT, "password-undecryptable");

        assertThat(cluster.run(EXPORT + " --secrets-of ~/second").exitsWith(0).out())
                .doesNotContain("hush");
        assertThat(cluster.run(APPLY).exitsWith(0).out()).contains(key).doesNotContain("hush");

        assertThat(settings(Export.read(cluster.path("export"))))
                .containsExactly("4 1 " + key + "=hush", "4  min.insync.replicas=1");
        assertThat(cluster.path("new"))
                .content()
                .contains(key + "=hush", "listeners=PLAINTEXT://:1234,CONTROLLER://127.0.0.1:9093");
        assertThat(cluster.files().values())
                .filteredOn(file -> file.contains("hush") || file.contains("export.json"))
                .hasSize(3)
                .allMatch(file -> file.startsWith("rw-------"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            node-registered         | /controller | {'version':1,'brokerid':7,'timestamp':'1'}
            node-registered         | /brokers/ids/2 | {'version':1,'host':'127.0.0.1','port':1,'jmx_port':-1,'timestamp':'1'}
            kraft-migration         | /migration | {}
            kraft-migration,node-registered | /controller | {'version':2,'brokerid':7,'timestamp':'1','kraftControllerEpoch':1}
            deletion-pending        | /admin/delete_topics/orders | ""
            reassignment-running    | /admin/reassign_partitions | {'version':1,'partitions':[{'topic':'orders','partition':0,'replicas':[3]}]}
            reassignment-running    | /brokers/topics/orders | {'version':3,'topic_id':'q1Sh-9_ISia_zwGINzRvyQ','partitions':{'0':[2,1]},'adding_replicas':{'0':[2]}}
            topic-without-id        | /brokers/topics/orders | {'version':1,'partitions':{'0':[2,1],'1':[1,2]}}
            partition-without-state | /brokers/topics/new | {'version':3,'topic_id':'A1Sh-9_ISia_zwGINzRvyQ','partitions':{'0':[2]}}
            setting-invalid         | /config/topics/orders | {'version':1,'config':{'segment.bytes':'1000'}}
            setting-invalid         | /config/brokers/2 | {'version':1,'config':{'log.retention.ms':'long'}}
            feature-unsettled       | /feature | {'version':1,'status':1,'features':{'x':{'min_version_level':1,'max_version_level':1}}}
            znode-unreadable        | /config/topics/orders | {
            znode-unreadable        | /config/users/ann | {'version':1,'config':{'SCRAM-SHA-256':'x'}}
            znode-unreadable        | /kafka-acl/Topic/orders | {
            znode-unreadable        | /latest_producer_id_block | {
            """)
    void exportRefuses(String codes, String znode, String content) throws Exception {
        cluster.znode(znode, content);
        cluster.refuses(EXPORT, codes.split(","));
    }

    @Test
    void exportRefusesAnOpenPlan() throws Exception {
        cluster.znode(
                PlanZnodes.HEAD,
                PlanZnodes.encode(new PlanHead(
                        "p",
                        PlanHead.Origin.OPERATOR,
                        0,
                        1,
                        new TreeSet<>(),
                        PlanHead.Command.RUN,
                        OptionalLong.empty(),
                        1)));
        cluster.refuses(EXPORT, "plan-open");
    }

    @Test
    void exportRefusesAReplicaThatMayHaveLostRecords() throws Exception {
        cluster.znode(KnownBrokersZnode.PATH, KnownBrokersZnode.encode(new KnownBrokers(3, new TreeMap<>())));
        cluster.znode(
                ObsoleteClaimsZnode.PARENT + "/orders@0",
                "{'version':2,'partitions':[{'partition':1,'partition_epoch':0,'controller_epoch':3,'doubtful':[2]}]}");
        cluster.refuses(EXPORT, "replica-doubtful");
    }

    @Test
    void exportRefusesAValueThatIsTooLongForKRaft() throws Exception {
        cluster.config("brokers/1", Map.of("plugin.key", "x".repeat(Short.MAX_VALUE + 1)));
        cluster.refuses(EXPORT, "setting-invalid");
    }

    @Test
    void exportRefusesTwoTopicsWithOneId() throws Exception {
        cluster.znode(
                "/brokers/topics/twin",
                "{'version':3,'topic_id':'" + StoppedCluster.TOPIC_ID + "','partitions':{'0':[2]}}");
        cluster.znode(
                "/brokers/topics/twin/partitions/0/state",
                "{'version':1,'controller_epoch':3,'leader':2,'leader_epoch':0,'isr':[2]}");
        cluster.refuses(EXPORT, "znode-unreadable");
    }

    /**
     * The command announces the ZooKeeper of the ACLs in the middle of its reads, and the test writes at that moment.
     */
    @Test
    void exportRefusesAClusterThatChangesWhileItIsRead() {
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed) {
            @Override
            public void println(String line) {
                super.println(line);
                if (line.equals("Reading ZooKeeper at " + server.connectString())) {
                    assertThatNoException().isThrownBy(() -> cluster.znode("/controller_epoch", "4"));
                }
            }
        };
        String command = cluster.command(EXPORT + " --override authorizer.zookeeper.url=" + server.connectString());

        assertThat(Main.run(command.split(" "), out, out)).isOne();

        assertThat(printed.toString()).contains("cluster-changing");
        assertThat(cluster.path("export")).doesNotExist();
    }

    @Test
    void applyRefusesARegisteredNodeAndAnotherClustersZooKeeper() throws Exception {
        export();
        cluster.znode("/controller", "{'version':1,'brokerid':7,'timestamp':'1'}");
        cluster.refuses(APPLY, "node-registered");

        cluster.deleteZnode("/controller");
        cluster.znode(ClusterIdZnode.PATH, ClusterIdZnode.encode("other"));
        cluster.refuses(APPLY, "other-cluster");

        cluster.deleteZnode(ClusterIdZnode.PATH);
        cluster.fails(APPLY, "there is no cluster in ZooKeeper");
    }

    @Test
    void verifyRefusesAnotherClusterAndBrokersInZooKeeperMode(@TempDir Path directory) throws Exception {
        try (CommandCluster running = new CommandCluster(directory, 1)) {
            DescribeClusterResult described = running.admin().describeCluster();
            String verify = "verify --export ~/export --bootstrap-server 127.0.0.1:"
                    + described.nodes().get().iterator().next().port();
            export();
            cluster.refuses(verify, "other-cluster");

            Files.delete(cluster.path("export"));
            cluster.znode(
                    ClusterIdZnode.PATH,
                    ClusterIdZnode.encode(described.clusterId().get()));
            export();
            cluster.refuses(verify, "not-kraft");
            checkJson("verify, refused", verify);
        }
    }

    @Test
    void unusableArgumentsAndFilesAreNamed() throws Exception {
        export();
        cluster.fails(APPLY + " --controller 9", "--controller needs --metadata-dir");
        cluster.fails(APPLY + " --set node.id=5", "--set cannot change node.id");
        cluster.fails(APPLY + " --override process.roles=broker", "from before the migration");
        cluster.fails(APPLY + " --override zookeeper.connect=", "from before the migration");
        cluster.fails(APPLY + " --override log.dirs=,", "log.dirs is empty");
        cluster.fails(APPLY.replace("~/new", "~/a"), "is not a regular file");
        cluster.fails(APPLY.replace("~/new", "~/missing/new"), "is not a writable directory");

        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(cluster.path("export")))) {
            zip.putNextEntry(new ZipEntry("export.json"));
            zip.write(Utils.utf8("{\"format\":2}"));
        }
        cluster.fails(APPLY, "another version of Regent");

        cluster.file("a/" + DirectoryIdentity.MIGRATION_JOURNAL, "{");
        cluster.fails("undo ~/old", "cannot be parsed");
    }

    @Test
    void withoutKafkaHomeTheStepsSayWhatWasNotChecked() throws IOException {
        export();
        for (String step : List.of("check ~/old", APPLY)) {
            assertThat(subjects(step, "not-checked")).contains("4.3.0 or newer", "plug-ins", "--kafka-home");
        }
    }

    private String subjects(String step, String code) throws IOException {
        return cluster.run(step + " --json")
                .exitsWith(0)
                .json()
                .get("subjects")
                .path(code)
                .toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.9.2", "4.0.1", "4.1.2", "4.2.2", "5.0.0", "4"})
    void anUnsupportedReleaseIsRefusedWithoutRunningIt(String version) throws Exception {
        export();
        cluster.fails(APPLY + " --kafka-home ~/kafka", "no Kafka in");
        cluster.file("kafka/libs/kafka_2.13-" + version + ".jar", "");

        cluster.refuses(APPLY + " --kafka-home ~/kafka", "kafka-unsupported");
        assertThat(cluster.run("check ~/old --json --kafka-home ~/kafka/libs")
                        .exitsWith(1)
                        .out())
                .contains("kafka-unsupported", "Kafka " + version)
                .doesNotContain("cannot be loaded");
    }

    @Test
    void eachNodesFileGetsTheThreadCountsThatAreInForceThere() throws Exception {
        cluster.config(
                "brokers/<default>",
                Map.of("num.io.threads", "32", "log.cleaner.threads", "4", "log.retention.ms", "-1"));
        cluster.config("brokers/1", Map.of("num.io.threads", "2", "listener.name.plaintext.num.network.threads", "12"));
        export();
        cluster.refuses(APPLY + " --set log.cleaner.threads=1", "setting-invalid");
        cluster.run("check ~/old --set log.cleaner.threads=2").exitsWith(0);

        cluster.run(APPLY).exitsWith(0);
        cluster.run(APPLY + "9 --metadata-dir ~/c --controller 9 --override broker.id=1")
                .exitsWith(0);

        assertThat(Files.readAllLines(cluster.path("new")))
                .contains("num.io.threads=2", "log.cleaner.threads=4", "listener.name.plaintext.num.network.threads=12")
                .doesNotContain("log.retention.ms=-1");
        assertThat(Files.readAllLines(cluster.path("new9"))).contains("num.io.threads=32", "log.cleaner.threads=4");
    }

    @Test
    void aQuotaInTheFileBecomesTheDefaultOfClientIdsUnlessThereIsOne() throws Exception {
        String quotas = " --override quota.producer.default=100 --override quota.consumer.default=200";
        cluster.config("clients/<default>", Map.of("consumer_byte_rate", "7"));
        assertThat(subjects("check ~/old --override quota.producer.default=", "quota-converted"))
                .isEmpty();

        for (String step : List.of("check ~/old", EXPORT)) {
            assertThat(subjects(step + quotas, "quota-converted"))
                    .contains("producer")
                    .doesNotContain("consumer");
        }

        assertThat(Export.read(cluster.path("export"))
                        .snapshot()
                        .all(ClientQuotaRecord.class)
                        .map(each -> each.key() + "=" + each.value()))
                .containsExactly("consumer_byte_rate=7.0", "producer_byte_rate=100.0");
        assertThat(subjects(APPLY + quotas, "not-migrated"))
                .contains("consumer")
                .doesNotContain("producer");
    }

    @Test
    void checkNamesAclsAndSettingsThatChangeTheirMeaning() throws Exception {
        assertThat(subjects("check ~/old", "meaning-changed")).isEmpty();
        cluster.znode(
                "/kafka-acl/Topic/orders",
                AclZnode.encode(List.of(
                        new AclZnode.Entry("User:ann", "Allow", "127.0.0.0/8", "Read"),
                        new AclZnode.Entry("User:bob", "Deny", "::1/128", "Read"),
                        new AclZnode.Entry("User:eve", "Deny", "127.0.0.1", "Read"))));
        cluster.config("brokers/1", Map.of("metric.reporters", "my.Own", "max.connections.per.ip", "0"));

        assertThat(subjects("check ~/old", "acl-host-range"))
                .contains("ALLOW READ for User:ann from 127.0.0.0/8 on LITERAL TOPIC orders", "User:bob")
                .doesNotContain("User:eve");
        assertThat(subjects(
                        "check ~/old --override alter.config.policy.class.name=my.Own"
                                + " --override group.coordinator.rebalance.protocols=classic",
                        "meaning-changed"))
                .contains("metric.reporters", "rebalance.protocols", "max.connections.per.ip", "alter.config.policy");
    }

    @Test
    void checkWarnsOfRisksWithoutRefusing() throws Exception {
        cluster.znode("/controller", "{'version':1,'brokerid':1,'timestamp':'1'}");
        cluster.znode("/consumers/old", "");
        cluster.config("topics/orders", Map.of("unclean.leader.election.enable", "true"));
        Files.write(
                cluster.path("b/orders-0/00000000000000000000.log"),
                Utils.toArray(MemoryRecords.withRecords(
                                RecordBatch.MAGIC_VALUE_V1, Compression.NONE, new SimpleRecord(new byte[1]))
                        .buffer()));

        assertThat(cluster.run("check ~/old --set sasl.oauthbearer.jwks.endpoint.url=file:~/keys")
                        .exitsWith(0)
                        .out())
                .contains("under-replicated", "not-migrated", "unclean-election", "old-record-format", "oauth-url");
    }

    @ParameterizedTest
    @ValueSource(strings = {APPLY, "undo ~/old"})
    void theLockFileOfAnInterruptedStepIsDeletedUnlessTheNextOneRefuses(String step) throws Exception {
        export();
        cluster.file("b/.lock", "");
        cluster.refuses(step + " --override broker.id=2", "wrong-host");

        cluster.run(step).exitsWith(0);

        assertThat(cluster.files().keySet()).noneMatch(file -> file.endsWith(".lock"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            unclean-shutdown   | b/.kafka_cleanshutdown |
            wrong-host         | b/meta.properties |
            wrong-host         | b/meta.properties | version=0;broker.id=2
            other-cluster      | b/meta.properties | version=0;broker.id=1;cluster.id=other
            log-missing        | b/orders-0 |
            log-without-id     | b/orders-0/partition.metadata |
            log-stray          | b/orders-0/partition.metadata | version: 0;topic_id: A1Sh-9_ISia_zwGINzRvyQ
            log-stray          | a/gone-0/file | x
            log-moving         | a/orders-0.1a-future/file | x
            log-ahead          | b/orders-0/leader-epoch-checkpoint | 0;1;7 0
            log-unreadable     | b/orders-0/leader-epoch-checkpoint | 0;2;5 0
            log-unreadable     | b/orders-0/00000000000000000001.log | this is no record batch
            log-unreadable     | b/orders-0/copy.log | x
            log-unreadable     | b/orders-0/partition.metadata | x
            log-unreadable     | b/orders-0/partition.metadata | version: 0;topic_id: x
            log-unreadable     | a/orders-0/file | x
            log-unreadable     | a/regent-zookeeper/file | x
            directory-unusable | b/__cluster_metadata-0/quorum-state | x
            output-exists      | new | x
            """)
    void applyRefusesAFileThatIsMissingOrHasTheseLines(String code, String file, String lines) throws Exception {
        export();
        if (lines == null) {
            Utils.delete(cluster.path(file).toFile());
        } else {
            cluster.file(file, lines.replace(';', '\n'));
        }
        cluster.refuses(APPLY, code);
    }

    @Test
    void aControllerNeedsItsOwnIdHostAndDirectory() throws Exception {
        export();
        for (int id : List.of(1, 7, 8)) {
            cluster.refuses(APPLY + " --metadata-dir ~/c --controller " + id, "wrong-host");
        }
        cluster.refuses(APPLY + " --metadata-dir ~/a --controller 9", "directory-unusable");
        cluster.refuses(APPLY + " --metadata-dir ~/a/inside", "directory-unusable");

        cluster.run(APPLY + " --metadata-dir ~/c --controller 9").exitsWith(0);
        assertThat(cluster.path("c/meta.properties")).content().contains("node.id=9", "version=1", StoppedCluster.ID);
        cluster.run("undo ~/old --metadata-dir ~/c --controller 9").exitsWith(0);
        assertThat(cluster.path("c")).isEmptyDirectory();
    }

    @Test
    void anExportIsOutdatedByABrokersStartAndByASilentEdit() throws Exception {
        Export first = export();
        cluster.znode("/brokers/ids/2", "");
        cluster.deleteZnode("/brokers/ids/2");
        cluster.refuses(APPLY, "export-outdated");

        assertThat(export().header().zxid()).isGreaterThan(first.header().zxid());
        cluster.config("clients/a", Map.of("producer_byte_rate", "1"));
        cluster.refuses(APPLY, "export-outdated");

        assertThat(cluster.run(APPLY + " --skip-zookeeper").exitsWith(0).out()).contains("not-checked");
        export();
        cluster.refuses(APPLY, "other-export");
    }

    @Test
    void aRepeatedExportIsTheSameAndReplacesNoOtherFile() throws Exception {
        String first = export().id();
        assertThat(export().id()).isEqualTo(first);
        cluster.refuses(EXPORT.replace("~/export", "~/old"), "output-exists");
    }

    @Test
    void aTruncatedExportIsRefused() throws Exception {
        byte[] whole = export().encode();
        Files.write(cluster.path("export"), Arrays.copyOf(whole, whole.length * 2 / 3));
        assertThat(cluster.run(APPLY).exitsWith(1).err()).contains("is damaged");
    }

    private void age(String file, int days) throws IOException {
        Files.setLastModifiedTime(
                cluster.path(file), FileTime.from(Instant.now().minus(Duration.ofDays(days))));
    }

    @Test
    void aTieredTopicNeedsTheBrokersKeyAndItsInheritedRetentionIsQuestioned() throws Exception {
        cluster.znode("/config/topics/orders", "{'version':1,'config':{'remote.storage.enable':'true'}}");
        cluster.refuses("check ~/old", "setting-invalid");
        String check = "check ~/old --override remote.log.storage.system.enable=true";
        assertThat(cluster.run(check).exitsWith(0).out()).contains("These tiered topics");
        assertThat(cluster.run(check + " --set log.retention.ms=1").exitsWith(0).out())
                .doesNotContain("These tiered topics");
    }

    @Test
    void aForgottenRetentionTimeIsRefusedUntilItIsGivenOrConfirmed() throws Exception {
        age("b/orders-0/00000000000000000000.log", 30);
        export();

        cluster.refuses("check ~/old", "log-expired");
        cluster.refuses(APPLY, "log-expired");
        cluster.refuses(APPLY + " --override log.retention.hours=-1 --override log.retention.minutes=5", "log-expired");
        for (String remedy : List.of(
                "--override log.retention.hours=-1",
                "--override log.retention.ms=" + Long.MAX_VALUE,
                "--override log.cleanup.policy=compact",
                "--set log.retention.ms=1")) {
            cluster.run("check ~/old " + remedy).exitsWith(0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "topics/orders,retention.ms,-1",
        "topics/orders,cleanup.policy,compact",
        "brokers/<default>,log.retention.ms,-1",
        "brokers/1,log.cleanup.policy,compact"
    })
    void aDynamicSettingExplainsAnOldSegment(String entity, String key, String value) throws Exception {
        age("b/orders-0/00000000000000000000.log", 30);
        cluster.config(entity, Map.of(key, value));

        cluster.run("check ~/old").exitsWith(0);
    }

    @Test
    void aLongStopOrALaterTimestampExplainsAnOldSegment() throws Exception {
        age("b/orders-0/00000000000000000000.log", 30);
        age("b/.kafka_cleanshutdown", 25);
        cluster.run("check ~/old").exitsWith(0);

        age("b/.kafka_cleanshutdown", 0);
        Files.write(
                cluster.path("b/orders-0/00000000000000000000.timeindex"),
                ByteBuffer.allocate(24).putLong(System.currentTimeMillis()).array());
        cluster.run("check ~/old").exitsWith(0);
    }

    @Test
    void checkAcceptsALockedDirectoryThatApplyRefuses() throws Exception {
        export();
        try (DirectoryLocks broker = new DirectoryLocks()) {
            broker.take(List.of(cluster.path("b")), used -> {});
            cluster.refuses(APPLY, "directory-in-use");
            cluster.refuses("undo ~/old", "directory-in-use");
            assertThat(cluster.run("check ~/old").exitsWith(0).out())
                    .contains("zookeeper.connect", "log.message.timestamp.after.max.ms");
            cluster.file("a/gone-0/file", "");
            cluster.refuses("check ~/old", "log-stray");
        }
    }

    @Test
    void regentRefusesAPreparedDirectoryUntilUndoWhichKeepsEditedProperties() throws Exception {
        export();
        cluster.run(APPLY).exitsWith(0);
        cluster.file("new", "edited");
        assertThatThrownBy(
                        () -> DirectoryIdentity.requireMatch(cluster.path("b").toFile(), 1, StoppedCluster.ID))
                .hasMessageContaining("regent migrate undo");

        assertThat(cluster.run("undo ~/old").exitsWith(0).out()).contains("output-kept");

        DirectoryIdentity.requireMatch(cluster.path("b").toFile(), 1, StoppedCluster.ID);
        assertThat(cluster.path("new")).hasContent("edited");
    }

    @Test
    void allBrokersGetTheHighestMinIsrInForceAndOtherValuesAreNamed() throws Exception {
        cluster.config("brokers/1", Map.of("min.insync.replicas", "3"));
        assertThat(subjects(EXPORT + " --override min.insync.replicas=2", "not-migrated"))
                .contains("min.insync.replicas=2 of broker 2 (all brokers get 3)")
                .doesNotContain("broker 1");
        assertThat(settings(Export.read(cluster.path("export")))).containsExactly("4  min.insync.replicas=3");
        assertThat(subjects(APPLY + " --override min.insync.replicas=1", "not-migrated"))
                .isEmpty();
        assertThat(subjects("check ~/old --set min.insync.replicas=5", "not-migrated"))
                .contains("=5 of broker 1");

        cluster.config("brokers/<default>", Map.of("min.insync.replicas", "4"));
        assertThat(settings(export())).containsExactly("4  min.insync.replicas=4");
    }

    @Test
    void applyNamesAMinIsrThatOnlyTheFileOfTheExportHas() throws Exception {
        cluster.run(EXPORT + " --override min.insync.replicas=2").exitsWith(0);

        assertThat(subjects(APPLY, "not-migrated")).contains("min.insync.replicas=1 of broker 1");
    }

    @Test
    void exportsFromFilesWithDifferentValuesDoNotFitTogether() throws Exception {
        export();
        cluster.run(APPLY).exitsWith(0);
        for (String key : List.of("min.insync.replicas", "quota.producer.default")) {
            cluster.run(EXPORT + " --override " + key + "=2").exitsWith(0);
            cluster.refuses(APPLY, "other-export");
        }
    }

    @Test
    void anExportOfAnEarlierReleaseKeepsItsIdAndIsAppliedWithAWarningWhileItIsCurrent() throws Exception {
        Export.Header now = export().header();
        Export.Header header = new Export.Header(
                1,
                now.clusterId(),
                now.zxid(),
                "old",
                new Quorum(Quorum.parseVoters("9@127.0.0.1:9094"), "CONTROLLER", "pw"),
                now.listenerSettings());
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(cluster.path("export")))) {
            zip.putNextEntry(new ZipEntry("export.json"));
            zip.write(new ObjectMapper().writeValueAsBytes(header));
            zip.putNextEntry(new ZipEntry("metadata.checkpoint"));
            zip.write(Utils.toArray(MemoryRecords.withSnapshotFooterRecord(
                            0, 0, 1, ByteBuffer.allocate(256), new SnapshotFooterRecord())
                    .buffer()));
        }
        String apply = APPLY + " --metadata-dir ~/c --controller 9";

        for (String step : List.of(apply, apply + " --skip-zookeeper")) {
            assertThat(cluster.run(step).exitsWith(0).out()).contains("old-export", "628a58502929f645");
        }
        cluster.znode("/brokers/ids/2", "");
        cluster.deleteZnode("/brokers/ids/2");
        cluster.refuses(apply, "export-outdated");
    }

    @Test
    void deletingTheMetadataLogDoesNotHideThatKafkaHasOpenedTheLogs() throws Exception {
        export();
        String identity = Files.readString(cluster.path("b/meta.properties"));
        cluster.run(APPLY).exitsWith(0);
        cluster.file("b/.kafka_cleanshutdown", "{\"version\":0,\"brokerEpoch\":99999}");
        Utils.delete(cluster.path("a/__cluster_metadata-0").toFile());

        cluster.refuses("undo ~/old", "kafka-started");
        cluster.refuses(APPLY, "kafka-started");

        // As after an apply that was interrupted early, and a run of Kafka 3.9.
        cluster.file("b/meta.properties", identity);
        cluster.run("undo ~/old").exitsWith(0);
        assertThat(cluster.path("b/.kafka_cleanshutdown")).content().contains("99999");
    }

    @Test
    void checkRefusesARunningClusterThatLacksABrokerAndALeader() throws Exception {
        cluster.znode("/brokers/ids/1", "{'version':1,'host':'127.0.0.1','port':1,'jmx_port':-1,'timestamp':'1'}");
        cluster.refuses("check ~/old", "broker-missing", "partition-offline");
    }

    @Test
    void anEmptyMigrationZnodeIsNoMigration() throws Exception {
        for (byte[] empty : Arrays.asList(null, new byte[0])) {
            cluster.znode("/migration", empty);
            cluster.run(EXPORT).exitsWith(0);
        }
    }

    @Test
    void undoRestoresEverythingAfterKafkaHasExitedBeforeOpeningALog() throws Exception {
        cluster.file("b/log-start-offset-checkpoint", "0\n1\norders 0 1\n");
        export();
        Map<Path, String> before = cluster.files();
        cluster.run(APPLY).exitsWith(0);
        cluster.file("a/__cluster_metadata-0/quorum-state", "");
        cluster.file("b/log-start-offset-checkpoint", "0\n0\n");
        cluster.file("b/recovery-point-offset-checkpoint", "0\n0\n");
        cluster.refuses(APPLY, "kafka-started");

        cluster.run("undo ~/old").exitsWith(0);

        assertThat(cluster.files()).isEqualTo(before);
    }

    @Test
    void theJournalOfAnEarlierReleaseIsUndoneOnlyUntilKafkaStarts() throws Exception {
        export();
        Map<Path, String> before = cluster.files();
        cluster.run(APPLY).exitsWith(0);
        for (String logDir : List.of("a/", "b/")) {
            String journal = logDir + DirectoryIdentity.MIGRATION_JOURNAL;
            cluster.file(journal, Files.readString(cluster.path(journal)).replaceAll("(?s),\\s*\"formerFiles.*", "}"));
            cluster.file(logDir + ".kafka_cleanshutdown", "");
        }
        cluster.file("a/__cluster_metadata-0/quorum-state", "");
        cluster.refuses("undo ~/old", "kafka-started");
        Files.delete(cluster.path("a/__cluster_metadata-0/quorum-state"));

        cluster.run("undo ~/old").exitsWith(0);

        assertThat(cluster.files()).isEqualTo(before);
    }

    @Test
    void nothingIsUndoneOrAppliedAfterKafkaHasOpenedTheLogs() throws Exception {
        export();
        cluster.run(APPLY + " --metadata-dir ~/c").exitsWith(0);
        cluster.file("c/__cluster_metadata-0/quorum-state", "");
        Files.delete(cluster.path("b/.kafka_cleanshutdown"));
        cluster.refuses("undo ~/old --metadata-dir ~/c", "kafka-started");
        cluster.file("b/.kafka_cleanshutdown", "{\"version\":0,\"brokerEpoch\":-1}");

        cluster.refuses("undo ~/old --metadata-dir ~/c", "kafka-started");
        cluster.refuses("undo ~/old", "other-export");
        cluster.refuses(APPLY + " --metadata-dir ~/c", "kafka-started");
    }

    @Test
    void applyAndUndoCanBothFollowAnInterruptionOfEither() throws Exception {
        interruptAtEachStep("a");
    }

    @Test
    @Tag("long")
    void applyAndUndoCanAlsoBeInterruptedWithASeparateMetadataDirectory() throws Exception {
        interruptAtEachStep("c");
    }

    private void interruptAtEachStep(String metadataDir) throws Exception {
        Export export = export();
        KRaftNode node = new KRaftNode(
                1, List.of(cluster.path("a"), cluster.path("b")), Files.createDirectories(cluster.path(metadataDir)));
        Callable<List<Step>> apply = () -> checked(node, export).applySteps(export, cluster.path("new"), new byte[1]);
        Callable<List<Step>> undo = () -> checked(node, export).undoSteps();
        Map<Path, String> before = cluster.files();
        run(apply.call());
        Map<Path, String> after = cluster.files();

        for (int done = 0; done < apply.call().size(); done++) {
            for (Callable<List<Step>> next : List.of(apply, undo)) {
                for (Callable<List<Step>> interrupted : List.of(apply, undo)) {
                    run((interrupted.equals(apply) ? undo : apply).call());
                    run(interrupted.call().stream().limit(done).toList());
                    run(next.call());
                    assertThat(cluster.files()).isEqualTo(next.equals(apply) ? after : before);
                }
            }
        }
    }

    private NodeDirectories checked(KRaftNode node, Export export) throws IOException {
        StepReport report = new StepReport();
        NodeDirectories directories = new NodeDirectories(node, report);
        directories.checkOwn();
        directories.checkContent(StoppedCluster.ID);
        directories.checkReady(export, cluster.path("new"), new byte[1]);
        assertThat(report.subjects()).isEmpty();
        return directories;
    }

    private static void run(List<Step> steps) throws IOException {
        for (Step step : steps) {
            step.run();
        }
    }
}
