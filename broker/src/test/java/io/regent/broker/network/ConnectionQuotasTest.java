package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.network.ConnectionQuotas.Admission;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.network.ListenerName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ConnectionQuotasTest {
    private static final ListenerName CLIENTS = new ListenerName("CLIENTS");
    private static final ListenerName BROKERS = new ListenerName("BROKERS");

    private final InetAddress address = InetAddress.getLoopbackAddress();
    private final AtomicInteger calledBack = new AtomicInteger();
    private final ConnectionQuotas quotas = new ConnectionQuotas(TestServer.config(Map.of(
            "listeners",
            "CLIENTS://127.0.0.1:0,BROKERS://127.0.0.1:0",
            "listener.security.protocol.map",
            "CLIENTS:PLAINTEXT,BROKERS:PLAINTEXT",
            "inter.broker.listener.name",
            "BROKERS",
            "listener.name.brokers.max.connections",
            "1",
            "max.connections",
            "2")));

    private Admission connect(ListenerName listener) {
        return quotas.admit(listener, address, calledBack::incrementAndGet);
    }

    @Test
    void theBrokersListenerIsNotLimited() {
        connect(CLIENTS);
        connect(CLIENTS);

        assertThat(connect(CLIENTS)).isEqualTo(Admission.WAITING);
        assertThat(connect(BROKERS)).isEqualTo(Admission.ADMITTED);
    }

    @Test
    void aConnectionOverTheLimitWaitsForAPlace() {
        connect(CLIENTS);
        connect(CLIENTS);
        assertThat(connect(CLIENTS)).isEqualTo(Admission.WAITING);
        assertThat(calledBack).hasValue(0);

        quotas.release(CLIENTS, address);

        assertThat(calledBack).hasValue(1);
        assertThat(connect(CLIENTS)).isEqualTo(Admission.ADMITTED);
    }

    @Test
    void aListenersOwnLimitHoldsForItAlone() {
        connect(BROKERS);

        assertThat(connect(BROKERS)).isEqualTo(Admission.WAITING);
        assertThat(connect(CLIENTS)).isEqualTo(Admission.ADMITTED);
    }
}
