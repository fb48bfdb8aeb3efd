package io.regent.controller.zk.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZooKeeperSession;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class BrokerRegistrarTest {

    private static final String PATH = "/brokers/ids/1";

    private ZkFixture zk;
    private final List<Long> epochs = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture().withRoots();
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    private static BrokerRegistration broker(int port) {
        return new BrokerRegistration(
                1,
                -1,
                List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "127.0.0.1", port)),
                Optional.of("r1"),
                -1,
                Map.of(),
                1795288331132L,
                5);
    }

    private static String json(int port) {
        return new String(BrokerZnode.encode(broker(port)), StandardCharsets.UTF_8);
    }

    private BrokerRegistrar registrar(ZooKeeperSession session) {
        return new BrokerRegistrar(session, BrokerZnode.PARENT, epochs::add);
    }

    private BrokerRegistrar impatient(ZooKeeperSession session) {
        return new BrokerRegistrar(session, BrokerZnode.PARENT, epochs::add, ProcessEvidence.NONE, 500);
    }

    private long register(ZooKeeperSession session) throws Exception {
        return registrar(session).register(broker(19091)).get(20, TimeUnit.SECONDS);
    }

    @Test
    void aBrokerRegistersAsKafkaDoes() throws Exception {
        long epoch = register(zk.session("b1"));
        Stat stat = zk.stat(PATH);
        assertThat(stat.getCzxid()).isEqualTo(epoch);
        assertThat(stat.getVersion()).as("created, then set").isEqualTo(1);
        assertThat(stat.getEphemeralOwner()).isNotZero();
        assertThat(zk.read(PATH)).isEqualTo(json(19091));
        assertThat(epochs).containsExactly(epoch);
    }

    @Test
    void newEndpointsKeepTheEpochAndSurviveANewSession() throws Exception {
        ZooKeeperSession session = zk.session("b1");
        BrokerRegistrar registrar = registrar(session);
        long epoch = registrar.register(broker(19091)).get(20, TimeUnit.SECONDS);

        registrar.advertise(broker(19092).endpoints());
        registrar.advertise(broker(19093).endpoints());

        await().until(() -> zk.read(PATH).equals(json(19093)));
        assertThat(zk.stat(PATH).getCzxid()).isEqualTo(epoch);
        assertThat(epochs).containsExactly(epoch);
        zk.expire(session);
        await().until(() -> epochs.size() == 2);
        assertThat(zk.read(PATH)).isEqualTo(json(19093));
    }

    // KAFKA-7165, KAFKA-6584
    @Test
    void aNewSessionRegistersWithANewEpoch() throws Exception {
        ZooKeeperSession session = zk.session("b1");
        long epoch = register(session);
        zk.expire(session);
        await().until(() -> epochs.size() == 2);
        assertThat(epochs.get(1)).isGreaterThan(epoch).isEqualTo(zk.stat(PATH).getCzxid());
    }

    @Test
    void aGuardIsAskedOnlyBeforeLaterRegistrationsAndItsRefusalIsFinal() throws Exception {
        ZooKeeperSession session = zk.session("b1");
        BrokerRegistrar registrar = impatient(session);
        AtomicInteger questions = new AtomicInteger();
        registrar.guardReturn(handle -> CompletableFuture.completedFuture(questions.incrementAndGet() != 2));
        registrar.register(broker(19091)).get(20, TimeUnit.SECONDS);
        assertThat(questions).hasValue(0);

        zk.delete(PATH);
        await().until(() -> epochs.size() == 2);
        zk.delete(PATH);
        await().until(() -> questions.get() == 2);
        zk.expire(session);

        await().during(Duration.ofMillis(300)).until(() -> epochs.size() == 2 && questions.get() == 2);
    }

    @Test
    void aRemovedRegistrationIsCreatedAgain() throws Exception {
        register(zk.session("b1"));
        zk.delete(PATH);
        await().until(() -> epochs.size() == 2);
        assertThat(zk.stat(PATH).getCzxid()).isEqualTo(epochs.get(1));
    }

    @Test
    void anotherBrokersRegistrationStaysAndIsNamedInTheError() throws Exception {
        zk.createEphemeral(PATH, json(29091));
        CompletableFuture<Long> registered = impatient(zk.session("b1")).register(broker(19091));
        assertThatThrownBy(() -> registered.get(20, TimeUnit.SECONDS))
                .hasMessageContaining("broker id 1 is taken by another live broker")
                .hasMessageContaining(":29091")
                .hasMessageNotContaining("{");
        assertThat(zk.read(PATH)).isEqualTo(json(29091));
    }

    @Test
    void registrationWaitsUntilAnotherBrokersIsGone() throws Exception {
        zk.createEphemeral(PATH, json(29091));
        CompletableFuture<Long> registered = registrar(zk.session("b1")).register(broker(19091));
        assertThatThrownBy(() -> registered.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        zk.delete(PATH);
        registered.get(10, TimeUnit.SECONDS);
        assertThat(zk.read(PATH)).isEqualTo(json(19091));
    }

    @Test
    void anUnregisteredBrokerDoesNotRegisterAgain() throws Exception {
        BrokerRegistrar registrar = registrar(zk.session("b1"));
        registrar.register(broker(19091)).get(10, TimeUnit.SECONDS);
        registrar.unregister().get(10, TimeUnit.SECONDS);
        await().during(300, TimeUnit.MILLISECONDS).atMost(5, TimeUnit.SECONDS).until(() -> !zk.exists(PATH));
    }
}
