package io.regent.it.distribution;

import static io.regent.it.distribution.GuideCluster.BROKER;
import static io.regent.it.distribution.GuideCluster.ENSEMBLE;
import static io.regent.it.distribution.GuideCluster.SERVER;
import static io.regent.it.distribution.GuideCluster.ZOOKEEPER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.Guide;
import io.regent.it.fixtures.ItCluster;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the manual's procedures for disks, hosts, replicas and ZooKeeper's servers, with the commands of the pages,
 * while a producer writes. No write may fail, and no record may be lost or repeated.
 */
@Tag("long")
@Tag("alone")
@EnabledOnOs(OS.LINUX)
class ProceduresIT {
    /** With a second directory, a broker outlives the failure of the first. */
    private static final String TWO_DISKS = "log.dirs=/var/lib/regent/data,/var/lib/regent/second\n";

    private static final int RECORDS_PER_STEP = 500;

    private GuideCluster cluster;
    private GuideHost host1;
    private Guide replacing;
    private Guide ensemble;
    private AckedLoad load;

    @BeforeEach
    void prepareHosts(@TempDir Path directory) throws Exception {
        cluster = new GuideCluster(directory);
        host1 = cluster.host(1);
        replacing = Guide.read("replacing");
        ensemble = Guide.read("ensemble");
    }

