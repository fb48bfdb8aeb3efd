package io.regent.it.storage.mishap;

import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.Certificates;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.Settings;
import io.regent.local.cluster.NodeName;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** The brokers of one scene, with its quota and its listeners. It knows which of them should be running. One thread. */
final class SceneCluster implements AutoCloseable {
    static final String SCAN_RATE = "regent.log.scan.bytes.per.second";

    /** At this rate, a segment of {@link Content#BULKY} takes 15 s. */
    private static final double QUOTA_BYTES_PER_SECOND = 128 * 1024;

    private static final Map<String, String> SETTINGS = Map.of(
            "auto.leader.rebalance.enable", "false",
            "controlled.shutdown.retry.backoff.ms", "100",
            "log.cleaner.backoff.ms", "500",
            "log.index.interval.bytes", "2000",
            "log.index.size.max.bytes", "12000",
            "log.initial.task.delay.ms", "0",
            "log.retention.check.interval.ms", "1000",
            "offsets.topic.num.partitions", Integer.toString(RowTopic.OFFSETS_PARTITIONS),
            "transaction.state.log.num.partitions", "1");

    private final Scene scene;
    private final ItCluster nodes;
    private final Path logs;
    private final Set<Integer> started = new TreeSet<>();

    /** @param logs the directory that receives the brokers' logs at the end */
    SceneCluster(Scene scene, Product product, MixedLauncher launcher, Path logs) throws IOException {
        this.scene = scene;
        this.logs = Files.createDirectories(logs);
        // Passes of the scan are weeks apart, so one runs only where a scene begins it.
        Map<String, String> scan = product.noticesDamage() ? Map.of(SCAN_RATE, "0") : Map.of();
        nodes = ItCluster.startZooKeeperFor(scene.brokers(), Settings.merged(SETTINGS, scan), launcher);
    }

    ItCluster nodes() {
        return nodes;
    }

    Path logs() {
        return logs;
    }

    List<Integer> brokers() {
        return IntStream.rangeClosed(1, scene.brokers()).boxed().toList();
    }

    /** Starts all brokers for the first time, and returns the scene's consumers. */
    Consumers open(Path directory) throws Exception {
        Map<String, String> plain = nodes.clientSettings();
        Consumers consumers =
                scene == Scene.CONSUMERS_READ_WITH_TLS ? addTlsListener(directory) : new Consumers(plain, plain);
        start(brokers());
        nodes.awaitServing(brokers().toArray(Integer[]::new));
        if (scene.hasQuota()) {
            setQuotas();
        }
        return consumers;
    }

    private Consumers addTlsListener(Path directory) throws IOException {
        Certificates certificates = new Certificates(directory);
        String address = "127.0.0.1:" + TestPorts.next();
        Map<String, String> listeners = Map.of("listeners", "PLAINTEXT://" + nodes.bootstrap() + ",SSL://" + address);
        nodes.local().files().amend(NodeName.broker(1), Settings.merged(certificates.identity("broker"), listeners));
        Map<String, String> client = Map.of("bootstrap.servers", address, "security.protocol", "SSL");
        return new Consumers(
                Settings.merged(client, certificates.trust()),
                Settings.merged(
                        client,
                        Map.of("ssl.ca.location", certificates.authorityPem().toString())));
    }

    /** Limits all clients but the table's own consumers, whose waits would otherwise only measure the quota. */
    private void setQuotas() throws Exception {
        try (Admin admin = nodes.admin()) {
            admin.alterClientQuotas(List.of(quota(null, QUOTA_BYTES_PER_SECOND), quota(Consumers.CLIENT_ID, 1e9)))
                    .all()
                    .get();
        }
    }

    private static ClientQuotaAlteration quota(String clientId, double bytesPerSecond) {
        return new ClientQuotaAlteration(
                new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.CLIENT_ID, clientId)),
                List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", bytesPerSecond)));
    }

    /** Starts brokers, and waits until each serves or has ended. A failed start is an outcome like any other. */
    void start(List<Integer> brokers) {
        brokers.forEach(nodes::startBroker);
        started.addAll(brokers);
        for (int broker : brokers) {
            await("broker " + broker + " serves or has ended")
                    .atMost(ItCluster.TIMEOUT.multipliedBy(3))
                    .pollInSameThread()
                    .ignoreExceptions()
                    .until(() -> {
                        if (!nodes.isDead(broker)) {
                            nodes.awaitServing(broker);
                        }
                        return true;
                    });
        }
    }

    /** Shuts brokers down, one after the other. */
    void stop(List<Integer> brokers) {
        for (int broker : brokers) {
            if (!nodes.isDead(broker)) {
                nodes.shutDown(broker);
                started.remove(broker);
            }
            nodes.awaitUnregistered(broker);
        }
    }

    boolean isRunning(int broker) {
        return !nodes.isDead(broker);
    }

    boolean hasEndedByItself(int broker) {
        return started.contains(broker) && nodes.isDead(broker);
    }

    @Override
    public void close() throws IOException {
        try (nodes) {
            for (NodeName broker : nodes.local().brokers()) {
                Path log = nodes.local().files().log(broker);
                if (Files.exists(log)) {
                    Files.copy(log, logs.resolve(broker + ".log"), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }
}
