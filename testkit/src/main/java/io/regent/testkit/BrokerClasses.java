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

/**
 * Starts clusters from the libraries inside the testkit's jar, so that a test may have its own versions of them. Where the classes are
 * not in that jar, as in Regent's own build, the brokers share the test's class path.
 *
 * <p>The libraries are loaded once in a JVM: only the first cluster pays for that.
 */
final class BrokerClasses {
    private static final String CLUSTER = "io.regent.testkit.internal.brokers.EmbeddedCluster";

    private static final ClassLoader LOADER = loader();

    private BrokerClasses() {}

    private static ClassLoader loader() {
        ClassLoader ofTest = BrokerClasses.class.getClassLoader();
        URL libraries = BrokerClasses.class.getResource("/" + LibraryLoader.LIBRARIES);
        try {
            return libraries != null && libraries.openConnection() instanceof JarURLConnection inside
                    ? new LibraryLoader(Path.of(inside.getJarFileURL().toURI()), ofTest)
                    : ofTest;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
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