    @AfterEach
    void stop() throws Exception {
        if (load != null) {
            load.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void aDiskAHostAndADamagedReplicaAreReplacedWithoutLosingAWrite() throws Exception {
        startUnderLoad(TWO_DISKS);

        replaceDisk(cluster.host(2));
        finishStep("a disk");
        replaceHost(cluster.host(3));
        finishStep("a host");
        copyReplicaAgain(cluster.host(2));
        finishStep("a replica");

        // Only brokers that have copied their logs remain, so they must serve all records.
        host1.run("systemctl stop regent");
        load.stopAndVerify();
    }

    @Test
    void aZooKeeperServerIsAddedRemovedAndMovedWithoutLosingAWrite() throws Exception {
        startUnderLoad("");
        GuideHost host4 = cluster.host(4);
        cluster.install(host4);
        String three = cluster.shippedEnsemble();

        String four = three + ensemble.block("server.4=");
        host4.write(ENSEMBLE, four);
        host4.run(ensemble.block("echo 4"));
        host4.awaitServing(ZOOKEEPER);
        restartServers(four, 1, 2, 3);
        changeConnect(1, 2, 3, 4);
        host1.run(ensemble.block("shutdown -r"));
        finishStep("an added server");

        tellBrokers(1, 2, 3);
        if (leader().test(host4)) {
            restartServer(host4);
        }
        restartServers(three, 1, 2, 3);
        host4.run(ensemble.block("zookeeper.removed"));
        assertThatServersOutlive(cluster.host(3));
        finishStep("a removed server");

        String moved = three.replaceFirst("server.1=.*\n", ensemble.block("server.1="));
        host1.run("systemctl disable --now regent-zookeeper");
        host4.write(ENSEMBLE, moved);
        host4.run(ensemble.block("echo 1"));
        host4.awaitServing(ZOOKEEPER);
        restartServers(moved, 2, 3);
        tellBrokers(4, 2, 3);
        assertThatServersOutlive(cluster.host(3));
        finishStep("a moved server");

        load.stopAndVerify();
    }

    private void startUnderLoad(String brokerSettings) throws Exception {
        cluster.start(brokerSettings);
        load = new AckedLoad(host1.localized("host1:9092,host2:9092,host3:9092"), "orders");
        load.awaitMore(RECORDS_PER_STEP);
    }

    private void finishStep(String name) throws Exception {
        load.awaitMore(RECORDS_PER_STEP);
        await().atMost(ItCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(host1.run("regent health"))
                        .startsWith("Healthy: 3 live brokers")
                        .doesNotContain("warning"));
        assertThat(load.failures()).as("failed writes").isZero();
        System.out.printf(
                "Measured: %s; the longest write took %d ms%n",
                name, load.takeLongestWait().toMillis());
    }

    private void replaceDisk(GuideHost host) throws Exception {
        host.run("mv /var/lib/regent/data /var/lib/regent/lost && touch /var/lib/regent/data");
        awaitFinding("#log-directory-failed");

        host1.run(replacing.block("enter 2"));
        host.run(replacing.block("systemctl stop"));
        assertThat(host1.run("! regent health")).doesNotContain("#no-leader");
        host.run("rm /var/lib/regent/data");
        host.run(replacing.block("systemctl start"));
        host1.run(replacing.block("leave 2"));

        assertThat(host.run("ls /var/lib/regent/data")).contains("orders-");
    }

    private void replaceHost(GuideHost host) throws Exception {
        host.kill(BROKER);
        host.kill(ZOOKEEPER);
        host.run("rm -r /var/lib/regent /etc/regent /opt/regent /opt/regent-VERSION");
        awaitFinding("#broker-down");

        host1.run(replacing.block("enter 3"));
        cluster.install(host);
        host.write(ENSEMBLE, cluster.shippedEnsemble());
        host.write(SERVER, cluster.plainBroker(host) + TWO_DISKS);
        host.run(replacing.block("myid"));
        host.awaitServing(ZOOKEEPER);
        host.run(replacing.block("--now regent\n"));
        host1.run(replacing.block("leave 3"));
    }

    /** The damage lies in the middle of the log, which no reader of this follower or leader visits meanwhile. */
    private void copyReplicaAgain(GuideHost host) throws Exception {
        String disk = Files.exists(host.path("/var/lib/regent/data/orders-0")) ? "data" : "second";
        String replica = "/var/lib/regent/" + disk + "/orders-0";
        try (RandomAccessFile segment = new RandomAccessFile(
                host.path(replica + "/00000000000000000000.log").toFile(), "rw")) {
            segment.seek(segment.length() / 2);
            segment.writeChars("damage");
        }
        assertThat(host.run("! regent dump --summary " + replica)).contains("PROBLEM");

        Guide damage = Guide.read("damage");
        host.run(Guide.read("production").block("export "));
        host.run(damage.block("maintenance enter"));
        host.run(damage.block("maintenance leave").replace("/var/lib/regent/data/orders-0", replica));

        assertThat(host.run("env regent dump --summary /var/lib/regent/data /var/lib/regent/second"))
                .contains("orders-0");
    }

    private void awaitFinding(String text) {
        await().atMost(ItCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(host1.run("! regent health")).contains(text));
    }

    /** Gives these hosts a new list of servers, and restarts them in turn, the leader last. */
    private void restartServers(String file, int... ids) throws Exception {
        for (GuideHost host :
                hosts(ids).stream().sorted(Comparator.comparing(leader()::test)).toList()) {
            host.write(ENSEMBLE, file);
            restartServer(host);
        }
        assertThat(hosts(1, 2, 3, 4)).filteredOn(leader()).hasSize(1);
        cluster.onThreeHosts(host -> assertThat(host.log(BROKER)).doesNotContainIgnoringCase("expired"));
    }

    private void restartServer(GuideHost host) throws Exception {
        host.run(ensemble.block("systemctl restart"));
        host.awaitServing(ZOOKEEPER);
    }

    /** Asks the servers once, and returns a test for the host that ran their leader then. */
    private Predicate<GuideHost> leader() throws Exception {
        String roles = host1.run("regent controller --zookeeper host1:2181,host2:2181,host3:2181,host4:2181/kafka");
        return host -> roles.contains(host.localized("host" + host.id() + ":2181  leader"));
    }

    private void tellBrokers(int... ids) throws Exception {
        changeConnect(ids);
        host1.run(Guide.read("maintenance").block("for id"));
    }

    private void changeConnect(int... ids) throws Exception {
        String connect = hosts(ids).stream()
                .map(host -> "host" + host.id() + ":2181")
                .collect(Collectors.joining(",", "", "/kafka"));
        cluster.onThreeHosts(host ->
                host.write(SERVER, cluster.plainBroker(host).replaceFirst("(?<=zookeeper.connect=).*", connect)));
        host1.run("export REGENT_ZOOKEEPER=" + connect);
    }

    /**
     * Checks that the other two servers are a majority of the ensemble, by a write while this one is down. The gates
     * must close at once.
     */
    private void assertThatServersOutlive(GuideHost host) throws Exception {
        host.kill(ZOOKEEPER);
        await().atMost(ItCluster.TIMEOUT).until(() -> hosts(1, 2, 3, 4).stream().anyMatch(leader()));
        host1.run("regent znodes shell create -s /written");
        assertThat(host1.run("! regent maintenance check 1")).contains("no server to spare");
        assertThat(host1.run("! regent health --wait --timeout 4s"))
                .containsPattern("Timed out.*ZooKeeper server 3 of 3");
        host.run("systemctl start regent-zookeeper");
        host.awaitServing(ZOOKEEPER);
    }

    private List<GuideHost> hosts(int... ids) {
        return IntStream.of(ids).mapToObj(cluster::host).toList();
    }
}
