package io.regent.broker.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.regent.broker.BrokerConfig;
import io.regent.broker.network.LogLines;
import io.regent.broker.security.TestCertificates;
import io.regent.common.HealthFinding;
import io.regent.local.LocalAuthority;
import io.regent.zk.client.ZkSecurity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.server.util.KafkaScheduler;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateExpiryTest {
    @AutoClose
    private final Metrics metrics = new Metrics();

    @AutoClose("shutdown")
    private final KafkaScheduler scheduler = new KafkaScheduler(1);

    @Test
    void theCertificateForZooKeeperIsShownBesideThoseOfListeners() {
        Map<String, String> keys = TestCertificates.prefixed(
                "zookeeper.",
                TestCertificates.stores(TestCertificates.identity(
                        "CN=node", LocalAuthority.LOOPBACK_NAMES, new LocalAuthority.Validity(-1, 11))));
        keys.put("zookeeper.ssl.client.enable", "true");
        scheduler.startup();
        CertificateExpiry expiry = new CertificateExpiry(metrics, InstantSource.system());

        expiry.start(scheduler, ZkSecurity.of(keys)::certificates);
        expiry.watch(Map.of());

        assertThat(metrics.metrics().values())
                .filteredOn(each -> "CN=node".equals(each.metricName().tags().get("subject")))
                .singleElement()
                .satisfies(metric -> {
                    assertThat(metric.metricName().tags()).containsEntry("listener", "zookeeper");
                    assertThat((Double) metric.metricValue()).isCloseTo(10, within(0.1));
                });
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "90, 270", "365, 720"})
    void theWarningBeginsAfterTheUsualTimeOfRenewal(int validDays, int warnedHours) {
        AtomicReference<Instant> now = new AtomicReference<>(
                Instant.now().plus(Duration.ofDays(validDays).minusHours(warnedHours + 2)));
        CertificateExpiry expiry = new CertificateExpiry(metrics, now::get);
        ListenerStores stores = listener("CN=node", new LocalAuthority.Validity(0, validDays));
        try (TlsContext tls = TlsContext.client(stores.values())) {
            expiry.watch(Map.of(stores, tls));
            assertThat(expiry.warnings("broker 1")).isEmpty();

            now.set(now.get().plus(Duration.ofHours(4)));
            assertThat(expiry.warnings("broker 1"))
                    .map(HealthFinding::sentence)
                    .singleElement()
                    .asString()
                    .contains("of broker 1 for listener SSL expires at", "renew it")
                    .doesNotContain("/");

            now.set(now.get().plus(Duration.ofDays(30)));
            assertThat(expiry.warnings("broker 1"))
                    .map(HealthFinding::sentence)
                    .singleElement()
                    .asString()
                    .contains("expired at");
        }
    }

    @Test
    void authoritiesThatExpireInAPublicBundleCauseNoWarning() {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
        CertificateExpiry expiry = new CertificateExpiry(metrics, now::get);
        Map<String, String> keys = TestCertificates.broker();
        keys.put("ssl.truststore.location", System.getProperty("java.home") + "/lib/security/cacerts");
        keys.put("ssl.truststore.password", "changeit");
        ListenerStores stores = listener(keys);
        try (TlsContext tls = TlsContext.client(stores.values())) {
            expiry.watch(Map.of(stores, tls));

            for (int month = 0; month < 100; month++) {
                now.set(now.get().plus(Duration.ofDays(30)));
                assertThat(expiry.warnings("broker 1")).isEmpty();
            }
        }
    }

    @Test
    void anExpiryIsLoggedOnceWhenItHappens() {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
        CertificateExpiry expiry = new CertificateExpiry(metrics, now::get);
        ListenerStores stores = listener("CN=node", new LocalAuthority.Validity(-1, 11));
        try (TlsContext tls = TlsContext.client(stores.values());
                LogLines log = new LogLines()) {
            expiry.watch(Map.of(stores, tls));
            expiry.warnIfJustExpired();
            assertThat(log.containing("CN=node")).isEmpty();

            now.set(now.get().plus(Duration.ofDays(11)));
            expiry.warnIfJustExpired();
            expiry.warnIfJustExpired();

            assertThat(log.containing("CN=node expired at")).hasSize(1);
        }
    }

    @Test
    @Tag("thorough")
    void aNodeWhoseCertificateHasExpiredResumesNoSession() throws Exception {
        assertThat(resumes(listener("CN=node", new LocalAuthority.Validity(-1, 11))))
                .isTrue();
        assertThat(resumes(listener(TestCertificates.BROKER, new LocalAuthority.Validity(-9, 2))))
                .isFalse();
    }

    private static ListenerStores listener(String subject, LocalAuthority.Validity validity) {
        return listener(
                TestCertificates.stores(TestCertificates.identity(subject, LocalAuthority.LOOPBACK_NAMES, validity)));
    }

    private static ListenerStores listener(Map<String, String> keys) {
        // In TLS 1.2 a resumed session keeps its id.
        keys.putAll(Map.of(
                "zookeeper.connect",
                "127.0.0.1:2181",
                "listeners",
                "SSL://127.0.0.1:9093",
                "inter.broker.listener.name",
                "SSL",
                "ssl.enabled.protocols",
                "TLSv1.2"));
        return ListenerStores.of(BrokerConfig.fromMap(keys)).getFirst();
    }

    private static boolean resumes(ListenerStores node) throws SSLException {
        try (TlsContext client = TlsContext.client(node.values());
                TlsContext server = TlsContext.server(
                        listener("CN=node", new LocalAuthority.Validity(-1, 11)).values(), "none", false)) {
            byte[] first = sessionId(client, server);
            return Arrays.equals(first, sessionId(client, server));
        }
    }

    private static byte[] sessionId(TlsContext client, TlsContext server) throws SSLException {
        List<SSLEngine> ends = List.of(client.newEngine("localhost", 9093), server.newEngine("localhost", 1));
        ByteBuffer wire = ByteBuffer.allocate(1 << 16);
        ByteBuffer plain = ByteBuffer.allocate(1 << 16);
        for (int turn = 0; turn < 40; turn++) {
            SSLEngine receiver = ends.get(1 - turn % 2);
            ends.get(turn % 2).wrap(ByteBuffer.allocate(0), wire.clear());
            receiver.unwrap(wire.flip(), plain);
            Stream.generate(receiver::getDelegatedTask)
                    .takeWhile(Objects::nonNull)
                    .forEach(Runnable::run);
        }
        assertThat(ends.getFirst().getSession().getId()).isNotEmpty();
        return ends.getFirst().getSession().getId();
    }
}
