package io.regent.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.PeerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The benchmark of controllers as its users run it, on a cluster so small that only the command itself is tested. */
@Tag("long")
class ControllerBenchIT {

    private static final Pattern NOT_MEASURED = Pattern.compile("\"(\\w+(Told|Ruler|Leaders)|keepUp\\w+)Ms\" : \\[ ]");

    /** Each round shrinks some ISRs, and the next kills a broker that leads them. */
    @Test
    void everyPartitionStillFindsALeaderInTheThirdRound(@TempDir Path directory) throws Exception {
        String report = PeerProcess.regent(
                "compare",
                "controller",
                "--only=regent",
                "--partitions=300",
                "--created=1",
                "--standby=0",
                "--rounds=3",
                "--dir=" + directory.resolve("files"));

        assertThat(report).contains("death of broker 3", "states that brokers received match ZooKeeper");
    }

    @Test
    void everythingIsMeasuredAndBrokersReceivedWhatZooKeeperHolds(@TempDir Path directory) throws Exception {
        Path json = directory.resolve("figures.json");
        String report = PeerProcess.regent(
                "compare",
                "controller",
                "--only=regent",
                "--partitions=200",
                "--partitions-per-topic=40",
                "--created=50",
                "--standby=0",
                "--keep-up",
                "--power-cut",
                "--dir=" + directory.resolve("files"),
                "--json=" + json);
        assertThat(report)
                .contains("Takeover by a standby", "ZooKeeper alone")
                .doesNotContain("cannot handle a request");
        // 200 + 50 + 3 partitions: each sent by UpdateMetadata to the five brokers, and by LeaderAndIsr to
        // its three replicas.
        assertThat(report).contains("Regent: all 2024 states that brokers received match ZooKeeper");
        assertThat(report)
                .contains(
                        "Standby during another broker failure: caught up",
                        "Takeover 1 s after",
                        "Return after a power cut");
        assertThat(Files.readString(json)).contains("\"standbyToldMs\"").doesNotContainPattern(NOT_MEASURED);
        // The names of the steps are keys in the JSON, so they must not change.
        assertThat(Files.readString(json))
                .contains("\"cold start\"", "\"takeover 1\"", "\"death of broker 1\"", "\"return of broker 1\"")
                .contains("\"topic 1 of 50 partitions\"", "\"small things 1\"", "\"a standby that keeps up\"");
        assertThat(directory.resolve("files")).doesNotExist();
    }
}
