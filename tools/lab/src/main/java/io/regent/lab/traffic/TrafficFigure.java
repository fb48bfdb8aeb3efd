package io.regent.lab.traffic;

/** What is measured of each system. */
enum TrafficFigure {
    PRODUCE("produce, records a second"),
    CONSUME("consume, records a second"),
    PRODUCE_CPU("produce, brokers' processor time in ms for a million records"),
    CONSUME_CPU("consume, brokers' processor time in ms for a million records"),
    TRANSACTIONS("produce in transactions of 100 ms, records a second"),
    MEDIAN_LATENCY("one record from producer to consumer, median in µs"),
    P99_LATENCY("one record from producer to consumer, p99 in µs"),
    COMMITS("offset commits one by one, a second");

    private final String label;

    TrafficFigure(String label) {
        this.label = label;
    }

    String label() {
        return label;
    }
}
