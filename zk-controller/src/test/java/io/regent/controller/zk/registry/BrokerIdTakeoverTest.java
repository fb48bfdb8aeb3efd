package io.regent.controller.zk.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.controller.core.GivenBrokers;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.PartitionId;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.KnownBrokersZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.ProcessLocksField;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.metadata.znode.RegistrationTagZnode;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZnodeAcls;
import io.regent.zk.client.ZooKeeperSession;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A process registers under an id that another one has held. All of them advertise the same address. */
@Tag("thorough")
class BrokerIdTakeoverTest {

    private static final BrokerRegistration BROKER =
            GivenBrokers.broker(1, -1).withTag(new RegistrationTag(RegistrationTag.UNCLEAN));
    private static final String PATH = BrokerZnode.path(1);
    private static final GivenProcess HERE = GivenProcess.on("here");
    private static final GivenProcess ELSEWHERE = GivenProcess.on("elsewhere");

    private static final long FOREVER_MS = TimeUnit.DAYS.toMillis(1);
    private static final long SHORT_MS = 1;

    /** Longer than the registrar's pause between two checks. */
    private static final long TWO_CHECKS_MS = 1_300;

    private ZkFixture zk;
    private int sessions;

    private record Node(ZooKeeperSession session, BrokerRegistrar registrar, CompletableFuture<Long> firstEpoch) {

        long epoch() throws Exception {
            return firstEpoch.get(20, TimeUnit.SECONDS);
        }

        boolean isRegistered() throws Exception {
            return CompletableFuture.supplyAsync(registrar::isRegistered, session.thread())
                    .get(20, TimeUnit.SECONDS);
        }

        void assertWaits() {
            assertThatThrownBy(() -> firstEpoch.get(TWO_CHECKS_MS, TimeUnit.MILLISECONDS))
                    .isInstanceOf(TimeoutException.class);
        }

        void assertRefused(String sign) {
            assertThatThrownBy(this::epoch)
                    .hasMessageContaining("broker id 1 is taken by another live broker")
                    .hasMessageContaining(sign);
        }
    }

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture().withRoots();
        zk.create("/regent", "");
        zk.create(RegistrationTagZnode.PARENT, "");
        zk.create(RegentNodeZnodes.CONTROLLERS, "");
        zk.create(RegentNodeZnodes.PREFERRED, "");
        zk.create("/controller_epoch", "3");
        zk.create(KnownBrokersZnode.PATH, "{\"controller_epoch\":3}");
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    private Node start(String parent, BrokerRegistration node, GivenProcess process, long sessionExpiryMs) {
        ZooKeeperSession session = zk.session("process-" + sessions++);
        BrokerRegistrar registrar = new BrokerRegistrar(session, parent, epoch -> {}, process, sessionExpiryMs);
        return new Node(session, registrar, registrar.register(node));
    }

    private Node startBroker(GivenProcess process, long sessionExpiryMs) {
        return start(BrokerZnode.PARENT, BROKER, process, sessionExpiryMs);
    }

    /** Creates what a process of broker 1 leaves that is dead or paused. Returns the path of its tag. */
    private String leaveRegistration() throws Exception {
        String tag = RegistrationTagZnode.sequencePath(1) + "0";
        zk.admin.multi(List.of(
                ZnodeAcls.create(PATH, BrokerZnode.encode(BROKER), CreateMode.EPHEMERAL),
                ZnodeAcls.create(
                        tag, ProcessLocksField.encode(new RegistrationTag(7), HERE.locks()), CreateMode.EPHEMERAL)));
        return tag;
    }

    private void endSession(String tag) throws Exception {
        zk.admin.multi(List.of(Op.delete(PATH, -1), Op.delete(tag, -1)));
    }

    private void registerKafkaBroker() throws Exception {
        zk.createEphemeral(
                BrokerZnode.path(2),
                new String(BrokerZnode.encode(GivenBrokers.broker(2, -1)), StandardCharsets.UTF_8));
    }

