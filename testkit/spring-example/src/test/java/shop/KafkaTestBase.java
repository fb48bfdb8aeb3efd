package shop;

import io.regent.testkit.RegentCluster;
import io.regent.testkit.RegentExtension;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Its subclasses share one cluster and one application context. */
@SpringBootTest
abstract class KafkaTestBase {
    @RegisterExtension
    static final RegentExtension REGENT =
            RegentExtension.shared(RegentCluster.builder().topic("orders", 6));

    @DynamicPropertySource
    static void kafka(DynamicPropertyRegistry properties) {
        properties.add("spring.kafka.bootstrap-servers", REGENT.cluster()::bootstrapServers);
    }
}
