package io.regent.it;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** The classes of Apache Kafka 3.9's broker and of its ZooKeeper, loaded into this JVM. */
final class KafkasClasses {
    private KafkasClasses() {}

    /** @param parent its classes come first */
    static URLClassLoader loader(ClassLoader parent) throws IOException {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(PeerProcess.libraries("kafka-3.9"))) {
            for (Path jar : files.sorted().toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        return new URLClassLoader(jars.toArray(URL[]::new), parent);
    }

    /** Runs code that finds classes by the loader of its thread, as Kafka's does for plug-ins. */
    static <T> T within(ClassLoader loader, Callable<T> code) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return code.call();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** Calls methods without arguments, each on the result of the one before. */
    static Object call(Object first, String... methods) throws ReflectiveOperationException {
        Object result = first;
        for (String method : methods) {
            result = result.getClass().getMethod(method).invoke(result);
        }
        return result;
    }
}
