package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.zk.registry.BrokerRegistrar;
import io.regent.controller.zk.registry.GivenProcess;
import io.regent.controller.zk.registry.RegistrationTags;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.RegistrationTagZnode;
import io.regent.zk.client.SessionThread;
import io.regent.zk.client.ZkEnvironment;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Deregistering a dead broker removes exactly that registration, and only if the broker would register again. */
abstract class BrokerRemovalContract {

    private static final int BROKER = 1;
    private static final String PATH = BrokerZnode.path(BROKER);

    private final List<Long> epochs = new CopyOnWriteArrayList<>();
    private ZkEnvironment zk;
    private ZkHandle controller;
    private BrokerRegistrar registrar;
    private volatile boolean paused;

    abstract ZkEnvironment open();

    @BeforeEach
    void begin() {
        zk = open();
        controller = zk.handle(zk.session("controller"));
    }

    @AfterEach
    void end() {
        zk.close();
    }

    /** Registers a Regent broker in a session of its own; gives its epoch. */
    private long register(String session) {
        return register(zk.session(session));
    }

    private long register(ZkSession session) {
        registrar = new BrokerRegistrar(session, BrokerZnode.PARENT, epochs::add, GivenProcess.on("one"));
        return zk.get(registrar.register(GivenBrokers.broker(BROKER, -1, GivenBrokers.plaintext(19091))));
    }

    private Optional<List<Op>> removal(long epoch) {
        return zk.get(RegistrationTags.removal(controller, BROKER, epoch));
    }

    private void remove(long epoch) {
        zk.get(controller.multi(removal(epoch).orElseThrow()));
    }

    private List<Znode> tags() {
        zk.get(controller.sync(PATH));
        List<String> paths = zk.get(controller.children(RegistrationTagZnode.PARENT)).stream()
                .map(name -> RegistrationTagZnode.PARENT + "/" + name)
                .toList();
        return paths.stream()
                .flatMap(path -> zk.get(controller.read(path)).stream())
                .toList();
    }

    private void assertOnlyTag(long epoch, long previousEpoch) {
        assertThat(tags()).singleElement().satisfies(tag -> {
            assertThat(tag.czxid()).isEqualTo(epoch);
            assertThat(RegistrationTagZnode.decode(tag.path(), tag.data()))
                    .isEqualTo(new RegistrationTag(previousEpoch));
        });
    }

    /** Registers a broker that does not notice what happens to its registration. */
    private long registerAndPause(ZkSession session) {
        long epoch = register(pausable(session));
        paused = true;
        // A read that the registrar began before the pause must not see what the test does next.
        zk.get(zk.handle(session).sync(PATH));
        zk.get(zk.handle(session).read(PATH));
        return epoch;
    }

    /** The session as a registrar sees it that cannot use it while {@link #paused} is set. */
    private ZkSession pausable(ZkSession session) {
        return new ZkSession() {
            @Override
            public void addListener(Listener listener) {
                session.addListener(listener);
            }

            @Override
            public void removeListener(Listener listener) {
                session.removeListener(listener);
            }

            @Override
            public Optional<ZkHandle> handle() {
                return session.handle().filter(handle -> !paused);
            }

            @Override
            public boolean isConnected() {
                return session.isConnected();
            }

            @Override
            public SessionThread thread() {
                return session.thread();
            }

            @Override
            public ZkSettings settings() {
                return session.settings();
            }
        };
    }

    private long standing() {
        zk.get(controller.sync(PATH));
        return zk.get(controller.read(PATH)).map(Znode::czxid).orElse(-1L);
    }

    @Test
    void aLiveBrokerRegistersAgain() {
        long epoch = register("broker");
        remove(epoch);
        zk.await(() -> epochs.size() == 2);
        assertThat(standing()).isEqualTo(epochs.get(1)).isGreaterThan(epoch);
        assertThat(removal(epoch)).isEmpty();
        assertThat(removal(epochs.get(1)))
                .as("the removal of what is tagged again")
                .isPresent();
    }

