package io.regent.lab.bench;

/** The two requests with which a controller sends partition states to brokers. */
enum StateRequest {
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
