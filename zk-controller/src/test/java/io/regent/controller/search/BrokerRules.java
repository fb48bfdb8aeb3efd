package io.regent.controller.search;

/** The kinds of brokers that the search and the simulator model, and the rules in which they differ. */
public enum BrokerRules {
    REGENT("Regent"),
    KAFKA_3_9("Kafka 3.9"),
    KAFKA_3_0("Kafka 3.0"),
    KAFKA_2_4("Kafka 2.4");

    private final String text;

    BrokerRules(String text) {
        this.text = text;
    }

    public boolean isKafka() {
        return this != REGENT;
    }

    /**
     * Whether consumers see no new records while the ISR is below {@code min.insync.replicas}. Kafka does that since
     * 3.7.
     */
    public boolean holdsHighWatermarkBelowMinIsr() {
        return this == REGENT || this == KAFKA_3_9;
    }

    /**
     * Whether a leader writes its ISR to ZooKeeper itself, and so needs no controller for it. Kafka does that before
     * 2.7.
     */
    public boolean writesIsrItself() {
        return this == KAFKA_2_4;
    }

    @Override
    public String toString() {
        return text;
    }
}