    @Test
    void anUntaggedRegistrationIsNotRemoved() {
        zk.get(controller.create(PATH, new byte[0], CreateMode.EPHEMERAL));
        assertThat(removal(standing())).isEmpty();
    }

    @Test
    void aRegistrationRenewedMeanwhileStays() {
        List<Op> late = removal(register("broker")).orElseThrow();
        zk.get(controller.multi(List.of(Op.delete(PATH, -1))));
        zk.await(() -> epochs.size() == 2);
        assertThatThrownBy(() -> zk.get(controller.multi(late))).isInstanceOf(CompletionException.class);
        assertThat(standing()).isEqualTo(epochs.get(1));
    }

    @Test
    void aBrokerRestartedMeanwhileStaysRegistered() {
        List<Op> late = removal(register("broker")).orElseThrow();
        long restarted = register("restarted");
        assertThatThrownBy(() -> zk.get(controller.multi(late))).isInstanceOf(CompletionException.class);
        assertThat(standing()).isEqualTo(restarted);
    }

    @Test
    void anUntaggedBrokerThatTookTheIdMeanwhileStaysRegistered() {
        ZkSession session = zk.session("broker");
        List<Op> late = removal(register(session)).orElseThrow();
        session.thread().execute(() -> session.removeListener(registrar));
        zk.expire(session);
        zk.await(() -> standing() < 0);
        zk.get(controller.create(PATH, new byte[0], CreateMode.EPHEMERAL));
        assertThatThrownBy(() -> zk.get(controller.multi(late))).isInstanceOf(CompletionException.class);
        assertThat(standing()).isPositive();
    }

    @Test
    void theFirstTagIsTheGivenOneAndLaterOnesNameTheEpochBefore() {
        registrar = new BrokerRegistrar(zk.session("broker"), BrokerZnode.PARENT, epochs::add);
        long first = zk.get(registrar.register(GivenBrokers.broker(BROKER, -1).withTag(new RegistrationTag(7))));
        assertOnlyTag(first, 7);
        remove(first);
        zk.await(() -> epochs.size() == 2);
        assertOnlyTag(epochs.get(1), first);
    }

    @Test
    void aBrokerThatGivesNoTagIsUnclean() {
        assertOnlyTag(register("broker"), RegistrationTag.UNCLEAN);
    }

    @Test
    void theTagOutlivesARemovalUntilTheSessionEnds() {
        ZkSession session = zk.session("broker");
        long epoch = registerAndPause(session);
        remove(epoch);
        assertThat(standing()).isNegative();
        assertOnlyTag(epoch, RegistrationTag.UNCLEAN);
        zk.expire(session);
        zk.await(() -> tags().isEmpty());
    }

    @Test
    void aRepeatedRemovalSparesAnUntaggedBrokerThatTookTheId() {
        List<Op> removal = removal(registerAndPause(zk.session("broker"))).orElseThrow();
        zk.get(controller.multi(removal));
        zk.get(controller.create(PATH, new byte[0], CreateMode.EPHEMERAL));
        assertThatThrownBy(() -> zk.get(controller.multi(removal))).isInstanceOf(CompletionException.class);
        assertThat(standing()).isPositive();
    }

    @Test
    void unregisteringRemovesATagWhoseRegistrationIsGone() {
        ZkSession session = zk.session("broker");
        remove(registerAndPause(session));
        zk.get(zk.handle(session).sync(PATH));
        CompletableFuture<CompletableFuture<Void>> unregistered = new CompletableFuture<>();
        session.thread().execute(() -> {
            paused = false;
            unregistered.complete(registrar.unregister());
        });
        zk.get(zk.get(unregistered));
        assertThat(tags()).isEmpty();
        assertThat(epochs).hasSize(1);
    }
}
