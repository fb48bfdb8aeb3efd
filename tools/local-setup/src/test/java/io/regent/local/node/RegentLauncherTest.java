package io.regent.local.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegentLauncherTest {
    private static final Path FILE = Path.of("node.properties");

    @ParameterizedTest
    @ValueSource(strings = {"REGENT_JVM_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void theUsersCollectorIsTheOnlyOneOfEachNode(String variable) {
        RegentLauncher launcher = new RegentLauncher(Map.of(variable, "-Da=1 -XX:+UseZGC"));

        assertThat(collectors(launcher.brokerCommand(FILE))).containsExactly("UseZGC");
        assertThat(collectors(launcher.zooKeeperCommand(FILE))).containsExactly("UseZGC");
    }

    @ParameterizedTest
    @ValueSource(strings = {"REGENT_HEAP_OPTS", "KAFKA_HEAP_OPTS"})
    void aCollectorAmongTheHeapOptionsAppliesOnlyToBrokers(String variable) {
        RegentLauncher launcher =
                new RegentLauncher(Map.of(variable, "-XX:+UseZGC", "JAVA_TOOL_OPTIONS", "-XX:+UseParallelGC"));

        assertThat(collectors(launcher.brokerCommand(FILE))).containsExactly("UseZGC");
        assertThat(collectors(launcher.zooKeeperCommand(FILE))).containsExactly("UseParallelGC");
    }

    @Test
    void aCollectorThatTheUserTurnsOffAgainReplacesNothing() {
        RegentLauncher launcher =
                new RegentLauncher(Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseZGC", "REGENT_JVM_OPTS", "-XX:-UseZGC"));

        assertThat(collectors(launcher.zooKeeperCommand(FILE))).containsExactly("UseSerialGC");
    }

    /** The collectors that are turned on at the end of the command line. */
    private static Set<String> collectors(List<String> command) {
        Set<String> selected = new HashSet<>();
        for (String option : command) {
            if (option.matches("-XX:\\+Use.*GC")) {
                selected.add(option.substring("-XX:+".length()));
            } else if (option.startsWith("-XX:-")) {
                selected.remove(option.substring("-XX:-".length()));
            }
        }
        return selected;
    }
}
