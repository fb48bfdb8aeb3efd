package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import io.regent.it.fixtures.ItCluster;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damaged records are repaired without an operator, and the operator's two procedures settle the rest. */
@Tag("thorough")
class RepairIT {
    @AutoClose
    private static ItCluster cluster;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = ItCluster.start(2, Map.of("min.insync.replicas", "1", "regent.log.scan.bytes.per.second", "0"));
    }

    @BeforeEach
    void startStoppedBrokers() {
        cluster.restore();
    }

    @Test
    void anApplicationThatRecreatesItsConsumerGetsPastADamagedBatch() throws Exception {
        DecayingTopic topic = DecayingTopic.create(cluster, "flipped", 1, 2);
        topic.damage(1, 120);

        Stopwatch watch = Stopwatch.createStarted();
        assertThat(topic.consume()).isEqualTo(DecayingTopic.OFFSETS);
        System.out.println("Measured: the application has read past the damage after " + watch);

        awaitEqualFiles(topic);
        assertThat(topic.dirOn(1).resolve("repaired-bytes-120-120")).isNotEmptyFile();
    }

    @Test
    void aFileThatIsCutBeneathTheLeaderGetsItsEndBack() throws Exception {
        DecayingTopic topic = DecayingTopic.create(cluster, "cut", 1, 2);
        try (FileChannel file = FileChannel.open(topic.segmentOn(1), StandardOpenOption.WRITE)) {
            file.truncate(file.size() / 2);
        }
        assertThat(topic.consume()).isEqualTo(DecayingTopic.OFFSETS);
        awaitEqualFiles(topic);
    }

    @Test
    void twoReplicasRepairEachOther() throws Exception {
        DecayingTopic topic = DecayingTopic.create(cluster, "both", 1, 2);
        topic.damage(1, 20);
        topic.damage(2, 21);
        assertThat(topic.consume()).isEqualTo(DecayingTopic.OFFSETS);
        lead(topic, 2, 1);
        assertThat(topic.consume()).isEqualTo(DecayingTopic.OFFSETS);
        awaitEqualFiles(topic);
    }

    @Test
    void aReplicaWhoseDirectoryIsRemovedIsCopiedAgain() throws Exception {
        DecayingTopic topic = DecayingTopic.create(cluster, "copied", 2, 1);
        topic.damage(2, 20);

        cluster.shutDown(2);
        Utils.delete(topic.dirOn(2).toFile());
        cluster.restore();

        lead(topic, 2, 1);
        assertThat(topic.consume()).isEqualTo(DecayingTopic.OFFSETS);
        awaitEqualFiles(topic);
    }

    @Test
    void aNewFollowerWaitsAtARangeThatNoReplicaHasUntilItIsGivenUp() throws Exception {
        DecayingTopic topic = DecayingTopic.create(cluster, "lost", 1);
        topic.damage(1, 20);
        assertThatThrownBy(() -> topic.giveUp("lost-0")).hasMessageContaining("orders-0:1470-1479");
        topic.giveUp("lost-0:20-21,lost-0:30-30");
        cluster.reassign(topic.name(), List.of(List.of(1, 2)));
        long soundBytes = Files.size(topic.segmentOn(1)) / DecayingTopic.OFFSETS.size() * 20;
        await().atMost(ItCluster.TIMEOUT)
                .until(() -> topic.segmentOn(2).toFile().length() == soundBytes);
        Path kept = topic.dirOn(1).resolve("discarded-bytes-20-20");
        assertThat(kept).doesNotExist();

        topic.giveUp("lost-0:20-20");

        lead(topic, 2, 1);
        assertThat(topic.consume()).hasSize(DecayingTopic.OFFSETS.size() - 1).doesNotContain(20L);
        assertThat(kept).isNotEmptyFile();
        assertThat(cluster.linesWith("The offsets 20-20 of lost-0 are damaged:"))
                .hasSize(1);
    }

    private static void lead(DecayingTopic topic, int leader, int follower) throws Exception {
        cluster.awaitIsr(topic.name(), 2);
        cluster.reassign(topic.name(), List.of(List.of(leader, follower)));
        cluster.awaitReassigned(topic.name(), List.of(List.of(leader, follower)));
        cluster.electPreferredLeaders(topic.name());
        cluster.awaitMetadata(
                "broker " + leader + " leads",
                topic.name(),
                partitions -> partitions.stream().anyMatch(partition -> partition.leaderId.orElse(-1) == leader));
    }

    private static void awaitEqualFiles(DecayingTopic topic) {
        await().atMost(ItCluster.TIMEOUT).until(() -> Files.mismatch(topic.segmentOn(1), topic.segmentOn(2)) < 0);
    }
}
