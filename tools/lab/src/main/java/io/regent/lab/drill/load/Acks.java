package io.regent.lab.drill.load;

/** The replicas that must have a record before a drill's producer gets its acknowledgement. */
public enum Acks {
    ALL("all"),
    LEADER("1");

    private final String setting;

    Acks(String setting) {
        this.setting = setting;
    }

    /** Whether the producer is idempotent, which Kafka allows only with {@code acks=all}. */
    public boolean isIdempotent() {
        return this == ALL;
    }

    /** Returns the value of the producer's {@code acks}, which is also that of {@code --acks}. */
    @Override
    public String toString() {
        return setting;
    }
}
