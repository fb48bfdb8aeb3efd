package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.Term;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZooKeeperSession;
import java.util.Set;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Node 9 is only a controller, and active. Broker 1 is of Kafka 2.8, in rack a. */
@Tag("thorough")
class ControllerListingTest {
    private static final String LISTING = "/brokers/ids/9";
    private static final BrokerRegistration SELF = GivenBrokers.broker(9, -1, GivenBrokers.plaintext(9099));

    private final StoreProbe probe = new StoreProbe();
    private ZkFixture zk;
    private ZkStore active;
    private Term term;

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture().withRoots();
        register(1, "a");
        active = controllerOnly(zk.session("active"), probe);
        active.runForController();
        term = probe.awaitEvent(StoreEvent.Loaded.class).term();
        awaitListing(true);
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    private ZkStore controllerOnly(ZooKeeperSession over, StoreProbe events) {
        ZkStore store = zk.own(new ZkStore(over, 9, () -> true));
        store.listForOldBrokers(SELF);
        store.brokerVersionFound(1, true);
        store.start(events);
        events.awaitEvent(StoreEvent.SessionStarted.class);
        return store;
    }

    private void register(int id, String rack) throws Exception {
        zk.createEphemeral(
                BrokerZnode.path(id), "{\"version\":4,\"endpoints\":[\"PLAINTEXT://h:1\"],\"rack\":\"" + rack + "\"}");
    }

    private void awaitListing(boolean exists) {
        await().until(() -> zk.exists(LISTING) == exists);
    }

    private BrokerRegistration listed() throws Exception {
        return BrokerZnode.decode(9, ZkFixture.bytes(zk.read(LISTING)), -1);
    }

    @Test
    void theListingHasTheAddressAndARackOfTheBrokersAndEndsWithTheControllersSession() throws Exception {
        assertThat(listed().endpoints()).isEqualTo(SELF.endpoints());
        assertThat(listed().rack()).hasValue("a");
        assertThat(zk.stat(LISTING).getEphemeralOwner())
                .isEqualTo(zk.stat("/controller").getEphemeralOwner());

        register(2, "b");
        register(3, "b");
        await().untilAsserted(() -> assertThat(listed().rack()).hasValue("b"));
    }

    @Test
    void aListedControllerIsNotReportedAsABroker() {
        StoreEvent.BrokersObserved observed = probe.awaitEvent(
                StoreEvent.BrokersObserved.class,
                seen -> seen.listedControllers().equals(Set.of(9)));
        assertThat(observed.brokers()).extracting(BrokerRegistration::id).containsExactly(1);
    }

    @Test
    void theListingExistsOnlyWhileAnOldBrokerIsRegistered() throws Exception {
        zk.delete(BrokerZnode.path(1));
        awaitListing(false);
        register(1, "a");
        awaitListing(true);
        active.brokerVersionFound(1, false);
        awaitListing(false);
    }

    @Test
    void aControllerThatResignsRemovesItsListingFirst() throws Exception {
        active.resign(term);
        await().until(() -> !zk.exists("/controller"));
        assertThat(zk.exists(LISTING)).isFalse();
        assertThat(zk.stat(BrokerZnode.PARENT).getPzxid())
                .isLessThan(zk.stat("/").getPzxid());
    }

    @Test
    void aControllerWhoseZnodeIsDeletedRemovesItsListing() throws Exception {
        zk.delete("/controller");
        awaitListing(false);
    }

    @Test
    void theNodeThatReplacesADeadControllerRemovesItsListing() {
        // As after a kill: the session lasts, and nobody acts in it.
        active.close();
        StoreProbe events = new StoreProbe();
        ZkStore standby = zk.own(new ZkStore(zk.session("standby"), 8, () -> false));
        standby.start(events);
        events.awaitEvent(StoreEvent.BrokersObserved.class);
        standby.takeOverFrom(9);

        events.awaitEvent(StoreEvent.Loaded.class);
        awaitListing(false);
    }

    @Test
    void aRestartedControllerReplacesTheListingOfItsEarlierProcess() throws Exception {
        long earlier = zk.stat(LISTING).getEphemeralOwner();
        active.close();
        controllerOnly(zk.session("restarted"), new StoreProbe()).runForController();

        await().until(() -> {
            Stat listing = zk.admin.exists(LISTING, false);
            return listing != null && listing.getEphemeralOwner() != earlier;
        });
    }

    @Test
    void aBrokerWithTheControllersIdKeepsItsRegistration() throws Exception {
        active.brokerVersionFound(1, false);
        awaitListing(false);
        register(9, "own");
        active.brokerVersionFound(1, true);
        probe.awaitEvent(
                StoreEvent.BrokersObserved.class, seen -> seen.brokers().size() == 2);

        active.resign(term);
        await().until(() -> !zk.exists("/controller"));
        assertThat(listed().rack()).hasValue("own");
    }
}
