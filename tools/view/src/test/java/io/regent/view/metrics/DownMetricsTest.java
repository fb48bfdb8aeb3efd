package io.regent.view.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.reading.ClusterReadings;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.broker.cluster.insight.OperationsState;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.PlanStatus;
import io.regent.view.FakeCluster;
import io.regent.view.cluster.ClusterJson;
import io.regent.zk.client.EnsembleServer;
import io.regent.zk.client.EnsembleServer.State;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The series that name a broker or a ZooKeeper server that is down. */
class DownMetricsTest {
    private static final String BROKERS = "regent_broker_down";
    private static final String SERVERS = "regent_zookeeper_server_down";

    private final FakeCluster cluster = new FakeCluster();

    @Test
    void aBrokerWithReplicasIsDownUntilItReturns() throws IOException {
        announceLive(1, 2);
        assertThat(scrape(BROKERS)).containsExactly("{broker=\"1\"} 0", "{broker=\"2\"} 0", "{broker=\"3\"} 1");

        announceLive(1, 2, 3);
        assertThat(scrape(BROKERS)).containsExactly("{broker=\"1\"} 0", "{broker=\"2\"} 0", "{broker=\"3\"} 0");
    }

    @Test
    void aBrokerWithoutReplicasLeavesNoSeries() throws IOException {
        announceLive(1, 2, 3, 4);
        announceLive(1, 2, 3);

        assertThat(scrape(BROKERS)).containsExactly("{broker=\"1\"} 0", "{broker=\"2\"} 0", "{broker=\"3\"} 0");
    }

    @Test
    void aBrokerInMaintenanceIsNotDownButADrainedOneIs() throws IOException {
        announceLive(1);
        BrokerMarks marks = new BrokerMarks(new TreeMap<>(Map.of(2, 0L)), new TreeSet<>(Set.of(3)));
        cluster.operations = Optional.of(
                new OperationsState(marks, Optional.empty(), PlanStatus.NEW, true, Optional.empty(), List.of()));

        assertThat(scrape(BROKERS)).containsExactly("{broker=\"1\"} 0", "{broker=\"2\"} 0", "{broker=\"3\"} 1");
    }

    @Test
    void aNodeWithUnknownOrOutdatedMetadataSaysNothingOfBrokers() throws IOException {
        assertThat(scrape(BROKERS)).isEmpty();

        announceLive(1, 2);
        cluster.elect(2, System.currentTimeMillis() - 60_000);
        assertThat(scrape(BROKERS)).isEmpty();
    }

    @Test
    void aZooKeeperServerThatRestartsOrIsUnknownIsNotDown() throws IOException {
        cluster.zooKeeperServers = List.of(
                new EnsembleServer("a:2181", State.SERVING),
                new EnsembleServer("b:2181", State.NOT_RESPONDING),
                new EnsembleServer("c:2181", State.UNKNOWN));

        assertThat(scrape(SERVERS))
                .containsExactly("{server=\"a:2181\"} 0", "{server=\"b:2181\"} 0", "{server=\"c:2181\"} 0");
    }

    @Test
    void aZooKeeperServerThatIsDownHasOneSeriesEvenIfItIsListedTwice() throws IOException {
        EnsembleServer down = new EnsembleServer("a:2181", State.DOWN);
        cluster.zooKeeperServers = List.of(down, down);

        assertThat(scrape(SERVERS)).containsExactly("{server=\"a:2181\"} 1");
    }

    /** Announces these live brokers, and a partition with replicas on the brokers 1 to 3. */
    private void announceLive(Integer... live) {
        cluster.announce(List.of(live), List.of(FakeCluster.state("orders", 0, 1, List.of(1), List.of(1, 2, 3))));
    }

    /** Returns the labels and the value of each series of this metric. */
    private List<String> scrape(String metric) throws IOException {
        BrokerInsight broker = cluster.insight();
        StringBuilder text = new StringBuilder();
        try (ClusterReadings readings = new ClusterReadings(broker, () -> 0, ClusterReadings.BROKER_TIMEOUT_MS);
                ClusterJson json = new ClusterJson(broker, readings)) {
            new BrokerMetricsText(broker, readings, json::currentOverview).writeTo(text, false);
        }
        return text.toString()
                .lines()
                .filter(line -> line.startsWith(metric))
                .map(line -> line.substring(metric.length()))
                .toList();
    }
}
