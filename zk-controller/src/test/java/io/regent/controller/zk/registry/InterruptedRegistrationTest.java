package io.regent.controller.zk.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.GivenBrokers;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.testing.Violates;
import io.regent.zk.client.SimulatedZkEnvironment;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.lang.reflect.Field;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Something happens to a registrar while its first check is running, in simulated time. */
class InterruptedRegistrationTest {
    private final SimulatedZkEnvironment zk = new SimulatedZkEnvironment(1);
    private final ZkSession session = zk.session("broker");
    private final ZkHandle handle = session.handle().orElseThrow();
    private final BrokerRegistrar registrar = new BrokerRegistrar(session, BrokerZnode.PARENT, epoch -> {});
    private final CompletableFuture<Long> firstEpoch = registrar.register(GivenBrokers.broker(1, -1));

    /** Every other millisecond of an undisturbed registration. */
    static LongStream momentsMs() {
        InterruptedRegistrationTest undisturbed = new InterruptedRegistrationTest();
        long startMs = undisturbed.session.thread().nowMs();
        undisturbed.zk.await(undisturbed.firstEpoch::isDone);
        long durationMs = undisturbed.session.thread().nowMs() - startMs;
        return LongStream.iterate(1, ms -> ms <= durationMs, ms -> ms + 2);
    }

    /** A broker's session begins again with the same handle if ZooKeeper has lacked the cluster's data meanwhile. */
    @ParameterizedTest
    @MethodSource("momentsMs")
    void aSessionThatBeginsAgainKeepsItsFirstRegistration(long momentMs) {
        pass(momentMs);
        registrar.expired();
        registrar.began(handle);

        assertRegistered();
    }

    @ParameterizedTest
    @MethodSource("momentsMs")
    void aNodeThatUnregistersEndsUnregistered(long momentMs) {
        pass(momentMs);
        zk.await(registrar.unregister()::isDone);

        assertThat(settledEpoch()).isEmpty();
        assertThat(registrar.isRegistered()).isFalse();
    }

    @Test
    @Violates("only while it is running")
    void theNodeRegistersAfterAViolation() throws ReflectiveOperationException {
        zk.await(CompletableFuture.runAsync(() -> {}, session.thread())::isDone);
        // No input can cause a violation, so the test corrupts the state.
        Field state = BrokerRegistrar.class.getDeclaredField("state");
        state.setAccessible(true);
        state.set(registrar, new RegistrarState.Unregistered());

        assertRegistered();
    }

    private void assertRegistered() {
        long epoch = zk.get(firstEpoch);
        assertThat(settledEpoch()).contains(epoch);
        assertThat(registrar.isRegistered()).isTrue();
    }

    /** The epoch of the registration in ZooKeeper, after any retry has had its time. */
    private Optional<Long> settledEpoch() {
        pass(2 * ZkSession.RETRY_MS);
        return zk.get(handle.read(BrokerZnode.path(1))).map(Znode::czxid);
    }

    private void pass(long ms) {
        long endMs = session.thread().nowMs() + ms;
        zk.await(() -> session.thread().nowMs() >= endMs);
    }
}
