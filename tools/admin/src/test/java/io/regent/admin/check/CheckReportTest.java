package io.regent.admin.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.BrokerConfig;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import io.regent.testing.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CheckReportTest {
    private static final Pattern CODE = Pattern.compile("\"([a-z]+(?:-[a-z]+)+)\"");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z-]+)` \\|");

    @Test
    void namesFromTheClusterCannotControlTheTerminalOrForgeALine() {
        CheckReport report =
                new CheckReport(List.of(Findings.of("code", Level.ERROR, "topic \u001b[2J\nINFO $1", "Remedy.")));

        assertThat(report.text()).contains("topic \\u001b[2J\\u000aINFO $1").doesNotContain("\u001b");
    }

    @Test
    void longListsAreCut() {
        assertThat(Finding.some(IntStream.range(0, 1_000).boxed().toList())).endsWith("8, 9 and 990 more");
    }

    @Test
    void zooKeepersVersionIsJudgedOrUnknown() {
        assertThat(Stream.of("3.4.14-4c25", "3.5.7-f0fd", "3.10.0-abc", "not whitelisted")
                        .map(version -> ZooKeeperVersions.of("zk:2181", "Zookeeper version: " + version)
                                .level()))
                .containsExactly(Level.ERROR, Level.WARNING, Level.INFO, Level.UNKNOWN);
    }

    @Test
    void aLoopbackAddressIsNoAddressForBrokersOnOtherMachines() {
        BrokerConfig config =
                BrokerConfig.fromMap(Map.of("zookeeper.connect", "zk:2181", "listeners", "PLAINTEXT://127.0.0.1:9092"));
        List<Endpoint> remote = List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "192.0.2.1", 9092));

        assertThat(NodeChecks.advertisedHosts(
                        config, List.of(new BrokerRegistration(1, 1, remote, Optional.empty(), -1, Map.of(), 0, 5))))
                .extracting(Finding::code)
                .containsExactly("advertised-host-loopback");
    }

    /** In these sources, each string that looks like a code is one. */
    @Test
    void theManualListsExactlyTheCodes() throws IOException {
        Set<String> codes = new TreeSet<>();
        for (String sources : List.of(
                "src/main/java/io/regent/admin/check",
                "../../zk-controller/src/main/java/io/regent/controller/election",
                "../../broker/src/main/java/io/regent/broker/cluster/join",
                "../../broker/src/main/java/io/regent/broker/cluster/registration/SharedAddresses.java",
                "../../broker/src/main/java/io/regent/broker/cluster/TieredReplicaRule.java")) {
            try (Stream<Path> files = Files.walk(Path.of(sources))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    codes.addAll(matches(CODE, file));
                }
            }
        }
        assertThat(codes.remove("address-shared")).as("a code of regent health").isTrue();
        assertThat(matches(ROW, Path.of("../../docs/reference/check.md"))).containsExactlyInAnyOrderElementsOf(codes);
    }

    private static List<String> matches(Pattern pattern, Path file) throws IOException {
        return pattern.matcher(Files.readString(file))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** The previous test shows that the manual has the codes of the product. */
    @Test
    void theCodesAreThoseOfTheTable() throws IOException {
        Tables.of(getClass(), "finding-codes.txt").check(matches(ROW, Path.of("../../docs/reference/check.md")));
    }

    @Test
    void unknownKeysShareTheLastWarningOfTheTextButStaySeparateInTheJson() {
        CheckReport report = new CheckReport(NodeChecks.warnings(BrokerConfig.fromMap(
                Map.of("zookeeper.connect", "zk:2181", "a.one", "1", "a.two", "2", "log.cleaner.threads", "0"))));

        assertThat(report.text())
                .containsSubsequence("log.cleaner.threads", "these 2 keys is unknown", "warnings: 3")
                .containsOnlyOnce("a.one")
                .containsOnlyOnce("a.two");
        assertThat(report.json()).contains("Unknown configuration key a.one", "Unknown configuration key a.two");
    }
}
