package io.regent.it.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.RegentLauncher;
import io.regent.local.process.Signal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without these tests, hosts that are no longer reused would only show as a slower run. */
@Tag("thorough")
class HostsIT {
    private static final NodeName BROKER = NodeName.broker(1);

    @ParameterizedTest
    @ValueSource(strings = {"regent", "kafka-3.9"})
    void theNextClusterUsesTheSameJvmsAndHasItsOwnLog(String software) throws Exception {
        MixedLauncher launcher =
                software.equals("regent") ? new MixedLauncher() : new MixedLauncher().kafka(software, 1);
        HostPool.clear();

        List<Long> first = pidsOfAClusterWith(launcher, "apples", "pears");

        assertThat(pidsOfAClusterWith(launcher, "pears", "apples")).isEqualTo(first);
    }

    private static List<Long> pidsOfAClusterWith(MixedLauncher launcher, String topic, String otherTopic)
            throws Exception {
        try (ItCluster cluster = ItCluster.startZooKeeperFor(1, Map.of(), launcher)) {
            cluster.restore();
            cluster.create(ItCluster.placed(topic, List.of(List.of(1))));
            List<Long> pids =
                    cluster.local().nodes().stream().map(cluster.local()::pidOf).toList();
            await().atMost(ItCluster.TIMEOUT).until(() -> cluster.logOf(1).contains(topic));
            assertThat(cluster.logOf(1)).doesNotContain(otherTopic);
            return pids;
        }
    }

    @Test
    void anImitatedCrashLeavesUncleanLogsAndSigtermEndsTheProcessWithCleanOnes() throws Exception {
        HostPool.clear();
        try (ItCluster cluster = ItCluster.start(1, Map.of("zookeeper.session.timeout.ms", "6000"))) {
            Path marker = cluster.local().files().logDir(BROKER, 1).resolve(".kafka_cleanshutdown");
            cluster.create(ItCluster.placed("orders", List.of(List.of(1))));

            long pid = cluster.local().pidOf(BROKER);
            cluster.imitateCrash(1);
            assertThat(ProcessHandle.of(pid)).isPresent();
            assertThat(marker).doesNotExist();

            cluster.restore();
            cluster.create(ItCluster.placed("refunds", List.of(List.of(1))));
            ProcessHandle host = ProcessHandle.of(cluster.local().pidOf(BROKER)).orElseThrow();
            cluster.signal(1, Signal.TERM);
            assertThat(host.onExit()).succeedsWithin(ItCluster.TIMEOUT);
            assertThat(marker).exists();
        }
    }

    @Test
    void aBrokerThatCannotStartEndsItsHostAsItsCommandDoes() throws Exception {
        try (ItCluster cluster = ItCluster.prepare(1, Map.of("num.partitions", "many"), new RegentLauncher())) {
            HostProcess host = HostPool.take(cluster.local().commandOf(BROKER)).orElseThrow();

            host.start(
                    cluster.local().files().properties(BROKER),
                    cluster.local().files().log(BROKER));

            assertThat(host.process().onExit().thenApply(Process::exitValue))
                    .succeedsWithin(ItCluster.TIMEOUT)
                    .isEqualTo(1);
            assertThat(cluster.logOf(1)).contains("regent broker: ", "num.partitions");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-javaagent:clock.jar", "-Djava.security.auth.login.config=jaas.conf"})
    void aNodeWithAnOptionOfItsOwnGetsNoHost(String option) {
        MixedLauncher launcher = new MixedLauncher().kafka("kafka-3.9", 2).jvmOptions(List.of(option));

        for (String broker : List.of("broker-1", "broker-2")) {
            assertThat(HostPool.take(launcher.brokerCommand(Path.of(broker, "server.properties"))))
                    .isEmpty();
        }
    }
}
