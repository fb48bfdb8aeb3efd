package io.regent.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import io.regent.admin.common.Home;
import io.regent.admin.common.Shell;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.LocalAuthority;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sets up a new cluster with the files and commands of the security guide. Only hosts, ports, directories and the owner
 * of files are replaced. The test supplies the certificates, and the passwords that commands ask for.
 */
@Tag("thorough")
class SecurityGuideIT {

    private static final Pattern BLOCK = Pattern.compile("(?m)(^ {4}.*\\n)+");
    private static final String SCRAM = "TLS with SCRAM";
    private static final String STORE_PASSWORD = "STORE_PASSWORD";
    private static final Map<String, String> PASSWORDS =
            Map.of("broker", "BROKER_PASSWORD", "admin", "ADMIN_PASSWORD", "alice", "PASSWORD");

    /** The timeouts are long enough for a busy machine. */
    private static final String BEFORE_SECURITY =
            "broker.id=1\nlog.dirs=logs\nregent.login.timeout.ms=120000\nzookeeper.session.timeout.ms=60000\n";

    private final String address = "localhost:" + TestPorts.next();
    private final int adminPort = TestPorts.next();
    private final Deque<Process> servers = new ArrayDeque<>();
    private String page;

    @TempDir
    private Path directory;

    @BeforeEach
    void prepareTheHost() throws Exception {
        int zooKeeperPort = TestPorts.next();
        page = Files.readString(Home.directory().resolve("docs/guide/security.md"))
                .replace("zk1:2182,zk2:2182,zk3:2182", "zk1:2182")
                .replace("zk1:2182", "localhost:" + zooKeeperPort)
                .replace("Port=2182", "Port=" + zooKeeperPort)
                .replace("host1.example.org:9093", address)
                .replace("0.0.0.0:9600", "127.0.0.1:" + adminPort)
                .replace("/etc/regent", directory.toString())
                .replace("root:regent", "$(id -u):$(id -g)");
        LocalAuthority authority = LocalAuthority.in(directory.resolve("authority"), STORE_PASSWORD);
        write("ca.pem", authority.certificatePem());
        Files.copy(
                authority
                        .issue("CN=broker,O=Example")
                        .writeKeyStore(directory.resolve("host1.p12"), "PKCS12", STORE_PASSWORD),
                directory.resolve("zk1.p12"));
        install("regent", PeerProcess.regentCommand(List.of("-Dregent.no.warm.up=true")));
    }

    @AfterEach
    void stop() throws Exception {
        for (Process server : servers) {
            server.destroyForcibly().waitFor();
        }
        Path log = directory.resolve("broker.log");
        if (Files.exists(log)) {
            System.out.println(Files.readString(log));
        }
    }

