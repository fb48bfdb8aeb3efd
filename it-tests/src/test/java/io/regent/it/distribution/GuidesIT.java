package io.regent.it.distribution;

import static io.regent.it.distribution.GuideCluster.BROKER;
import static io.regent.it.distribution.GuideCluster.ENSEMBLE;
import static io.regent.it.distribution.GuideCluster.SERVER;
import static io.regent.it.distribution.GuideCluster.ZOOKEEPER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import io.regent.it.fixtures.Guide;
import io.regent.it.fixtures.ItCluster;
import io.regent.testing.Programs;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the guides in a user's order, on one cluster, with the commands and files of the pages. {@link GuideHost}
 * says what is replaced. The upgrade installs the same build again; dist/test-upgrades starts from released ones.
 */
@Tag("long")
@Tag("alone")
@EnabledOnOs(OS.LINUX)
class GuidesIT {
    private static final String AS_ADMIN = " -b host1:9092 --command-config admin.properties";

    private GuideCluster cluster;
    private GuideHost host1;
    private GuideHost host4;
    private Guide security;

    @BeforeEach
    void prepareHosts(@TempDir Path directory) throws Exception {
        Programs.require("openssl");
        security = Guide.read("security");
        cluster = new GuideCluster(directory);
        host1 = cluster.host(1);
        host4 = cluster.host(4);
    }

    @AfterEach
    void killServers() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void oneClusterKeepsItsRecordsThroughAllGuides() throws Exception {
        cluster.start("");
        secure();
        grantRights();
        addBroker();
        retireBroker();
        tryOtherLogins();
        restart();
        backUpAndRestore();
        upgrade();

        assertThat(host1.run(security.block("regent health"))).startsWith("Healthy: 3 live brokers");
        assertThat(host1.run("env regent consume orders --exit-at-end" + AS_ADMIN)
                        .lines())
                .containsOnlyOnce("tea", "coffee");
        assertThat(topicsSeen(host1, loginOfAlice())).containsExactly("orders");
    }

    private void secure() throws Exception {
        host1.run(security.block("CN=regent-ca"));
        host1.run(security.block("$host.csr"));
        cluster.onThreeHosts(host -> host.run(security.block("systemctl stop")));
        String ensemble = cluster.shippedEnsemble().replace("clientPort=2181\n", security.block("secureClientPort"));
        cluster.onThreeHosts(host -> host.write(ENSEMBLE, ensemble));
        cluster.onThreeHosts(host -> host.run(security.block("systemctl restart")));
        cluster.onThreeHosts(host -> host.awaitServing(ZOOKEEPER));
        cluster.onThreeHosts(host -> {
            host.write(SERVER, securedBroker(host));
            host.run(security.block("systemctl start"));
            host.awaitServing(BROKER);
        });
        host1.run(security.block("install -m 600"));
        host1.write("/root/admin.properties", loginOfAdmin());
        host1.run(security.block("export REGENT"));
        host1.run(security.block("user add admin"), "ADMIN_PASSWORD");
        host1.run(security.block("regent health"));

        assertThat(cluster.host(3).log(BROKER))
                .contains("Restricting writes to /brokers")
                .doesNotContain("not specified", "no effect", "is set again", "who reaches", "_PASSWORD");
        assertThat(host1.run("stat -c %a " + SERVER + " " + ENSEMBLE + " /etc/regent/host.p12")
                        .lines())
                .containsOnly("640");
    }

    private void grantRights() throws Exception {
        host1.run("regent topic create salaries" + AS_ADMIN);
        assertThat(host1.run(security.block("user add alice"), "ALICE_PASSWORD"))
                .contains("READ on group billing for User:alice: allowed", "Changed the quotas of user alice");
        host1.write("/root/alice.properties", loginOfAlice());
        host1.run("echo coffee | regent produce orders" + AS_ADMIN.replace("admin", "alice"));

        String metrics = security.block("/metrics");
        assertThat(host1.run(metrics)).contains("kafka_server_");
        assertThat(host1.run("! " + metrics.replace("OPS_PASSWORD", "wrong"))).contains("401");
    }

    private void addBroker() throws Exception {
        Guide balancing = Guide.read("balancing");
        cluster.install(host4);
        host1.run(security.block("$host.csr").replace("host1 host2 host3", "host4"));
        host4.write(SERVER, securedBroker(host1) + balancing.block("broker.id=4"));
        host4.run(balancing.block("systemctl enable"));
        host4.awaitServing(BROKER);
        host1.run(balancing.block("--rate 50MB"));
        assertThat(host4.run("ls /var/lib/regent/data")).contains("orders-");
    }

