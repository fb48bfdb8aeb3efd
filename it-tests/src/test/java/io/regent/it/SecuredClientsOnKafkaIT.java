package io.regent.it;

/** Shows that what {@link SecuredClientsIT} expects of Regent is what Apache Kafka does. */
class SecuredClientsOnKafkaIT extends SecuredClientsIT {
    @Override
    MixedLauncher launcher() {
        return new MixedLauncher().kafka("kafka-3.9", 1);
    }
}