    @Test
    void aNewClusterIsSecuredByFollowingThePage() throws Exception {
        write("zookeeper.properties", "dataDir=zookeeper\nsecureClientPortAddress=127.0.0.1\n" + block("ZooKeeper", 0));
        String broker = BEFORE_SECURITY
                + block("ZooKeeper", 1)
                + block(SCRAM, 0)
                + block("ACLs", 0)
                + block("The admin endpoint", 0);
        write("server.properties", broker);
        write("admin.properties", block(SCRAM, 2));
        write("alice.properties", block(SCRAM, 2).replace("admin", "alice").replace("ADMIN_", ""));
        runAll(block("Files with passwords", 0));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("server.properties"))))
                .isEqualTo("rw-r-----");

        start("zookeeper", "regent zookeeper zookeeper.properties");
        runAll(block(SCRAM, 1));
        start("broker", "regent broker server.properties");
        awaitSuccess("admin", "topic create orders --if-not-exists");
        assertThat(runAll(block(SCRAM, 3))).containsSubsequence("NAME", "admin", "alice", "broker");
        assertThat(awaitSuccess("alice", "topic list")).doesNotContain("orders");
        assertThat(runAll(block("ACLs", 1))).contains("READ on group billing for User:alice: allowed");
        assertThat(runAll(block("Quotas", 0))).contains("Changed the quotas of user alice");
        awaitSuccess("alice", "produce orders");
        assertThat(statusOfMetrics("ops:PASSWORD")).isEqualTo(200);
        assertThat(statusOfMetrics("ops:wrong")).isEqualTo(401);
        assertThat(Files.readString(directory.resolve("broker.log")))
                .doesNotContain("not specified", "no effect", "who reaches", "_PASSWORD");

        restartWith(broker + block("Mutual TLS", 0), "");
        write("host.properties", block(SCRAM, 0) + "security.protocol=SSL\n");
        assertThat(awaitSuccess("host", "consume orders -n 1")).contains("a record");

        // Kafka starts with a JAAS file that has no module for one of the mechanisms. Only a new JVM shows that Regent
        // does.
        List<String> plain =
                Splitter.on("listener.name.sasl_ssl.plain.sasl.jaas.config=").splitToList(block("PLAIN", 0));
        write("jaas.conf", "KafkaServer {" + plain.getLast() + "};");
        restartWith(
                broker.replaceAll("listener.name.sasl_ssl.*", "") + plain.getFirst()
                        + "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512\n",
                "JAVA_TOOL_OPTIONS=-Djava.security.auth.login.config=jaas.conf");
        assertThat(awaitSuccess("alice", "topic list")).contains("orders");
    }

    /** An indented block of a section, with its continued lines joined. */
    private String block(String heading, int index) {
        String section = Splitter.on("\n## ")
                .splitToStream(page)
                .filter(text -> text.startsWith(heading + "\n"))
                .findFirst()
                .orElseThrow();
        return BLOCK.matcher(section)
                .results()
                .toList()
                .get(index)
                .group()
                .replaceAll("(?m)^ +", "")
                .replace("\\\n", "");
    }

    private void write(String name, String content) throws IOException {
        Files.writeString(directory.resolve(name), content);
    }

    private void install(String name, List<String> command) throws IOException {
        write(
                name,
                command.stream().map(Shell::quoted).collect(Collectors.joining(" ", "#!/bin/sh\nexec ", " \"$@\"\n")));
        Files.setPosixFilePermissions(directory.resolve(name), PosixFilePermissions.fromString("rwx------"));
    }

    private List<String> shell(String line) {
        return List.of("/bin/sh", "-c", "cd " + Shell.quoted(directory.toString()) + " && PATH=$PWD:$PATH && " + line);
    }

    private String runAll(String commands) throws Exception {
        StringBuilder output = new StringBuilder();
        for (String line : commands.lines().toList()) {
            String password = PASSWORDS.getOrDefault(line.replaceFirst("regent user add (\\w+).*", "$1"), "");
            output.append(PeerProcess.run(shell(line), password).succeeded());
        }
        return output.toString();
    }

    /** Metadata, users and ACLs reach a broker a moment after they are stored. */
    private String awaitSuccess(String user, String words) {
        List<String> command = shell(
                "echo a record | regent " + words + " -b " + address + " --command-config " + user + ".properties");
        return await().atMost(ItCluster.TIMEOUT.multipliedBy(2))
                .until(() -> PeerProcess.run(command, ""), result -> result.exitCode() == 0)
                .output();
    }

    private void start(String name, String line) throws IOException {
        Path log = directory.resolve(name + ".log");
        Process server = new ProcessBuilder(shell("exec env " + line))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        servers.push(server);
        await().atMost(ItCluster.TIMEOUT.multipliedBy(2))
                .until(() -> Files.readString(log), text -> !server.isAlive() || text.contains(" serves on "));
        assertThat(server.isAlive()).as(Files.readString(log)).isTrue();
    }

    private void restartWith(String properties, String environment) throws Exception {
        servers.getFirst().destroy();
        await().atMost(ItCluster.TIMEOUT).until(() -> !servers.getFirst().isAlive());
        write("server.properties", properties);
        start("broker", environment + " regent broker server.properties");
    }

    private int statusOfMetrics(String login) throws Exception {
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(KeyStore.getInstance(directory.resolve("host1.p12").toFile(), STORE_PASSWORD.toCharArray()));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        try (HttpClient http = HttpClient.newBuilder().sslContext(tls).build()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + adminPort + "/metrics"))
                    .timeout(ItCluster.TIMEOUT)
                    .header(
                            "Authorization",
                            "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
                    .build();
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }
}
