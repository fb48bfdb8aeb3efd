package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.common.net.HostResolver;
import io.regent.controller.ControllerNode;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.link.BrokerChannels;
import io.regent.controller.link.FakeBroker;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.zk.registry.BrokerRegistrar;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZooKeeperSession;
import io.regent.zk.cluster.ClusterZnodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A controller-only node that is preferred, beside a broker that can be the controller too. Over a real ZooKeeper. */
@Tag("thorough")
class PreferredTermTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final String LISTENER = "PLAINTEXT";

    private ZkFixture zk;

    private record Node(ZooKeeperSession session, ControllerNode controller, FakeBroker listener) {}

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture().withRoots();
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    private Node broker(int id) throws Exception {
        ZooKeeperSession session = zk.session("broker-" + id);
        FakeBroker listener = zk.own(new FakeBroker());
        BrokerRegistrar registrar = new BrokerRegistrar(session, BrokerZnode.PARENT, epoch -> {});
        registrar.register(registration(id, listener.port())).get(10, TimeUnit.SECONDS);
        return node(id, session, listener, registrar, Candidacy.ORDINARY, LISTENER);
    }

    private Node preferred(int id) throws Exception {
        return preferred(id, LISTENER);
    }

    /** @param speaksTo the name of the listener on which it expects brokers */
    private Node preferred(int id, String speaksTo) throws Exception {
        ZooKeeperSession session = zk.session("preferred-" + id);
        FakeBroker listener = zk.own(new FakeBroker());
        new ClusterZnodes(session)
                .create(List.of(RegentNodeZnodes.CONTROLLERS, RegentNodeZnodes.PREFERRED))
                .get(10, TimeUnit.SECONDS);
        BrokerRegistration own = registration(id, listener.port());
        BrokerRegistrar registrar = new BrokerRegistrar(session, RegentNodeZnodes.CONTROLLERS, epoch -> {});
        registrar.register(own).get(10, TimeUnit.SECONDS);
        new BrokerRegistrar(session, RegentNodeZnodes.PREFERRED, epoch -> {})
                .register(own)
                .get(10, TimeUnit.SECONDS);
        return node(id, session, listener, registrar, Candidacy.PREFERRED, speaksTo);
    }

    private Node node(
            int id,
            ZooKeeperSession session,
            FakeBroker listener,
            BrokerRegistrar registrar,
            Candidacy candidacy,
            String speaksTo) {
        boolean onlyRules = candidacy == Candidacy.PREFERRED;
        Optional<BrokerRegistration> unregistered =
                onlyRules ? Optional.of(registration(id, listener.port())) : Optional.empty();
        ControllerNode controller = zk.own(new ControllerNode(
                new NodeSettings(
                        id, candidacy, onlyRules, Map.of(), TestSettings.DEFAULTS, false, 300_000, false, false),
                new ZkStore(session, id, registrar::isRegistered),
                new BrokerChannels(
                        new LinkSettings(id, speaksTo, 5_000, 100_000_000, unregistered),
                        new Connector(speaksTo, HostResolver.SYSTEM)),
                PeerWatch.NONE));
        controller.start();
        return new Node(session, controller, listener);
    }

    private static BrokerRegistration registration(int id, int port) {
        Endpoint endpoint = new Endpoint("PLAINTEXT", "PLAINTEXT", "127.0.0.1", port);
        return GivenBrokers.broker(id, -1, endpoint);
    }

    private void awaitActive(Node node) {
        await().atMost(PATIENCE).until(() -> node.controller().isActive());
    }

    @Test
    void aPreferredNodeTakesTheTermAnnouncesItselfAndHandsTheTermBackWhenItStops() throws Exception {
        zk.create(
                "/brokers/topics/orders",
                "{\"version\":3,\"topic_id\":\"almMY48NSku_cRUb9xQMZA\",\"partitions\":{\"0\":[1]},"
                        + "\"adding_replicas\":{},\"removing_replicas\":{}}");
        zk.create("/brokers/topics/orders/partitions", null);
        zk.create("/brokers/topics/orders/partitions/0", null);
        zk.create(
                "/brokers/topics/orders/partitions/0/state",
                "{\"controller_epoch\":1,\"leader\":1,\"version\":1,\"leader_epoch\":4,\"isr\":[1]}");
        Node broker = broker(1);
        awaitActive(broker);
        // The first term raises the leader epoch, as the broker has registered after the state was written.
        await().atMost(PATIENCE)
                .until(() -> !broker.listener().all(LeaderAndIsrRequest.class).isEmpty());
        String before = zk.read("/brokers/topics/orders/partitions/0/state");

        Node preferred = preferred(9);
        awaitActive(preferred);

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(broker.listener().all(UpdateMetadataRequest.class))
                        .anySatisfy(request -> {
                            assertThat(request.controllerId()).isEqualTo(9);
                            assertThat(request.liveBrokers()).extracting("id").containsExactly(1, 9);
                        }));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(preferred.listener().all(UpdateMetadataRequest.class))
                        .anySatisfy(
                                request -> assertThat(request.partitionStates()).hasSize(1)));
        assertThat(zk.read("/brokers/topics/orders/partitions/0/state")).isEqualTo(before);
        assertThat(zk.exists("/brokers/ids/9")).isFalse();
        assertThat(zk.read("/controller_epoch")).isEqualTo("2");

        preferred.controller().close();
        awaitActive(broker);
        assertThat(zk.read("/controller_epoch")).isEqualTo("3");
    }

    @Test
    void aPreferredNodeTakesTheTermAgainInEachNewSession() throws Exception {
        Node broker = broker(1);
        Node preferred = preferred(9);
        awaitActive(preferred);

        int epoch = preferred.controller().knownControllerEpoch();

        zk.expire(preferred.session());

        await().atMost(PATIENCE)
                .until(() -> preferred.controller().isActive()
                        && preferred.controller().knownControllerEpoch() > epoch);
        await().atMost(PATIENCE).until(() -> !broker.controller().isActive());
    }

    @Test
    void aPreferredNodeThatCannotReachBrokersDoesNotTakeTheTerm() throws Exception {
        Node broker = broker(1);
        awaitActive(broker);
        Node stranger = preferred(9, "CONTROL");
        await().atMost(PATIENCE)
                .until(() -> stranger.controller().controllerId().isPresent());

        await().during(300, TimeUnit.MILLISECONDS)
                .atMost(PATIENCE)
                .until(() -> broker.controller().isActive()
                        && zk.read("/controller_epoch").equals("1"));
    }

    @Test
    void theFirstOfTwoPreferredNodesKeepsTheTerm() throws Exception {
        Node first = preferred(8);
        awaitActive(first);
        Node second = preferred(9);
        await().atMost(PATIENCE).until(() -> second.controller().controllerId().isPresent());

        await().during(300, TimeUnit.MILLISECONDS)
                .atMost(PATIENCE)
                .until(() -> first.controller().isActive()
                        && zk.read("/controller_epoch").equals("1"));
    }
}
