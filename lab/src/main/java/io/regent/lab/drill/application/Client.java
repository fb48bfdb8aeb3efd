package io.regent.lab.drill.application;

import java.util.Map;

/** One client of an application. A thread of its own repeats its step, and closes it. */
interface Client extends AutoCloseable {
    void step();

    /** Any thread may read the meters. */
    Map<Activity, PauseMeter> meters();

    @Override
    void close();
}
