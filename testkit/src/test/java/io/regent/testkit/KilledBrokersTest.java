package io.regent.testkit;

import static io.regent.testkit.Orders.admin;
import static io.regent.testkit.Orders.awaitInSync;
import static io.regent.testkit.Orders.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Brokers of a {@link RegentCluster} that were killed start again on their logs. */
@Tag("thorough")
class KilledBrokersTest {

    @Test
    void writesGoOnWithoutTheControllerThatWasKilledAndItComesBackInSync() throws Exception {
        try (RegentCluster cluster = RegentCluster.builder().start();
                Admin admin = admin(cluster)) {
            write(cluster);

            int killed = cluster.killController();

            write(cluster);
            assertThat(cluster.controllerId()).isNotEqualTo(killed);
            cluster.start(killed);
            awaitInSync(admin, 3);
        }
    }

    @Test
    void aClusterWhoseBrokersAllDiedHasItsRecordsWhenTheyStart() throws Exception {
        try (RegentCluster cluster = RegentCluster.builder().brokers(2).start()) {
            write(cluster);
            cluster.kill(1);
            cluster.kill(2);
            assertThatThrownBy(cluster::controllerId)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("no broker of the cluster runs");

            cluster.start(1);
            cluster.start(2);

            assertThat(write(cluster)).isEqualTo(1);
        }
    }

    @Test
    void aKilledBrokerThatStillSharesAnIsrIsBackInSyncAfterItsStart() throws Exception {
        try (RegentCluster cluster = RegentCluster.builder()
                .brokers(2)
                .property("min.insync.replicas", "2")
                .start()) {
            write(cluster);

            cluster.start(cluster.killController());

            assertThat(write(cluster)).isEqualTo(1);
        }
    }

    @Test
    void aClusterWithAMinimumOfTwoThatDiedInTurnTakesWritesOnceTheLastBrokerIsBack() throws Exception {
        try (RegentCluster cluster = RegentCluster.builder()
                .brokers(3)
                .property("min.insync.replicas", "2")
                .start()) {
            write(cluster);
            List.of(1, 2, 3).forEach(cluster::kill);

            List.of(1, 2, 3).forEach(cluster::start);

            assertThat(write(cluster)).isEqualTo(1);
        }
    }

    @Test
    void theBrokerThatDiedLastLeadsAgainThoughTheOtherStaysDown() throws Exception {
        try (RegentCluster cluster = RegentCluster.builder().brokers(2).start()) {
            write(cluster);
            cluster.kill(1);
            write(cluster);
            cluster.kill(2);

            cluster.start(2);

            assertThat(write(cluster)).isEqualTo(2);
        }
    }
}
