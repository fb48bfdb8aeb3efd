package io.regent.lab.bench;

import io.regent.lab.node.NodeBeans;
import javax.management.ObjectName;

/**
 * Reads how long a controller's event thread has been busy: the sum over the {@code RateAndTimeMs} timers of Kafka's
 * {@code ControllerStats} beans.
 *
 * <p>One thread.
 */
final class BusyTimeMeter implements AutoCloseable {
    private static final ObjectName TIMERS =
            NodeBeans.name("kafka.controller:type=ControllerStats,name=*RateAndTimeMs");

    private final NodeBeans beans;

    private BusyTimeMeter(NodeBeans beans) {
        this.beans = beans;
    }

    static BusyTimeMeter of(long pid) {
        return new BusyTimeMeter(NodeBeans.of(pid));
    }

    /** Milliseconds since the node started. */
    double busyMs() {
        double busyMs = 0;
        for (ObjectName timer : beans.matching(TIMERS)) {
            busyMs += beans.number(timer, "Count").longValue()
                    * beans.number(timer, "Mean").doubleValue();
        }
        return busyMs;
    }

    @Override
    public void close() {
        beans.close();
    }
}
