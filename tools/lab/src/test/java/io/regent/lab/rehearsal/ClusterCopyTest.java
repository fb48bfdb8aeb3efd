package io.regent.lab.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.ClusterState;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.RegentLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterCopyTest {
    private static final NodeName BROKER = NodeName.broker(1);

    @TempDir
    private Path original;

    @TempDir
    private Path target;

    private LocalCluster clusterWith(Map<String, String> settings) throws IOException {
        LocalCluster cluster =
                new LocalCluster(new ClusterFiles(original), new RegentLauncher(), ClusterState.planned(2181, 9092, 1));
        cluster.writeProperties(2, id -> settings);
        for (Path logDir : cluster.files().logDirs(BROKER)) {
            Files.createDirectory(logDir);
        }
        return cluster;
    }

    @Test
    void noSettingOfTheCopyNamesAPortOrDirectoryOfTheOriginal() throws IOException {
        String listeners = "PLAINTEXT://127.0.0.1:9092 , OTHER://[::1]:9192";
        ClusterCopy copy = new ClusterCopy(
                clusterWith(Map.of(
                        "listeners",
                        listeners,
                        "advertised.listeners",
                        listeners,
                        "metadata.log.dir",
                        original.toString())),
                target);

        CopiedNode node = copy.copyBrokers().getFirst();

        assertThat(node.oldProperties())
                .content()
                .doesNotContain(":9092", ":9192", original.toString())
                .contains("PLAINTEXT://" + copy.bootstrap(), "OTHER://[::1]:");
        ClusterFiles files = new ClusterFiles(target);
        assertThat(files.setting(BROKER, "advertised.listeners")).isEqualTo(files.setting(BROKER, "listeners"));
    }

    @Test
    void aWriteToTheCopyOfALinkedPartitionDoesNotReachTheOriginal() throws IOException {
        LocalCluster cluster = clusterWith(Map.of());
        Path segment = Files.writeString(
                Files.createDirectory(original.resolve("elsewhere")).resolve("0.log"), "old");
        Files.createSymbolicLink(cluster.files().logDir(BROKER, 2).resolve("orders-0"), segment.getParent());

        new ClusterCopy(cluster, target).copyBrokers();
        Path copied = new ClusterFiles(target).logDirs(BROKER).getLast().resolve("orders-0/0.log");
        Files.writeString(copied, " new", StandardOpenOption.APPEND);

        assertThat(copied).hasContent("old new");
        assertThat(segment).hasContent("old");
    }
}
