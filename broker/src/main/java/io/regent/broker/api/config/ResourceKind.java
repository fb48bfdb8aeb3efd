package io.regent.broker.api.config;

import java.util.stream.Stream;

/** The types of resources in requests about configurations. The enum of Kafka 3.9 lacks groups. */
enum ResourceKind {
    UNKNOWN(0),
    TOPIC(2),
    BROKER(4),
    BROKER_LOGGER(8),
    CLIENT_METRICS(16),
    GROUP(32);

    private final int id;

    ResourceKind(int id) {
        this.id = id;
    }

    byte id() {
        return (byte) id;
    }

    static ResourceKind of(byte id) {
        return Stream.of(values()).filter(kind -> kind.id == id).findFirst().orElse(UNKNOWN);
    }
}
