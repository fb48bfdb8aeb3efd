package io.regent.cli.check;

import static io.regent.cli.check.CheckedCluster.HOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.check.CheckedCluster.Result;
import io.regent.local.LocalSecurity;
import io.regent.testing.TestPorts;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.server.ZkServerSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** ZooKeeper with TLS, a login and ACLs, and a broker with SASL_SSL and an authorizer. */
@Tag("thorough")
class SecuredCheckTest {
    private static final String LOGIN = "listener.name.sasl_ssl.plain.sasl.jaas.config";

    private static LocalSecurity security;
    private static CheckedCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        security = LocalSecurity.create(directory.resolve("security"), List.of("alice"), List.of());
        Map<String, String> ofZooKeeper = new HashMap<>(security.zooKeeperServerSettings(HOST, 0));
        ofZooKeeper.remove(ZkServerSecurity.JAAS_FILE);
        ofZooKeeper.put(
                ZkServerSecurity.JAAS_CONFIG,
                "org.apache.zookeeper.server.auth.DigestLoginModule required user_kafka=\"zk-secret\";");
        Map<String, String> ofNodes = new HashMap<>(security.brokerSettings());
        ofNodes.keySet().removeAll(security.loginOn(LocalSecurity.PROTOCOL).keySet());
        ofNodes.putAll(security.zooKeeperClientSettings());
        ofNodes.put(ZkSecurity.JAAS_CONFIG, zooKeeperLogin("zk-secret"));
        ofNodes.put("sasl.enabled.mechanisms", "PLAIN");
        ofNodes.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        ofNodes.put(LOGIN, login("broker", "broker-secret"));
        ofNodes.put("listeners", "SASL_SSL://" + HOST + ":" + TestPorts.next());
        cluster = new CheckedCluster(directory, ofZooKeeper, ofNodes);
        cluster.startBroker(1, LocalSecurity.PROTOCOL, TestPorts.next());
    }

    private static String zooKeeperLogin(String password) {
        return "org.apache.zookeeper.server.auth.DigestLoginModule required username=\"kafka\" password=\"" + password
                + "\";";
    }

    private static String login(String user, String password) {
        return "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"" + user + "\" password=\""
                + password + "\" user_broker=\"broker-secret\" user_alice=\"alice-secret\";";
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static List<String> codes(String... overrides) throws Exception {
        Result result = cluster.check(overrides);
        assertThat(result.out() + result.err()).doesNotContain("-secret");
        return result.codes();
    }

    @Test
    void theBrokersOwnSettingsPass() throws Exception {
        assertThat(codes())
                .contains("INFO takeover-changes-nothing")
                .noneMatch(code -> code.startsWith("ERROR") || code.startsWith("UNKNOWN") || code.contains("acl"));
    }

    @Test
    void wrongLoginsAndMissingRightsAreErrors() throws Exception {
        assertThat(codes(LOGIN + "=" + login("broker", "wrong-secret"))).contains("ERROR login-failed");

        assertThat(codes(LOGIN + "=" + login("alice", "alice-secret"))).contains("ERROR not-authorized");
        assertThat(codes(ZkSecurity.JAAS_CONFIG + "=" + zooKeeperLogin("wrong-secret")))
                .contains("ERROR zookeeper-unreachable");
    }

    @Test
    void eachMissingRightIsNamedWithThePrincipalAndItsConsequence() throws Exception {
        Result result = cluster.check(LOGIN + "=" + login("alice", "alice-secret"));

        assertThat(result.about("not-authorized")).contains("User:alice", "CLUSTER_ACTION");
        assertThat(result.about("settings-unknown")).contains("User:alice", "DESCRIBE_CONFIGS", "stays in the ISR");
        assertThat(result.about("right-missing")).contains("User:alice", "DESCRIBE on the cluster", "fill a disk");
    }

    @Test
    void aMissingStoreIsAnErrorThatPreventsTheSurvey() throws Exception {
        assertThat(codes("ssl.keystore.location=" + security.authorityFile() + ".missing"))
                .contains("ERROR certificate-problem", "UNKNOWN not-checked");
    }

    @Test
    void certificatesOfAnotherAuthorityAreAnError(@TempDir Path directory) throws Exception {
        String[] otherStores =
                LocalSecurity.create(directory.resolve("other"), List.of(), List.of())
                        .brokerSettings()
                        .entrySet()
                        .stream()
                        .filter(setting -> setting.getKey().startsWith("ssl."))
                        .map(setting -> setting.getKey() + "=" + setting.getValue())
                        .toArray(String[]::new);

        assertThat(codes(otherStores)).contains("ERROR tls-failed");
    }

    @Test
    void aNodeWithALoginIsWarnedOfOpenZnodesOnlyIfItTurnsAclsOff() throws Exception {
        assertThat(cluster.checkWithout(ZkSecurity.SET_ACL).codes())
                .contains("INFO takeover-changes-nothing")
                .doesNotContain("WARNING zookeeper-set-acl");
        assertThat(codes(ZkSecurity.SET_ACL + "=false")).contains("WARNING zookeeper-set-acl");
    }
}