    private void setState(int leader, String isr) throws Exception {
        zk.set(
                PartitionStateZnode.path(new PartitionId("orders", 0)),
                "{\"controller_epoch\":4,\"leader\":" + leader + ",\"version\":1,\"leader_epoch\":1,\"isr\":" + isr
                        + "}");
    }

    @Test
    void theRegistrationOfADeadProcessIsReplacedAtOnceAmongRegentsBrokers() throws Exception {
        start(BrokerZnode.PARENT, GivenBrokers.broker(2, -1), ELSEWHERE, FOREVER_MS)
                .epoch();
        String tag = leaveRegistration();

        assertThat(startBroker(HERE, FOREVER_MS).epoch())
                .isEqualTo(zk.stat(PATH).getCzxid());
        assertThat(zk.exists(tag)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {RegentNodeZnodes.CONTROLLERS, RegentNodeZnodes.PREFERRED})
    void aControllerOnlyNodeReplacesItsDeadProcessAtOnceBesideKafkasBrokers(String parent) throws Exception {
        registerKafkaBroker();
        long earlier = start(parent, BROKER, HERE, FOREVER_MS).epoch();

        assertThat(start(parent, BROKER, HERE, FOREVER_MS).epoch()).isGreaterThan(earlier);
    }

    @ParameterizedTest
    @ValueSource(strings = {BrokerZnode.PARENT, RegentNodeZnodes.CONTROLLERS})
    void aCopyIsRefusedAtOnceIfAnotherProcessListensAtTheAddress(String parent) throws Exception {
        Node original = start(parent, BROKER, HERE, FOREVER_MS);
        long epoch = original.epoch();

        start(parent, BROKER, new GivenProcess("elsewhere", true), FOREVER_MS).assertRefused("accepts connections");

        assertThat(zk.stat(parent + "/1").getCzxid()).isEqualTo(epoch);
        assertThat(original.isRegistered()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {BrokerZnode.PARENT, RegentNodeZnodes.CONTROLLERS})
    void aCopyIsRefusedIfTheOtherSessionLasts(String parent) throws Exception {
        long epoch = start(parent, BROKER, HERE, FOREVER_MS).epoch();

        start(parent, BROKER, ELSEWHERE, SHORT_MS).assertRefused("has not ended");

        assertThat(zk.stat(parent + "/1").getCzxid()).isEqualTo(epoch);
    }

    @Test
    void aCopyDoesNotTakeTheIdOfAPausedBrokerWhoseRegistrationWasRemoved() throws Exception {
        leaveRegistration();
        zk.delete(PATH);

        startBroker(new GivenProcess("elsewhere", true), FOREVER_MS).assertRefused("accepts connections");
    }

    @Test
    void aWaitingCopyDoesNotTakeARegistrationThatIsRemovedMeanwhile() throws Exception {
        leaveRegistration();
        Node copy = startBroker(ELSEWHERE, FOREVER_MS);
        copy.assertWaits();

        zk.delete(PATH);

        copy.assertWaits();
    }

    @ParameterizedTest
    @ValueSource(strings = {"here", "elsewhere"})
    void aBrokerRegistersAtOnceAfterAControllerHasRemovedItsRegistration(String machine) throws Exception {
        registerKafkaBroker();
        leaveRegistration();
        zk.delete(PATH);

        assertThat(startBroker(GivenProcess.on(machine), FOREVER_MS).epoch()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"here", "elsewhere"})
    void besideAKafkaBrokerARestartWaitsWhileItsRemovedRegistrationIsStillInAnIsr(String machine) throws Exception {
        registerKafkaBroker();
        zk.createTopic("orders", "[2,1]", 2, "[2,1]");
        leaveRegistration();
        zk.delete(PATH);
        Node restarted = startBroker(GivenProcess.on(machine), FOREVER_MS);
        restarted.assertWaits();

        setState(2, "[2]");

        assertThat(restarted.epoch()).isPositive();
    }

    @Test
    void besideAKafkaBrokerARestartWaitsForTheOldSessionWithoutALimit() throws Exception {
        registerKafkaBroker();
        String tag = leaveRegistration();

        Node restarted = startBroker(HERE, SHORT_MS);

        restarted.assertWaits();
        endSession(tag);
        assertThat(restarted.epoch()).isPositive();
    }

    @Test
    void afterATermOfKafkasARestartWaitsForTheOldSession() throws Exception {
        zk.set("/controller_epoch", "4");
        String tag = leaveRegistration();

        Node restarted = startBroker(HERE, FOREVER_MS);

        restarted.assertWaits();
        endSession(tag);
        assertThat(restarted.epoch()).isPositive();
    }

    @Test
    void aRestartThatHasWaitedRegistersOnlyAfterAControllerHasTakenItsRoles() throws Exception {
        registerKafkaBroker();
        zk.createTopic("orders", "[1,2]", 1, "[1,2]");
        String tag = leaveRegistration();
        Node restarted = startBroker(HERE, FOREVER_MS);
        restarted.assertWaits();

        endSession(tag);
        restarted.assertWaits();
        setState(2, "[1,2]");
        restarted.assertWaits();
        setState(2, "[2]");

        assertThat(restarted.epoch()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCrashedBrokerWaitsDuringItsOldSessionWhileItSharesAnIsr(boolean isRegistrationRemoved) throws Exception {
        zk.createTopic("orders", "[2,1]", 2, "[2,1]");
        leaveRegistration();
        if (isRegistrationRemoved) {
            zk.delete(PATH);
        }

        Node restarted = startBroker(HERE, SHORT_MS);
        restarted.assertWaits();
        setState(2, "[2]");

        assertThat(restarted.epoch()).isPositive();
    }

    @Test
    void aCrashedBrokerWaitsNeitherAsTheLastMemberNorForAPartitionWithoutALeader() throws Exception {
        zk.createTopic("alone", "[1,2]", 1, "[1]");
        zk.createTopic("offline", "[1,2]", -1, "[1,2]");
        leaveRegistration();

        assertThat(startBroker(HERE, FOREVER_MS).epoch()).isPositive();
    }

    @Test
    void afterItsOwnSessionACrashedMemberWaitsUntilNoOtherBrokerHasASession() throws Exception {
        zk.createTopic("orders", "[2,1]", 2, "[2,1]");
        String othersTag = RegistrationTagZnode.sequencePath(2) + "0";
        zk.createEphemeral(othersTag, "");

        Node restarted = startBroker(HERE, FOREVER_MS);
        restarted.assertWaits();
        zk.delete(othersTag);

        assertThat(restarted.epoch()).isPositive();
    }

    @Test
    void aMemberThatHasStoppedCleanlyDoesNotWait() throws Exception {
        zk.createTopic("orders", "[2,1]", 2, "[2,1]");
        leaveRegistration();

        assertThat(start(BrokerZnode.PARENT, BROKER.withTag(new RegistrationTag(7)), HERE, FOREVER_MS)
                        .epoch())
                .isPositive();
    }

    @Test
    void theWaitForAControllerEnds() throws Exception {
        registerKafkaBroker();
        zk.createTopic("orders", "[1,2]", 1, "[1,2]");
        String tag = leaveRegistration();
        Node restarted = startBroker(HERE, SHORT_MS);
        restarted.assertWaits();

        endSession(tag);

        assertThat(restarted.epoch()).isPositive();
    }

    @Test
    void aNodeWhoseRegistrationAnotherHasTakenIsNotRegisteredAndDoesNotTakeItBack() throws Exception {
        Node first = startBroker(HERE, FOREVER_MS);
        first.epoch();

        long second = startBroker(HERE, FOREVER_MS).epoch();

        await().atMost(20, TimeUnit.SECONDS).until(() -> !first.isRegistered());
        await().during(TWO_CHECKS_MS, TimeUnit.MILLISECONDS)
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> zk.stat(PATH).getCzxid() == second);
    }
}
