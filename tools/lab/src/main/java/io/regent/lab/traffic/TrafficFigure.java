package io.regent.lab.traffic;

/** What is measured of each system. */
enum TrafficFigure {
    PRODUCE("produce, records a second", true),
    CONSUME("consume, records a second", true),
    PRODUCE_CPU("produce, brokers' CPU time in ms for a million records", false),
    CONSUME_CPU("consume, brokers' CPU time in ms for a million records", false),
    TRANSACTIONS("produce in transactions of 100 ms, records a second", true),
    MEDIAN_LATENCY("one record from producer to consumer, median in µs", false),
    P99_LATENCY("one record from producer to consumer, p99 in µs", false),
    COMMITS("offset commits one by one, a second", true);

    final String label;

    /** Whether a higher figure is better. */
    final boolean isRate;

    TrafficFigure(String label, boolean isRate) {
        this.label = label;
        this.isRate = isRate;
    }
}
