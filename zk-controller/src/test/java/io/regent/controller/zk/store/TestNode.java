package io.regent.controller.zk.store;

import io.regent.common.net.HostResolver;
import io.regent.controller.ControllerNode;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.link.BrokerChannels;
import io.regent.controller.link.FakeBroker;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.zk.registry.BrokerRegistrar;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZooKeeperSession;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** A whole controller over a test's ZooKeeper, with a broker that only records the requests that it gets. */
record TestNode(
        int id, ZooKeeperSession session, BrokerRegistrar registrar, ControllerNode controller, FakeBroker broker) {

    /**
     * The states that tests write before a node starts are older than its registration, so it waits for absent
     * replicas.
     */
    private static final ControllerSettings SETTINGS = new ControllerSettings(
            false,
            1,
            (short) 1,
            true,
            10,
            TestSettings.DEFAULTS.protocol(),
            500,
            ControllerSettings.DEFAULT_HANDOVER_STEP);

    /** Starts a registered node that runs for controller. It stops with the fixture. */
    static TestNode start(ZkFixture zk, int id) throws Exception {
        return start(zk, id, SETTINGS);
    }

    static TestNode start(ZkFixture zk, int id, ControllerSettings settings) throws Exception {
        FakeBroker broker = zk.own(new FakeBroker());
        ZooKeeperSession session = zk.session("node-" + id);
        BrokerRegistrar registrar = new BrokerRegistrar(session, BrokerZnode.PARENT, epoch -> {});
        registrar.register(registration(id, broker.port())).get(10, TimeUnit.SECONDS);
        ControllerNode controller = zk.own(new ControllerNode(
                new NodeSettings(id, Candidacy.ORDINARY, false, Map.of(), settings, false, 300_000, false, false),
                new ZkStore(session, id, registrar::isRegistered),
                new BrokerChannels(
                        new LinkSettings(id, "PLAINTEXT", 5_000, 100_000_000, Optional.empty()),
                        new Connector("PLAINTEXT", HostResolver.SYSTEM)),
                PeerWatch.NONE));
        controller.start();
        return new TestNode(id, session, registrar, controller, broker);
    }

    private static BrokerRegistration registration(int id, int port) {
        return GivenBrokers.broker(id, -1, GivenBrokers.plaintext(port));
    }

    ControllerResponse ask(Event.Request ask) throws Exception {
        return controller.submit(ask).get(10, TimeUnit.SECONDS);
    }

    /** Creates a topic with a new id, by which the controller tells it from an earlier topic of the same name. */
    ControllerResponse.CreatedTopic createTopic(String name, int partitions, int replicas) throws Exception {
        ControllerRequests.NewTopic topic = new ControllerRequests.NewTopic(
                name,
                partitions,
                (short) replicas,
                new TreeMap<>(),
                Map.of(),
                Outcome.OK,
                new ControllerRequests.RandomValues(ZkStore.randomTopicId(), 0));
        return ((ControllerResponse.TopicsCreated) ask(new ControllerRequests.CreateTopics(List.of(topic), false)))
                .topics()
                .get(0);
    }
}
