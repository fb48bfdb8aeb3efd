package io.regent.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import io.regent.admin.connect.ClientSettings;
import io.regent.cli.common.ClusterVariables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rule that chooses a cluster. Each input is a word, and the host of each address is named after its input. */
class NamedClusterTest {
    private static final Set<String> BESIDE_OPTIONS =
            Set.of("file", "fileTypo", "fileLogin", "varFile", "varFileTypo", "BOOTSTRAP", "ZOOKEEPER", "PLURAL");

    private static final Map<String, String> SOURCES = Map.of(
            "-b", "b:1 (--bootstrap-server)",
            "--zookeeper", "z:1 (--zookeeper)",
            "file", "file:1 (bootstrap.servers in --command-config)",
            "BOOTSTRAP", "bootstrap:1 (REGENT_BOOTSTRAP_SERVER)",
            "ZOOKEEPER", "zookeeper:1 (REGENT_ZOOKEEPER)",
            "varFile", "varFile:1 (bootstrap.servers in REGENT_COMMAND_CONFIG)");

    private static NamedCluster choose(Set<String> given) {
        var options = new NamedCluster.Options(
                Optional.of("b:1").filter(address -> given.contains("-b")),
                Optional.of("z:1").filter(address -> given.contains("--zookeeper")),
                given.contains("--dir"),
                file("file", given));
        var variables = ClusterVariables.in(Map.of(
                "REGENT_BOOTSTRAP_SERVER", given.contains("BOOTSTRAP") ? "bootstrap:1" : "",
                "REGENT_ZOOKEEPER", given.contains("ZOOKEEPER") ? "zookeeper:1" : "",
                "REGENT_BOOTSTRAP_SERVERS", given.contains("PLURAL") ? "plural:1" : ""));
        return NamedCluster.choose(options, variables, () -> file("varFile", given));
    }

    /** A file with the keys whose words are given; empty if there is none. */
    private static Optional<ClientSettings> file(String name, Set<String> given) {
        Map<String, String> keys =
                Map.of(name, "bootstrap.servers", name + "Typo", "bootstrap.server", name + "Login", "client.id");
        return Optional.of(keys.keySet().stream()
                        .filter(given::contains)
                        .collect(Collectors.toMap(keys::get, word -> name + ":1")))
                .filter(values -> !values.isEmpty())
                .map(ClientSettings::of);
    }

    private static List<String> words(String text) {
        return Splitter.on(' ').omitEmptyStrings().splitToList(text);
    }

    private static String addresses(List<String> inputs) {
        return inputs.stream().map(SOURCES::get).collect(Collectors.joining(" and "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                      | ''                  | 0
            fileLogin                               | ''                  | 0
            BOOTSTRAP                               | BOOTSTRAP           | 0
            ZOOKEEPER varFile                       | ZOOKEEPER           | 0
            BOOTSTRAP ZOOKEEPER varFile             | BOOTSTRAP ZOOKEEPER | 0
            BOOTSTRAP ZOOKEEPER fileLogin           | BOOTSTRAP ZOOKEEPER | 0
            varFile                                 | varFile             | 0
            varFile fileLogin                       | ''                  | 0
            fileTypo                                | ''                  | 1
            fileTypo BOOTSTRAP                      | BOOTSTRAP           | 1
            fileTypo ZOOKEEPER PLURAL               | ZOOKEEPER           | 2
            varFileTypo                             | ''                  | 1
            varFileTypo varFile                     | varFile             | 0
            varFileTypo BOOTSTRAP                   | BOOTSTRAP           | 0
            varFileTypo fileLogin                   | ''                  | 0
            PLURAL                                  | ''                  | 1
            PLURAL varFile                          | varFile             | 1
            PLURAL BOOTSTRAP                        | BOOTSTRAP           | 0
            """)
    void theVariablesApplyIfNoOptionNamesACluster(String given, String chosen, int nearMisses) {
        NamedCluster cluster = choose(Set.copyOf(words(given)));

        assertThat(cluster.addresses().orElse("")).isEqualTo(addresses(words(chosen)));
        assertThat(cluster.isFromVariables()).isTrue();
        assertThat(cluster.hasServersOfFile()).isEqualTo(chosen.equals("varFile"));
        assertThat(cluster.nearMisses()).hasSize(nearMisses);
    }

    @ParameterizedTest
    @CsvSource({"-b, -b", "--zookeeper, --zookeeper", "--dir, ''", "file, file"})
    void anOptionOrItsFileWinsOverEveryCombinationOfTheRest(String option, String chosen) {
        for (Set<String> rest : Sets.powerSet(BESIDE_OPTIONS)) {
            Set<String> given = Sets.union(Set.of(option), rest);
            NamedCluster cluster = choose(given);

            assertThat(cluster.addresses().orElse("")).as("%s", given).isEqualTo(addresses(words(chosen)));
            assertThat(cluster.isFromVariables()).isFalse();
            assertThat(cluster.nearMisses()).isEmpty();
            assertThat(cluster.hasServersOfFile()).isEqualTo(option.equals("file"));
            assertThat(cluster.settings().map(ClientSettings::kafka))
                    .isEqualTo(file("file", given).map(ClientSettings::kafka));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zookeeper.connect                   | ''      | 1
            zookeeper.connect                   | other:1 | 1
            zookeeper.connect                   | file:1  | 0
            zookeeper.connect bootstrap.servers | ''      | 0
            zookeeper.clientCnxnSocket          | ''      | 0
            BOOTSTRAP.SERVERS                   | ''      | 1
            bootstrap_servers                   | ''      | 1
            """)
    void aKeyIsANearMissIfItHoldsAnAddressThatIsNotUsed(String keys, String zooKeeperVariable, int nearMisses) {
        var file = ClientSettings.of(words(keys).stream().collect(Collectors.toMap(key -> key, key -> "file:1")));

        NamedCluster cluster = NamedCluster.choose(
                new NamedCluster.Options(Optional.empty(), Optional.empty(), false, Optional.of(file)),
                ClusterVariables.in(Map.of("REGENT_ZOOKEEPER", zooKeeperVariable)),
                Optional::empty);

        assertThat(cluster.nearMisses())
                .hasSize(nearMisses)
                .allMatch(text -> text.startsWith(keys + " in --command-config"));
    }

    @Test
    void theMisspeltVariableIsNoNearMissIfItRepeatsTheServersOfTheFile() {
        NamedCluster cluster = NamedCluster.choose(
                new NamedCluster.Options(Optional.empty(), Optional.empty(), false, Optional.empty()),
                ClusterVariables.in(Map.of("REGENT_BOOTSTRAP_SERVERS", "varFile:1")),
                () -> file("varFile", Set.of("varFile")));

        assertThat(cluster.nearMisses()).isEmpty();
    }
}
