package io.regent.testkit.internal.brokers;

import java.util.List;
import java.util.Map;

/**
 * What libraries find in the JVM while brokers start: system properties and a class loader. Otherwise these belong to
 * the test.
 */
final class Startup {
    private static final Map<String, String> PROPERTIES = Map.of(
            // It gains milliseconds at a failover, and keeps the processors busy for seconds after the start.
            "regent.no.warm.up",
            "true",
            // Nothing here has to survive a power cut.
            "zookeeper.forceSync",
            "no",
            // Without a limit, ZooKeeper warns. No test comes near this one.
            "zookeeper.maxCnxns",
            "100000",
            // It loads hundreds of classes.
            "io.netty.jfr.enabled",
            "false",
            // The JVM would print warnings.
            "io.netty.transport.noNative",
            "true");

    private Startup() {}

    /** Sets what the test has not set itself, for as long as the start takes. One start runs at a time. */
    static synchronized void during(Runnable start) {
        List<String> unset = PROPERTIES.keySet().stream()
                .filter(key -> System.getProperty(key) == null)
                .toList();
        unset.forEach(key -> System.setProperty(key, PROPERTIES.get(key)));
        Thread thread = Thread.currentThread();
        ClassLoader ofTest = thread.getContextClassLoader();
        // Threads inherit it. Kafka looks there for classes that a configuration names.
        thread.setContextClassLoader(Startup.class.getClassLoader());
        try {
            start.run();
        } finally {
            thread.setContextClassLoader(ofTest);
            unset.forEach(System::clearProperty);
        }
    }
}
