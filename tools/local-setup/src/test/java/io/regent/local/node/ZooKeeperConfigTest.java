package io.regent.local.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.server.quorum.Learner;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZooKeeperConfigTest {
    private static final String MEMBERS = """
        server.1=127.0.0.1:22311:22321;127.0.0.1:2181
        server.2=127.0.0.1:22312:22322;127.0.0.1:2182
        server.3=127.0.0.1:22313:22323;127.0.0.1:2183
        """;

    @TempDir
    private Path directory;

    private Path file(String name, String text, Charset charset) throws IOException {
        return Files.writeString(directory.resolve(name), text, charset);
    }

    private static ZooKeeperConfig parsed(Path file, Map<String, String> overrides) {
        ZooKeeperConfig config = new ZooKeeperConfig(file, overrides);
        config.parse();
        return config;
    }

    @Test
    void aByteOrderMarkIsRefusedBeforeAKeyButNotBeforeAComment() throws IOException {
        String keys = "tickTime=500\nclientPort=2181\ndataDir=" + directory;
        Path hidden = file("hidden.cfg", "\ufeff" + keys, StandardCharsets.UTF_8);
        Path commented = file("commented.cfg", "\ufeff# Ours\n" + keys, StandardCharsets.UTF_8);

        assertThatThrownBy(() -> parsed(hidden, Map.of())).hasMessageContaining("a byte order mark hides tickTime");
        assertThat(parsed(commented, Map.of()).getTickTime()).isEqualTo(500);
    }

    @Test
    void noLimitOnConnectionsBecomesOneThatZooKeeperDoesNotWarnOf() throws IOException {
        String property = "zookeeper.maxCnxns";
        Path file = file("zoo.cfg", "clientPort=2181\ndataDir=" + directory, StandardCharsets.UTF_8);
        try {
            for (Map<String, String> unlimited : List.of(Map.<String, String>of(), Map.of("maxCnxns", "0"))) {
                System.clearProperty(property);
                parsed(file, unlimited);
                assertThat(Integer.getInteger(property)).isEqualTo(Integer.MAX_VALUE);
            }
            parsed(file, Map.of("maxCnxns", "7"));
            assertThat(Integer.getInteger(property)).isEqualTo(7);
        } finally {
            System.clearProperty(property);
        }
    }

    @Test
    void anElectionDoesNotWaitUntilTheConnectionToASilentServerIsClosed() throws IOException {
        new ZooKeeperConfig(
                        Files.writeString(directory.resolve("empty.properties"), ""),
                        Map.of("dataDir", directory.toString(), "clientPort", "2181"))
                .parse();

        assertThat(System.getProperty(Learner.LEARNER_CLOSE_SOCKET_ASYNC)).isEqualTo("true");
        assertThat(System.getProperty(LearnerHandler.LEADER_CLOSE_SOCKET_ASYNC)).isEqualTo("true");
    }

    @Test
    void membersInAFileOfTheirOwnMakeAnEnsemble() throws IOException {
        file("myid", "2", StandardCharsets.UTF_8);
        Path members = file("ensemble.dynamic", MEMBERS, StandardCharsets.UTF_8);
        Path file = file(
                "zoo.cfg",
                "dataDir=" + directory + "\ninitLimit=10\nsyncLimit=5\ndynamicConfigFile=" + members + "\n",
                StandardCharsets.UTF_8);

        ZooKeeperConfig config = parsed(file, Map.of());

        assertThat(config.isDistributed()).isTrue();
        assertThat(config.getServers()).hasSize(3);
        assertThat(config.getClientPortAddress().getPort()).isEqualTo(2182);
    }

    @ParameterizedTest
    @ValueSource(strings = {" ", "\t", ";2184 "})
    void aBlankAfterAMemberIsNamedWithItsKeyOrItsFile(String end) throws IOException {
        file("myid", "2", StandardCharsets.UTF_8);
        String common = "dataDir=" + directory + "\ninitLimit=10\nsyncLimit=5\n";
        String members = MEMBERS + "server.4=127.0.0.1:22314:22324" + end + "\n";
        Path whole = file("whole.cfg", common + members, StandardCharsets.UTF_8);
        Path dynamic = file("members", members, StandardCharsets.UTF_8);
        Path split = file("split.cfg", common + "dynamicConfigFile=" + dynamic, StandardCharsets.UTF_8);

        assertThatThrownBy(() -> parsed(whole, Map.of())).hasMessageContaining("server.4 ends with a blank");
        assertThatThrownBy(() -> parsed(split, Map.of())).hasMessageContaining(dynamic + " ends with a blank");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2 \n", " 2", "\ufeff2", ""})
    void aMyidThatIsNoNumberIsNamedWithItsPath(String content) throws IOException {
        Path myid = file("myid", content, StandardCharsets.UTF_8);
        Path file = file(
                "zoo.cfg", "dataDir=" + directory + "\ninitLimit=10\nsyncLimit=5\n" + MEMBERS, StandardCharsets.UTF_8);

        assertThatThrownBy(() -> parsed(file, Map.of())).hasMessageContaining(myid + " must contain only");
    }

    @Test
    void aMissingMyidIsNamedWithItsPath() throws IOException {
        Path file = file(
                "zoo.cfg", "dataDir=" + directory + "\ninitLimit=10\nsyncLimit=5\n" + MEMBERS, StandardCharsets.UTF_8);
        assertThatThrownBy(() -> parsed(file, Map.of()))
                .hasMessageContaining(directory.resolve("myid").toString());
    }

    @Test
    void aMistypedValueDoesNotSwitchOffTheWaitOfEmptyServers() throws IOException {
        Path file = file("zoo.cfg", "dataDir=" + directory + "\nclientPort=2181\n", StandardCharsets.UTF_8);
        assertThatThrownBy(() -> parsed(file, Map.of("regent.empty.server.waits", "yes")))
                .hasMessageContaining("regent.empty.server.waits must be true or false");
    }

    @Test
    void aFileOfMembersThatIsMissingIsNamed() throws IOException {
        Path file = file(
                "zoo.cfg",
                "dataDir=" + directory + "\nclientPort=1\ndynamicConfigFile=" + directory + "/absent\n",
                StandardCharsets.UTF_8);
        assertThatThrownBy(() -> parsed(file, Map.of()))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("absent");
    }

    @Test
    void theFileIsReadInTheEncodingOfPropertiesFilesAndOverridesWin() throws IOException {
        Path file = file(
                "zoo.cfg",
                "# f\u00fcr den Test\ndataDir=" + directory + "/d\u00e4ta\nclientPort=2181\n",
                StandardCharsets.ISO_8859_1);

        ZooKeeperConfig config = parsed(file, Map.of("clientPort", "2999"));

        assertThat(config.getDataDir()).isEqualTo(new File(directory.toFile(), "d\u00e4ta"));
        assertThat(config.getClientPortAddress().getPort()).isEqualTo(2999);
    }

    @Test
    void aPipeIsReadOnce() throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Process writer = new ProcessBuilder("sh", "-c", "echo clientPort=2999 >\"$0\"", pipe.toString()).start();
        ZooKeeperConfig config = parsed(pipe, Map.of("dataDir", directory.toString()));
        assertThat(config.getClientPortAddress().getPort()).isEqualTo(2999);
        assertThat(writer.waitFor()).isZero();
    }

    @Test
    void aRefusalComesWithTheSurprisesOfTheFile() throws IOException {
        Path file = file("zoo.cfg", "dataDir=" + directory + "\nclientPort=2181 # usual\n", StandardCharsets.UTF_8);
        assertThatThrownBy(() -> parsed(file, Map.of()))
                .hasMessageContainingAll(
                        "clientPort is not a number", "line 2: the value of clientPort includes the comment");
    }

    @Test
    void aServerFindsTheDataThatItHasUnderANameInUtf8() throws IOException {
        Path data = directory.resolve("d\u00e4ta");
        Files.createDirectories(data.resolve("version-2"));
        Path file = file("zoo.cfg", "dataDir=" + data + "\nclientPort=2181\n", StandardCharsets.UTF_8);

        assertThat(parsed(file, Map.of()).getDataDir()).isEqualTo(data.toFile());
    }
}
