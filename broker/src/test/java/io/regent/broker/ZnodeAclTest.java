package io.regent.broker;

import static io.regent.broker.SecuredZooKeeper.PASSWORD;
import static io.regent.broker.SecuredZooKeeper.acls;
import static io.regent.broker.SecuredZooKeeper.login;
import static io.regent.broker.SecuredZooKeeper.serverLogins;
import static io.regent.broker.SecuredZooKeeper.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.cluster.ClusterConnection;
import io.regent.broker.network.LogLines;
import io.regent.broker.security.TestCertificates;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.IncidentsZnode;
import io.regent.metadata.znode.SilenceDayZnode;
import io.regent.metadata.znode.SilenceZnodes;
import io.regent.zk.client.ZkSecurity;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code zookeeper.set.acl} in running clusters. */
@Tag("thorough")
class ZnodeAclTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String CHROOT = "/site/kafka";
    private static final String ORDERS = CHROOT + "/brokers/topics/orders";
    private static final String OPEN = "world:anyone:cdrwa";
    private static final String SECRET = "sasl:kafka:cdrwa";
    private static final String READABLE = SECRET + " world:anyone:r";
    private static final Map<String, String> LOGIN = login("kafka", PASSWORD);
    private static final Map<String, String> SECURE = with(LOGIN, ZkSecurity.SET_ACL, "true");

    private SecuredZooKeeper zooKeeper;
    private TestCluster cluster;
    private CuratorFramework owner;
    private CuratorFramework anonymous;

    @BeforeEach
    void startZooKeeper(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir);
        zooKeeper = new SecuredZooKeeper(dir.resolve("zookeeper"));
        zooKeeper.start(serverLogins(PASSWORD));
        owner = zooKeeper.client(LOGIN);
        anonymous = zooKeeper.client(Map.of());
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
        owner.close();
        anonymous.close();
        zooKeeper.close();
    }

    private BrokerServer start(int id, Map<String, String> keys) {
        return cluster.start(id, with(keys, "zookeeper.connect", zooKeeper.connect() + CHROOT));
    }

    @Test
    void everyZnodeOfAWorkingClusterHasKafkasAcl() throws Exception {
        BrokerServer first = start(1, SECURE);
        BrokerServer second = start(2, SECURE);
        start(3, with(SECURE, Map.of("regent.node.roles", "controller")));
        await().atMost(LIMIT).until(() -> second.liveBrokerIds().containsAll(Set.of(1, 2)));
        try (Admin admin = TestCluster.admin(second)) {
            admin.createTopics(List.of(new NewTopic("orders", 2, (short) 2)))
                    .all()
                    .get();
            admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(3)))
                    .all()
                    .get();
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, ""),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("log.retention.ms", "99999999"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of("user", "alice", "client-id", "app")),
                            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)))))
                    .all()
                    .get();
        }
        String silences = CHROOT + SilenceDayZnode.PARENT;
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> !owner.getChildren().forPath(silences).isEmpty());
        first.kill();
        await().atMost(LIMIT).until(() -> !second.liveBrokerIds().contains(1));
        await().atMost(LIMIT).until(() -> owner.checkExists().forPath(CHROOT + IncidentsZnode.PATH) != null);

        Map<String, String> acls = acls(owner, "/site");

        assertThat(acls.keySet().stream().map(path -> path.replace(CHROOT, "")))
                .contains(
                        "/controller",
                        "/brokers/ids/2",
                        "/brokers/topics/orders/partitions/2/state",
                        "/config/brokers/<default>",
                        "/config/users/alice/clients/app",
                        "/consumers",
                        "/regent/brokers",
                        "/regent/controllers/3",
                        SilenceZnodes.witnessPath(2));
        acls.forEach((path, acl) -> assertThat(acl).as(path).isEqualTo(kafkasAcl(path.replace(CHROOT, ""))));
        assertClosedToOthers(2);
    }

    private static String kafkasAcl(String path) {
        if (path.equals("/consumers")) {
            return OPEN;
        }
        return path.matches("/(config/users|config/brokers|delegation_token/tokens).*") ? SECRET : READABLE;
    }

    private void assertClosedToOthers(int brokerId) {
        assertThatThrownBy(() -> anonymous.create().forPath(CHROOT + SilenceZnodes.witnessPath(9)))
                .isInstanceOf(NoAuthException.class);
        assertThatThrownBy(() -> anonymous.delete().forPath(CHROOT + "/brokers/ids/" + brokerId))
                .isInstanceOf(NoAuthException.class);
    }

    @Test
    void regentsZnodesFromBeforeAreSecuredAndForeignReportsDeleted() throws Exception {
        start(1, LOGIN);
        String witness = CHROOT + SilenceZnodes.witnessPath(1);
        String alive = CHROOT + SilenceZnodes.alivePath(1);
        await().atMost(LIMIT)
                .until(() -> acls(owner, CHROOT + "/regent")
                        .keySet()
                        .containsAll(Set.of(witness, alive, CHROOT + "/regent/brokers")));
        assertThat(acls(owner, CHROOT).values()).containsOnly(OPEN);
        String foreign = anonymous.create().withACL(Ids.READ_ACL_UNSAFE).forPath(CHROOT + SilenceZnodes.witnessPath(9));

        start(2, SECURE);

        await().atMost(LIMIT)
                .until(() -> acls(owner, CHROOT + "/regent").keySet().containsAll(Set.of(witness, alive)));
        Map<String, String> acls = acls(owner, CHROOT + "/regent");
        // The first node still creates its own reports and records with an open ACL.
        acls.keySet().removeAll(Set.of(witness, alive));
        acls.keySet().removeIf(path -> path.matches(CHROOT + SilenceDayZnode.PARENT + "(/.*_1)?"));
        assertThat(acls).doesNotContainKey(foreign).containsKey(CHROOT + "/regent/brokers");
        acls.forEach((path, acl) -> assertThat(acl).as(path).isEqualTo(READABLE));
        assertThatThrownBy(() -> anonymous.create().forPath(foreign)).isInstanceOf(NoAuthException.class);
    }

    @Test
    void kafkasOpenZnodesAreRepairedOnceAllRunningBrokersSetAcls() throws Exception {
        BrokerServer first = start(1, LOGIN);
        try (Admin admin = TestCluster.admin(first)) {
            admin.createTopics(List.of(new NewTopic("orders", 2, (short) 1)))
                    .all()
                    .get();
        }
        anonymous.create().forPath(CHROOT + "/config/users/alice", ConfigZnode.encode(Map.of()));
        String foreign = anonymous.create().forPath(CHROOT + "/other-application");

        start(2, SECURE);
        assertThat(acls(owner, CHROOT + "/brokers/topics").values()).containsOnly(OPEN);

        first.shutdown();
        await().atMost(LIMIT).until(() -> owner.checkExists().forPath(CHROOT + "/brokers/ids/1") == null);
        start(1, SECURE);

        Map<String, String> acls = acls(owner, CHROOT);
        assertThat(acls.remove(foreign)).isEqualTo(OPEN);
        assertThat(acls).containsKey(CHROOT + "/brokers/topics/orders/partitions/1/state");
        acls.forEach((path, acl) -> assertThat(acl).as(path).isEqualTo(kafkasAcl(path.replace(CHROOT, ""))));
    }

    /** Writes the znodes of a cluster without ACLs, in which the brokers 1 and 2 hold replicas and are stopped. */
    private void createOpenCluster() throws Exception {
        connect(Map.of());
        anonymous
                .create()
                .forPath(ORDERS, "{\"version\":1,\"partitions\":{\"0\":[1,2]}}".getBytes(StandardCharsets.UTF_8));
    }

    /** Takes the first step of a start, by default as broker 1. */
    private void connect(Map<String, String> keys) {
        Map<String, String> defaults = Map.of("broker.id", "1", "zookeeper.connect", zooKeeper.connect() + CHROOT);
        ClusterConnection.open(BrokerConfig.fromMap(with(defaults, keys)))
                .connection()
                .close();
    }

    private void register(int brokerId, List<ACL> acl) throws Exception {
        owner.create().withACL(acl).forPath(CHROOT + "/brokers/ids/" + brokerId);
    }

    @Test
    void aStoppedBrokerIsNotLockedOut() throws Exception {
        createOpenCluster();

        try (LogLines log = new LogLines()) {
            connect(SECURE);

            assertThat(acls(owner, CHROOT + "/brokers").values()).containsOnly(OPEN);
            assertThat(log.containing("the brokers [2] are stopped")).hasSize(1);
        }
    }

    @Test
    void aStartNamesAndSkipsWhatOtherApplicationsKeepBesideKafkasZnodes() throws Exception {
        createOpenCluster();
        register(2, ZkSecurity.of(SECURE).acls("/brokers"));
        List<String> foreign = List.of("/config/application", "/admin/console", "/cluster/members", "/brokers/mqtt");
        for (String path : foreign) {
            anonymous.create().creatingParentsIfNeeded().forPath(CHROOT + path + "/key");
        }

        try (LogLines log = new LogLines()) {
            connect(SECURE);

            for (String path : foreign) {
                assertThat(acls(owner, CHROOT + path).values()).as(path).containsOnly(OPEN);
                assertThat(log.containing("keep the ACLs of [" + path + "]")).hasSize(1);
            }
            assertThat(acls(owner, CHROOT))
                    .containsEntry(ORDERS, READABLE)
                    .containsEntry(CHROOT + "/config", READABLE)
                    .containsEntry(CHROOT + "/config/users", SECRET)
                    .containsEntry(CHROOT + "/cluster/id", READABLE);
        }
    }

    @Test
    void aControllerOnlyNodeLeavesKafkasZnodesOpen() throws Exception {
        createOpenCluster();
        register(1, ZkSecurity.of(SECURE).acls("/brokers"));
        register(2, ZkSecurity.of(SECURE).acls("/brokers"));

        connect(with(SECURE, Map.of("broker.id", "3", "regent.node.roles", "controller")));

        assertThat(acls(owner, ORDERS).values()).containsOnly(OPEN);
    }

    @Test
    void oneSharedIdentityIsEnoughForTheRepair(@TempDir Path dir) throws Exception {
        Map<String, String> keys = with(SecuredZooKeeper.tls(TestCertificates.client()), LOGIN);
        try (SecuredZooKeeper withTls = new SecuredZooKeeper(dir)) {
            withTls.start(with(SecuredZooKeeper.serverTls(TestCertificates.broker()), serverLogins(PASSWORD)));
            try (CuratorFramework client = withTls.client(keys)) {
                String registration = client.create().creatingParentsIfNeeded().forPath("/brokers/ids/2");
                client.setACL()
                        .withACL(Arrays.asList(
                                new ACL(Perms.ALL, new Id("sasl", "kafka")),
                                new ACL(Perms.ALL, new Id("x509", "CN=host2"))))
                        .forPath(registration);

                connect(with(keys, Map.of(ZkSecurity.SET_ACL, "true", "zookeeper.connect", withTls.connect())));

                assertThat(acls(client, "/brokers").get("/brokers"))
                        .contains(SECRET, "x509:")
                        .doesNotContain(OPEN);
            }
        }
    }

    @Test
    void aRepairThatFailsDoesNotStopTheStart() throws Exception {
        createOpenCluster();
        anonymous.setData().forPath(ORDERS, new byte[] {'?'});

        try (LogLines log = new LogLines()) {
            connect(SECURE);

            assertThat(log.containing("Cannot check and protect"))
                    .singleElement()
                    .asString()
                    .contains("orders");
        }
    }

    @Test
    void aNodeFollowsAProtectedClusterUnlessItsFileSaysOtherwise() throws Exception {
        start(1, SECURE);
        start(
                2,
                with(
                        LOGIN,
                        Map.of(
                                "authorizer.class.name",
                                "kafka.security.authorizer.AclAuthorizer",
                                "super.users",
                                "User:ANONYMOUS")));
        start(3, with(LOGIN, ZkSecurity.SET_ACL, "false"));

        assertThat(acls(owner, CHROOT))
                .containsEntry(CHROOT + "/brokers/ids/2", READABLE)
                .containsEntry(CHROOT + "/kafka-acl", READABLE)
                .containsEntry(CHROOT + "/brokers/ids/3", OPEN);
    }

    @Test
    void aNodeDoesNotStartIfRegentsZnodesBelongToSomebodyElse() throws Exception {
        anonymous.create().creatingParentsIfNeeded().forPath(CHROOT);
        try (CuratorFramework other = zooKeeper.client(with(login("other", PASSWORD), ZkSecurity.SET_ACL, "true"))) {
            other.create().forPath(CHROOT + "/regent");
            assertThatThrownBy(() -> start(1, SECURE))
                    .hasMessageContainingAll("/regent is under the control of another identity", "super user");

            other.delete().forPath(CHROOT + "/regent");
            anonymous.create().withMode(CreateMode.EPHEMERAL).forPath(CHROOT + "/regent");
            assertThatThrownBy(() -> start(1, SECURE)).hasMessageContaining("under the control of another identity");
        }
    }

    @Test
    void aNodeWithoutTheKeyProtectsCredentialsIfTheirParentIsProtected() throws Exception {
        BrokerServer unchanged = start(1, LOGIN);
        addUser(unchanged, "alice");
        unchanged.shutdown();
        owner.setACL().withACL(ZooDefs.Ids.CREATOR_ALL_ACL).forPath(CHROOT + "/config/users");

        addUser(start(1, LOGIN), "bob");

        assertThat(acls(owner, CHROOT))
                .containsEntry(CHROOT + "/config/users/alice", OPEN)
                .containsEntry(CHROOT + "/config/users/bob", SECRET)
                .containsEntry(CHROOT + "/brokers/ids/1", OPEN);
    }

    private static void addUser(BrokerServer broker, String name) throws Exception {
        try (Admin admin = TestCluster.admin(broker)) {
            var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(name, credential, PASSWORD)))
                    .all()
                    .get();
        }
    }

    @Test
    void aNodeWithoutALoginDoesNotStartInAProtectedCluster() {
        start(1, SECURE);

        assertThatThrownBy(() -> start(2, Map.of())).hasMessageContaining("NOAUTH");
        assertThatThrownBy(() -> start(3, Map.of("regent.node.roles", "controller")))
                .hasMessageContaining("NOAUTH");
    }

    @Test
    void aNodeWithAnotherLoginIsToldWhichZnodeRefusesIt() {
        start(1, SECURE);

        assertThatThrownBy(() -> start(2, login("other", PASSWORD)))
                .hasMessageContainingAll("NOAUTH at /config/users", "same ZooKeeper login");
    }

    @Test
    void aclsWithoutALoginRefuseTheStart() {
        assertThatThrownBy(() -> start(1, Map.of(ZkSecurity.SET_ACL, "true")))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("zookeeper.set.acl=true", ZkSecurity.JAAS_CONFIG);
    }

    @Test
    void theControllerRecoversOnceARefusingAclIsCorrected() throws Exception {
        BrokerServer broker = start(1, SECURE);
        await().atMost(LIMIT).until(() -> broker.controllerId().isPresent());
        String topics = CHROOT + "/brokers/topics";
        owner.setACL()
                .withACL(Arrays.asList(new ACL(Perms.READ | Perms.ADMIN, Ids.ANYONE_ID_UNSAFE)))
                .forPath(topics);
        try (Admin admin = TestCluster.admin(broker)) {
            var created = admin.createTopics(List.of(new NewTopic("orders", Optional.empty(), Optional.empty())));
            await().atMost(LIMIT)
                    .until(() -> owner.checkExists()
                                    .forPath(CHROOT + "/controller_epoch")
                                    .getVersion()
                            >= 3);

            owner.setACL().withACL(Ids.OPEN_ACL_UNSAFE).forPath(topics);

            created.all().get();
            assertThat(acls(owner, topics + "/orders").values()).containsOnly(READABLE);
        }
    }
}
