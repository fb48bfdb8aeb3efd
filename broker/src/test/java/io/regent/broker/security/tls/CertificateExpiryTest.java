package io.regent.broker.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.regent.broker.security.TestCertificates;
import io.regent.broker.security.local.LocalAuthority;
import io.regent.controller.zk.client.ZkSecurity;
import java.time.InstantSource;
import java.util.Map;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.server.util.KafkaScheduler;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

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
}
