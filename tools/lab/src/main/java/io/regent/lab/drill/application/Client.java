package io.regent.lab.drill.application;

import java.util.Map;

/** One client of an application. A thread of its own repeats its step, and closes it. */
interface Client extends AutoCloseable {
    void step();

    /** Whether a step waits for records itself. A rest between such steps would lengthen the pauses. */
    default boolean pacesItself() {
        return false;
    }

    /** Any thread may read the meters. */
    Map<Activity, PauseMeter> meters();

    @Override
    void close();
}
