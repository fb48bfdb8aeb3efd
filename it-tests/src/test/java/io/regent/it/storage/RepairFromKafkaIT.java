package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kafka 3.9.2 is the source of a repair, and then takes over the directory with the files that this has left. */
@Tag("long")
class RepairFromKafkaIT {
    @Test
    void kafkaServesARepairAndStartsOnTheResult() throws Exception {
        MixedLauncher launcher = new MixedLauncher();
        launcher.kafka("kafka-3.9", 2);
        try (MixedCluster mixed = MixedCluster.startWithController(
                1, 2, launcher, Map.of("min.insync.replicas", "1"), ItCluster::startZooKeeper)) {
            ItCluster cluster = mixed.nodes();
            DecayingTopic repaired = DecayingTopic.create(cluster, "repaired", 1, 2);
            DecayingTopic discarded = DecayingTopic.create(cluster, "discarded", 1);
            repaired.damage(1, 20);
            discarded.damage(1, 20);
            discarded.giveUp("discarded-0:20-20");
            assertThat(repaired.consume()).isEqualTo(DecayingTopic.OFFSETS);
            List<Long> remaining = discarded.consume();
            assertThat(remaining).hasSize(DecayingTopic.OFFSETS.size() - 1);
            cluster.reassign(discarded.name(), List.of(List.of(1, 2)));
            cluster.awaitReassigned(discarded.name(), List.of(List.of(1, 2)));

            cluster.shutDown(1);
            launcher.kafka("kafka-3.9", 1);
            cluster.restore();
            cluster.awaitIsr(repaired.name(), 2);
            cluster.awaitIsr(discarded.name(), 2);
            cluster.shutDown(2);

            assertThat(repaired.consume()).isEqualTo(DecayingTopic.OFFSETS);
            assertThat(discarded.consume()).isEqualTo(remaining);
            assertThat(repaired.dirOn(1).resolve("repaired-bytes-20-20")).exists();
            assertThat(discarded.dirOn(1).resolve("discarded-bytes-20-20")).exists();
        }
    }
}
