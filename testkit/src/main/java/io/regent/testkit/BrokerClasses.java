package io.regent.testkit;

import io.regent.testkit.internal.ClusterPlan;
import io.regent.testkit.internal.RunningCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/**
 * Starts clusters from the libraries inside the testkit's jar, so that a test may have its own versions of them. Where
 * the classes are not in that jar, as in Regent's own build, the brokers share the test's class path.
 *
 * <p>The libraries are loaded once in a JVM: only the first cluster pays for that.
 */
final class BrokerClasses {
    private static final String CLUSTER = "io.regent.testkit.internal.brokers.EmbeddedCluster";
    private static final String LOG_PROVIDER = "slf4j.provider";

    private static final ClassLoader LOADER = loader();

    private BrokerClasses() {}

    private static ClassLoader loader() {
        ClassLoader ofTest = BrokerClasses.class.getClassLoader();
        URL libraries = BrokerClasses.class.getResource("/" + LibraryLoader.LIBRARIES);
        try {
            return libraries != null && libraries.openConnection() instanceof JarURLConnection inside
                    ? withOwnLog(
                            new LibraryLoader(Path.of(inside.getJarFileURL().toURI()), ofTest))
                    : ofTest;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (URISyntaxException | ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * A provider that a system property names is the test's. The brokers' SLF4J starts without seeing it, after the
     * test's has read it.
     */
    private static ClassLoader withOwnLog(ClassLoader libraries) throws ReflectiveOperationException {
        String provider = System.getProperty(LOG_PROVIDER);
        if (provider != null) {
            LoggerFactory.getILoggerFactory();
            System.clearProperty(LOG_PROVIDER);
            try {
                libraries
                        .loadClass(LoggerFactory.class.getName())
                        .getMethod("getILoggerFactory")
                        .invoke(null);
            } finally {
                System.setProperty(LOG_PROVIDER, provider);
            }
        }
        return libraries;
    }

    static RunningCluster start(ClusterPlan plan) {
        try {
            return Class.forName(CLUSTER, true, LOADER)
                    .asSubclass(RunningCluster.class)
                    .getConstructor(ClusterPlan.class)
                    .newInstance(plan);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the testkit's jar is incomplete", e);
        }
    }
}
