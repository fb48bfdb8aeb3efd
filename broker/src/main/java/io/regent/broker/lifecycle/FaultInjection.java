package io.regent.broker.lifecycle;

/** Makes a broker look as if its process hung or died, in a JVM that continues to run. Thread-safe. */
public interface FaultInjection {
    /** Blocks every thread that sends a request or a response, until {@link #resume}. */
    void hang();

    /** Ends a hang. Does nothing if the broker is not hanging. */
    void resume();

    /**
     * Ends a hang, and leaves connections, ZooKeeper and logs as a crash would. The parts must still be closed; they do
     * no IO then.
     */
    void cutOff();

    boolean isCutOff();
}
