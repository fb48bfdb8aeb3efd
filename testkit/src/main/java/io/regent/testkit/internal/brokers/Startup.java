package io.regent.testkit.internal.brokers;

import java.util.List;
import java.util.Map;

/** Sets system properties and the context class loader while brokers start, and restores the test's own afterwards. */
final class Startup {
    private static final Map<String, String> PROPERTIES = Map.of(
            // The warm-up saves milliseconds at a failover, but costs seconds of processor time after the start.
            "regent.no.warm.up",
            "true",
            // A test's data does not have to survive a power cut.
            "zookeeper.forceSync",
            "no",
            // ZooKeeper logs a warning if connections are unlimited. No test comes near this limit.
            "zookeeper.maxCnxns",
            "100000",
            // Netty's support for Flight Recorder loads hundreds of classes.
            "io.netty.jfr.enabled",
            "false",
            // Loading Netty's native library makes the JVM print warnings.
            "io.netty.transport.noNative",
            "true");

    private Startup() {}

    /** Runs one start at a time. Properties that the test has set itself keep their values. */
    static synchronized void during(Runnable start) {
        List<String> unset = PROPERTIES.keySet().stream()
                .filter(key -> System.getProperty(key) == null)
                .toList();
        unset.forEach(key -> System.setProperty(key, PROPERTIES.get(key)));
        Thread thread = Thread.currentThread();
        ClassLoader ofTest = thread.getContextClassLoader();
        // The brokers' threads inherit this loader, and Kafka uses it to load the classes that a configuration names.
        thread.setContextClassLoader(Startup.class.getClassLoader());
        try {
            start.run();
        } finally {
            thread.setContextClassLoader(ofTest);
            unset.forEach(System::clearProperty);
        }
    }
}
