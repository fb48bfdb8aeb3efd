package io.regent.it.security;

import io.regent.it.fixtures.MixedLauncher;
import org.junit.jupiter.api.Tag;

/** Shows that what {@link SecuredClientsIT} expects of Regent is what Apache Kafka does. */
@Tag("long")
class SecuredClientsOnKafkaIT extends SecuredClientsIT {
    @Override
    MixedLauncher launcher() {
        return new MixedLauncher().kafka("kafka-3.9", 1);
    }
}
