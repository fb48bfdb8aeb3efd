package io.regent.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Loads the brokers and their libraries from a directory inside the testkit's jar.
 *
 * <p>Of the test's class path it sees only the types that pass between the two. So no version of Kafka's clients, or of
 * anything else there, gets into a broker. Thread-safe.
 */
final class LibraryLoader extends ClassLoader {
    /** The directory, which the build fills. */
    static final String LIBRARIES = "META-INF/regent-libraries/";

    /** This part of the testkit runs with the libraries. */
    private static final String OWN_PART = "io/regent/testkit/internal/brokers/";

    private static final String SHARED = "io.regent.testkit.internal.";

    static {
        registerAsParallelCapable();
    }

    private final ZipFile jar;
    private final ClassLoader ofTest;

    /** @param ofTest loads what both sides share */
    LibraryLoader(Path jar, ClassLoader ofTest) throws IOException {
        super("regent", getPlatformClassLoader());
        this.jar = new ZipFile(jar.toFile());
        this.ofTest = ofTest;
    }

    private ZipEntry entry(String path) {
        return jar.getEntry(path.startsWith(OWN_PART) ? path : LIBRARIES + path);
    }

    /**
     * Looks into the jar first: for thousands of classes, this is quicker than an exception from the parent for each.
     */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            ZipEntry entry = entry(name.replace('.', '/') + ".class");
            return entry == null ? super.loadClass(name, resolve) : define(name, entry);
        }
    }

    private Class<?> define(String name, ZipEntry entry) throws ClassNotFoundException {
        try (InputStream in = jar.getInputStream(entry)) {
            byte[] bytes = in.readNBytes((int) entry.getSize());
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (name.startsWith(SHARED)) {
            return ofTest.loadClass(name);
        }
        throw new ClassNotFoundException(name);
    }

    @Override
    protected URL findResource(String name) {
        ZipEntry entry = entry(name);
        try {
            return entry == null
                    ? null
                    : URI.create("jar:" + Path.of(jar.getName()).toUri() + "!/" + entry.getName())
                            .toURL();
        } catch (MalformedURLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    protected Enumeration<URL> findResources(String name) {
        URL found = findResource(name);
        return found == null ? Collections.emptyEnumeration() : Collections.enumeration(List.of(found));
    }
}