    private void retireBroker() throws Exception {
        Guide balancing = Guide.read("balancing");
        host1.run(balancing.block("--drain 4"));
        host4.run(balancing.block("systemctl disable"));
        for (String text : List.of("release 4", "--replication-factor", "replicas status", "replicas pause")) {
            host1.run(balancing.block(text));
        }
    }

    /** The retired broker can change its listener without disturbing the others. */
    private void tryOtherLogins() throws Exception {
        String scram = securedBroker(host4);
        host1.run(security.block("CN=clients-ca"));
        host1.run(security.block("ssh $host 'install -m 644 /dev/null /etc/regent/clients-ca.pem")
                .replace("host1 host2 host3", "host4"));
        host1.run(security.block("admin.csr"));
        Files.copy(host1.path("/root/admin.p12"), host4.path("/root/admin.p12"));
        assertLogin(
                scram + security.block("CLIENTS:SSL"), "", loginOfAdmin() + security.block("location=/root/admin.p12"));

        // Kafka starts with a JAAS file that lacks the module of one mechanism. Only a new JVM shows that Regent does.
        List<String> plain = Splitter.on("listener.name.clients.plain.sasl.jaas.config=")
                .splitToList(security.block("PlainLoginModule"));
        host4.write("/root/jaas.conf", "KafkaServer {" + plain.getLast() + "};");
        assertLogin(
                scram.replaceAll("listener.name.clients.*", "")
                        + plain.getFirst().strip() + ",SCRAM-SHA-512\n",
                "JAVA_TOOL_OPTIONS=-Djava.security.auth.login.config=jaas.conf ",
                loginOfAdmin(),
                loginOfAdmin().replace("SCRAM-SHA-512", "PLAIN").replace("scram.Scram", "plain.Plain"));
    }

    private void assertLogin(String broker, String environment, String... clients) throws Exception {
        host4.write(SERVER, broker);
        host4.run(environment + "systemctl start regent");
        host4.awaitServing(BROKER);
        for (String client : clients) {
            assertThat(topicsSeen(host4, client)).contains("orders", "salaries");
        }
        host4.run("systemctl stop regent");
    }

    private void restart() throws Exception {
        for (String block : Guide.read("maintenance").blocks()) {
            host1.run(block);
        }
    }

    private void backUpAndRestore() throws Exception {
        Guide backup = Guide.read("backup");
        host1.run(backup.block("backup create"));
        for (String text : List.of("stop regent\n", "stop regent-zookeeper", "mv /var")) {
            cluster.onThreeHosts(host -> host.run(backup.block(text)));
        }
        cluster.onThreeHosts(host -> host.awaitServing(ZOOKEEPER));
        host1.run(backup.block("backup begin"));
        cluster.onThreeHosts(host -> {
            String listing = "/backup/logs-" + host.id();
            host.run(backup.block("backup logs").replace("/backup/logs-1", listing));
            Files.copy(host.path(listing), host1.path(listing));
        });
        host1.run(backup.block("backup restore"));
        cluster.onThreeHosts(host -> host.run(backup.block("start regent\n")));
        cluster.onThreeHosts(host -> host.awaitServing(BROKER));
        host1.run(security.block("regent health"));
        host1.run(backup.block("topic alter"));
        host1.run(backup.block("backup finish"));
    }

    private void upgrade() throws Exception {
        Guide upgrading = Guide.read("upgrading");
        cluster.download(host1, "NEXT");
        await().atMost(ItCluster.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(host1.run(security.block("regent health"))).doesNotContainIgnoringCase("warning"));
        host1.run(upgrading.block("maintenance enter"));
        host1.run(upgrading.block("tar xzf").replace("VERSION", "NEXT"));
        host1.run(upgrading.block("systemctl"));
        host1.awaitServing(ZOOKEEPER);
        host1.run(upgrading.block("maintenance leave"));
        assertThat(host1.path("/usr/bin/regent")).startsWith(host1.path("/opt/regent-NEXT"));
    }

    private String securedBroker(GuideHost host) {
        return cluster.plainBroker(host).replaceFirst("listener.security.protocol.map=.*", "")
                + security.block("authorizer.class.name");
    }

    private String loginOfAdmin() {
        return security.block("security.protocol=SASL_SSL");
    }

    private String loginOfAlice() {
        return loginOfAdmin()
                .lines()
                .limit(5)
                .collect(Collectors.joining("\n"))
                .replace("admin", "alice")
                .replace("ADMIN", "ALICE");
    }

    private static Set<String> topicsSeen(GuideHost host, String login) throws IOException {
        Properties keys = new Properties();
        keys.load(new StringReader(host.localized("bootstrap.servers=host" + host.id() + ":9092\n" + login)));
        try (var consumer = new KafkaConsumer<>(keys, new StringDeserializer(), new StringDeserializer())) {
            return consumer.listTopics().keySet();
        }
    }
}
