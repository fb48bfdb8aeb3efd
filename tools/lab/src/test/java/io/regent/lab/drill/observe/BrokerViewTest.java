package io.regent.lab.drill.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.lab.drill.system.BrokerAddress;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BrokerViewTest {
    private static final BrokerAddress SOURCE = new BrokerAddress(1, "127.0.0.1", 9092);

    private static BrokerView seen(int leader, Set<Integer> isr) {
        return new BrokerView(
                SOURCE,
                new ActiveController(1, 1),
                Map.of(1, SOURCE, 2, new BrokerAddress(2, "127.0.0.1", 9093)),
                Map.of(0, new BrokerView.PartitionView(leader, Set.of(1, 2), isr)));
    }

    @Test
    void aPartitionWithoutALeaderHasNotMoved() {
        assertThat(seen(-1, Set.of(2)).ledWithout(2, 1)).isFalse();
        assertThat(seen(2, Set.of(2)).ledWithout(2, 1)).isFalse();
        assertThat(seen(1, Set.of(1)).ledWithout(2, 1)).isTrue();
    }

    @Test
    void aPartitionMissingInTheMetadataCountsAsNotMoved() {
        assertThat(seen(1, Set.of(1)).ledWithout(2, 2)).isFalse();
        assertThat(seen(1, Set.of(1, 2)).healthy(2)).isFalse();
    }

    @Test
    void aPartitionWithADeadBrokerInItsIsrIsNotHealthy() {
        BrokerView all = seen(1, Set.of(1, 2));
        assertThat(all.healthy(1)).isTrue();
        assertThat(new BrokerView(SOURCE, all.controller(), Map.of(1, SOURCE), all.partitions()).healthy(1))
                .isFalse();
    }

    @Test
    void aBrokerIsInSyncWhenEveryReplicaOfItIs() {
        assertThat(seen(1, Set.of(1)).inSync(2, 1)).isFalse();
        assertThat(seen(1, Set.of(1, 2)).inSync(2, 1)).isTrue();
        assertThat(seen(1, Set.of(1, 2)).inSync(3, 1)).isFalse();
    }

    @Test
    void theFollowerThatLeadsMostIsKilledAndNeverTheController() {
        BrokerView seen = new BrokerView(
                SOURCE,
                new ActiveController(1, 1),
                Map.of(
                        1,
                        SOURCE,
                        2,
                        new BrokerAddress(2, "127.0.0.1", 9093),
                        3,
                        new BrokerAddress(3, "127.0.0.1", 9094)),
                Map.of(0, led(1), 1, led(1), 2, led(3)));

        assertThat(seen.leadsMostBesides(1)).hasValue(3);
        assertThat(seen.leadsMostBesides(3)).hasValue(1);
        assertThat(seen(1, Set.of(1)).leadsMostBesides(1)).hasValue(2);
    }

    private static BrokerView.PartitionView led(int leader) {
        return new BrokerView.PartitionView(leader, Set.of(1, 2, 3), Set.of(1, 2, 3));
    }
}
