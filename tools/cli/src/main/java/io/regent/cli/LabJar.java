package io.regent.cli;

import io.regent.cli.common.CommandProvider;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;

/**
 * Loads the commands of the module {@code lab} from its jar, which is beside that of this module and on no class path.
 *
 * <p>A class loader is used because servers and drills share one class archive, and an archive fits one class path
 * only.
 */
final class LabJar {
    private static final ClassLoader LOADER = loader();

    private LabJar() {}

    /**
     * Returns the lab's command providers, or none if the jar was removed. Sets the calling thread's context class
     * loader, by which Kafka's clients find classes.
     */
    static List<CommandProvider> providers() {
        Thread.currentThread().setContextClassLoader(LOADER);
        return ServiceLoader.load(CommandProvider.class, LOADER).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
    }

    private static ClassLoader loader() {
        ClassLoader parent = LabJar.class.getClassLoader();
        try {
            // Find the jar through a resource. A class from a class archive has no code source once the original jars
            // have moved.
            if (!(LabJar.class.getResource("LabJar.class").openConnection() instanceof JarURLConnection inside)) {
                return parent;
            }
            Path own = Path.of(inside.getJarFileURL().toURI());
            Path jar = own.resolveSibling(own.getFileName().toString().replaceFirst("^cli-", "lab-"));
            return Files.isRegularFile(jar)
                    ? new URLClassLoader(new URL[] {jar.toUri().toURL()}, parent)
                    : parent;
        } catch (URISyntaxException | IOException e) {
            throw new IllegalStateException("Cannot locate the jar of the regent command", e);
        }
    }
}
