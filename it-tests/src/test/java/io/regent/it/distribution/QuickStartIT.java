package io.regent.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.regent.it.fixtures.Guide;
import io.regent.it.fixtures.ItCluster;
import io.regent.local.FreePorts;
import io.regent.testing.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the lines of the quick start as they stand in the package's own copy of the page. */
@Tag("thorough")
class QuickStartIT {
    private static final String UP = "bin/regent cluster up";

    /** No other test listens on them: {@link TestPorts} and {@link FreePorts} give ports from 10,000 on. */
    private static final List<Integer> DEFAULT_PORTS = List.of(2181, 9092, 9093, 9094);

    @TempDir
    private Path directory;

    private UnpackedPackage unpacked;

    @BeforeEach
    void unpack() throws Exception {
        unpacked = UnpackedPackage.in(directory, "my regent");
    }

    @AfterEach
    void stop() throws Exception {
        run("bin/regent cluster down --purge");
    }

    @Test
    void everyLineSucceedsAndNoRecordIsLostOrReadTwice() throws Exception {
        String page = Files.readString(unpacked.home().resolve("docs/guide/quick-start.md"));
        List<String> lines =
                Guide.steps(page).stream().flatMap(step -> step.block().lines()).toList();
        assertThat(lines.getFirst()).isEqualTo(UP);
        ListMultimap<String, String> printed = ArrayListMultimap.create();

        run(UP + portsIfTaken());
        for (String line : lines.subList(1, lines.size())) {
            printed.put(line.replaceFirst(".*bin/regent ", "").replaceFirst(" +#.*", ""), run(line));
        }

        List<String> all = List.of("alice:tea", "bob:coffee", "carol:juice", "dave:water");
        assertThat(printed.get("group describe billing"))
                .satisfiesExactly(
                        first -> assertThat(first).contains("lag 2"),
                        afterRestart -> assertThat(afterRestart).contains("lag 0"));
        String inGroup = printed.get("consume orders --group billing -K : -n 1").getFirst()
                + printed.get("consume orders --group billing -K : --exit-at-end")
                        .getFirst();
        assertThat(inGroup.lines()).containsExactlyInAnyOrderElementsOf(all);
        assertThat(printed.get("consume orders -K : --exit-at-end").getFirst().lines())
                .containsExactlyInAnyOrderElementsOf(all);
        assertThat(printed.get("cluster status").getFirst()).contains("dead", "controller, epoch 2");
        assertThat(printed.get("health").getFirst()).startsWith("Healthy: 3 live brokers");
        assertThat(unpacked.home().resolve("data/cluster")).doesNotExist();
    }

    /** A developer's own Kafka may have the default ports. The page says what to add then. */
    private static String portsIfTaken() {
        return DEFAULT_PORTS.stream().allMatch(FreePorts::isFree)
                ? ""
                : " --port " + TestPorts.next(3).getFirst() + " --zookeeper-port " + TestPorts.next();
    }

    private String run(String line) throws Exception {
        Path output = directory.resolve("output");
        Process process = unpacked.shell(line, output).start();
        try {
            assertThat(process.waitFor(2 * ItCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as(line)
                    .isTrue();
            assertThat(process.exitValue())
                    .as("%s%n%s", line, Files.readString(output))
                    .isZero();
            return Files.readString(output);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
