package io.regent.it.placement;

import io.regent.it.fixtures.MixedLauncher;
import org.junit.jupiter.api.Tag;

/** Regent's controller heals Apache Kafka's brokers as it does its own. */
@Tag("thorough")
class HealingOverKafkaIT extends HealingIT {
    @Override
    MixedLauncher launcher() {
        return new MixedLauncher().kafka("kafka-3.9", 1, 2, 3, 4, 5);
    }
}
