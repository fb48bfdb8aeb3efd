package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.testkit.RegentCluster;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.common.GroupType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.annotation.Autowired;

/** The listener uses the consumer protocol of Kafka 4. Leaves a broker dead. */
@Isolated
class CoordinatorTest extends KafkaTestBase {
    @Test
    void theListenerKeepsItsPartitionsWhenItsCoordinatorIsKilled(RegentCluster cluster, @Autowired Orders orders)
            throws Exception {
        ship(orders, "coffee");
        ConsumerGroupDescription before = describeGroup(cluster);
        assertThat(before.type()).isEqualTo(GroupType.CONSUMER);

        cluster.kill(before.coordinator().id());
        // The listener receives the second order only after the new coordinator has accepted its commit of the first.
        ship(orders, "milk");
        ship(orders, "sugar");

        ConsumerGroupDescription after = describeGroup(cluster);
        assertThat(after.coordinator().id()).isNotEqualTo(before.coordinator().id());
        assertThat(after.groupEpoch()).isEqualTo(before.groupEpoch());
        assertThat(after.members()).containsExactlyElementsOf(before.members());
    }

    private static void ship(Orders orders, String order) {
        orders.place(order);
        await().atMost(Duration.ofSeconds(60)).until(() -> orders.shipped().contains(order));
    }

    private static ConsumerGroupDescription describeGroup(RegentCluster cluster) throws Exception {
        try (Admin admin = Admin.create(cluster.clientProperties())) {
            return admin.describeConsumerGroups(List.of("shop")).all().get().get("shop");
        }
    }
}
