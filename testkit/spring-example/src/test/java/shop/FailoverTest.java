package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.testkit.RegentCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.annotation.Autowired;

/** Leaves a broker dead. The extension starts it before the next class. */
@Isolated
class FailoverTest extends KafkaTestBase {
    @Test
    void ordersAreShippedWhenTheControllerIsKilled(RegentCluster cluster, @Autowired Orders orders) {
        List<String> placed = IntStream.range(0, 20).mapToObj(n -> "order " + n).toList();
        placed.subList(0, 10).forEach(orders::place);
        await().atMost(Duration.ofSeconds(60)).until(() -> orders.shipped().contains(placed.getFirst()));

        int killed = cluster.killController();
        placed.subList(10, 20).forEach(orders::place);

        await().atMost(Duration.ofSeconds(30)).until(() -> orders.shipped().containsAll(placed));
        assertThat(cluster.controllerId()).isNotEqualTo(killed);
    }
}
