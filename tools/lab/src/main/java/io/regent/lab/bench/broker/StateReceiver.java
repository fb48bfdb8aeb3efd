package io.regent.lab.bench.broker;

/** Receives partition states while a request is parsed. */
@FunctionalInterface
interface StateReceiver {
    /** @param partition its number in the {@link Catalog} */
    void state(int partition, int leader, int leaderEpoch);
}
