package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.silences.StoredSilences;
import io.regent.cli.Main;
import io.regent.migration.Export;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metadata.TopicRecord;

/** Checks what the commands and controllers of 0.10.0 stored about a local cluster that holds {@link StoredData}. */
record StoredFiles(Path directory) {

    /** The cluster must be running. Texts for people are not promised, so they are not compared. */
    void verifyIncident() throws IOException {
        JsonNode released =
                new ObjectMapper().readTree(directory.resolve("incident.json").toFile());
        JsonNode current =
                new ObjectMapper().readTree(regent("incidents", "describe", "2", "--json", "--dir=" + directory));
        for (String field : List.of("kind", "began", "ended", "nodes", "leaderless", "at", "stage", "node")) {
            assertThat(current.findValues(field)).as(field).isNotEmpty().isEqualTo(released.findValues(field));
        }
    }

    /** The cluster must be running. */
    void verifySavedOffsets() {
        regent("group", "restore", file("offsets.csv"), "--group=copy", "--execute", "--dir=" + directory);
        assertThat(regent("group", "save", "copy", "--dir=" + directory).lines())
                .containsExactly("orders,0,17", "orders,1,30");
    }

    /** No broker may have started, because it deletes the records that are older than two weeks. */
    static void verifySilences(StoredNodes nodes) {
        try (OperatedCluster cluster = OperatedCluster.open(nodes.zooKeeper(), ClientSettings.NONE)) {
            StoredSilences silences = StoredSilences.read(cluster);
            assertThat(silences.unreadable()).isEmpty();
            assertThat(silences.days()).isNotEmpty();
        }
    }

    void verifyExport() {
        assertThat(Export.read(directory.resolve("export")).snapshot().all(TopicRecord.class))
                .extracting(TopicRecord::name)
                .contains("orders", "customers");
    }

    /** Finishes the restore that the release began in a chroot, with its backup and its listing of the logs. */
    void verifyBackup(StoredNodes nodes) throws Exception {
        String target = nodes.zooKeeper() + "/restored";
        regent("backup", "restore", file("backup"), file("listing"), "--execute", "--zookeeper=" + target);
        nodes.start(
                1,
                Map.of(
                        "zookeeper.connect",
                        target,
                        "log.dirs",
                        file("broker-1/data"),
                        "offsets.topic.num.partitions",
                        "2"));
        await().atMost(StoredNodes.TIMEOUT)
                .untilAsserted(() -> regent(
                        "backup", "finish", file("backup"), file("listing"), "--execute", "--zookeeper=" + target));
        new StoredData(nodes.address("PLAINTEXT")).verify();
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    /** Runs a command in this JVM, and returns its standard output. The command must succeed. */
    static String regent(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Main.run(arguments, new PrintWriter(out), new PrintWriter(err));
        assertThat(exitCode).as("%s%s", out, err).isZero();
        return out.toString();
    }
}
