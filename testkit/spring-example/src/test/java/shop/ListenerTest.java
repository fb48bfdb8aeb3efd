package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.testkit.RegentCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;

class ListenerTest extends KafkaTestBase {
    @Test
    void anOrderIsShipped(@Autowired Orders orders) {
        orders.place("tea");

        await().atMost(Duration.ofSeconds(30)).until(() -> orders.shipped().contains("tea"));
    }

    @Test
    void theApplicationUsesTheSharedCluster(
            RegentCluster cluster, @Value("${spring.kafka.bootstrap-servers}") String servers) {
        assertThat(servers).isEqualTo(cluster.bootstrapServers());
    }
}
