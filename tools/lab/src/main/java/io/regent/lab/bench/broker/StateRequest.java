package io.regent.lab.bench.broker;

/** The two requests with which a controller sends partition states to brokers. */
public enum StateRequest {
    LEADER_AND_ISR("LeaderAndIsr"),
    UPDATE_METADATA("UpdateMetadata");

    private final String label;

    StateRequest(String label) {
        this.label = label;
    }

    @Override
    public String toString() {
        return label;
    }
}
