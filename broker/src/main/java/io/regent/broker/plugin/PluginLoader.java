package io.regent.broker.plugin;

import com.google.common.base.Suppliers;
import com.google.common.collect.ObjectArrays;
import io.regent.common.ExceptionText;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Enumeration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads all plug-ins of a process and their libraries, with {@code CLASSPATH} before Regent's jars as in Kafka's
 * scripts. Thread-safe.
 *
 * <p>The JVM's own class path has the opposite order, so Regent keeps its versions and its class archive. Plug-ins
 * share with Regent only the libraries whose objects pass between them. This loader defines every other class itself,
 * also from Regent's jars, so that a library which is borrowed from Regent links to the plug-ins' versions of what it
 * needs.
 *
 * <p>There is one loader for all plug-ins, since an authorizer, a principal builder and a callback handler may exchange
 * objects. Kafka and JAAS find it as the context class loader, which threads inherit.
 */
public final class PluginLoader extends URLClassLoader {
    private static final Logger LOG = LoggerFactory.getLogger(PluginLoader.class);

    private static final String KAFKA = "org/apache/kafka/";

    /** Kafka's classes with the libraries in their signatures, the log, and ZooKeeper, which has plug-ins too. */
    private static final List<String> SHARED = List.of(
            "io/regent/",
            KAFKA,
            "com/yammer/metrics/",
            "org/jose4j/",
            "joptsimple/",
            "org/slf4j/",
            "ch/qos/logback/",
            "org/apache/zookeeper/",
            "org/apache/jute/");

    // These two libraries consist of many jars, which work together only in one version.
    private static final String JACKSON = "com/fasterxml/jackson/";
    private static final String NETTY = "io/netty/";

    private static final String SERVICES = "META-INF/services/";

    static {
        registerAsParallelCapable();
    }

    private final URLClassLoader pluginsAlone;
    private final Supplier<Boolean> hasOwnJackson = Suppliers.memoize(this::jacksonWorksAlone);
    private final boolean hasOwnNetty;

    /** @param parent loads from {@code regent} before anything else */
    public PluginLoader(ClassPath plugins, ClassPath regent, ClassLoader parent) {
        super("plug-ins", ObjectArrays.concat(plugins.urls(), regent.urls(), URL.class), parent);
        pluginsAlone = new URLClassLoader(plugins.urls(), getPlatformClassLoader());
        hasOwnNetty = pluginsAlone.findResource(NETTY + "handler/ssl/SslHandler.class") != null;
    }

    /**
     * Gives the calling thread a loader for the part of the JVM's class path that {@code CLASSPATH} names. Plug-ins
     * that collide with nothing stay in the JVM's loader, where they share their classes with agents and log appenders.
     */
    public static void install(ClassPath variable) {
        List<Path> named = variable.entries();
        ClassPath all = ClassPath.parse(System.getProperty("java.class.path"));
        ClassPath plugins = all.filter(entry -> named.contains(entry) && !isAgent(entry));
        ClassPath regent = all.filter(entry -> !named.contains(entry));
        if (collide(plugins, regent) && plugins.entries().stream().noneMatch(PluginLoader::wouldBeSplit)) {
            Thread thread = Thread.currentThread();
            thread.setContextClassLoader(new PluginLoader(plugins, regent, thread.getContextClassLoader()));
        }
    }

    /** The JVM has loaded an agent's classes already, and a second copy would lack their state. */
    private static boolean isAgent(Path jar) {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-javaagent:"))
                .anyMatch(option ->
                        Path.of(option.split("[:=]", 3)[1]).toAbsolutePath().equals(jar));
    }

    /**
     * Whether a plug-in has put some of its own classes into Kafka's packages, usually for access to their internals.
     * Those are in the JVM's loader, and would link to second copies of its other classes. A jar that contains Kafka's
     * client does not count.
     */
    static boolean wouldBeSplit(Path jar) {
        ClassPath one = new ClassPath(List.of(jar));
        return one.hasClassFile(file -> file.startsWith(KAFKA))
                && !one.hasClassFile(file -> file.equals(KAFKA + "common/KafkaException.class"))
                && one.hasClassFile(file -> !isShared(file));
    }

    static boolean collide(ClassPath plugins, ClassPath regent) {
        try (URLClassLoader regentAlone = new URLClassLoader(regent.urls(), null)) {
            return plugins.hasClassFile(file -> !isShared(file) && regentAlone.findResource(file) != null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isShared(String file) {
        return SHARED.stream().anyMatch(file::startsWith);
    }

    private boolean prefersRegents(String file) {
        return isShared(file)
                || (file.startsWith(NETTY) && !hasOwnNetty)
                || (file.startsWith(JACKSON) && !hasOwnJackson.get());
    }

    private boolean jacksonWorksAlone() {
        try {
            Class<?> type = pluginsAlone.loadClass("com.fasterxml.jackson.databind.ObjectMapper");
            Object modules = type.getMethod("findModules", ClassLoader.class).invoke(null, pluginsAlone);
            type.getMethod("registerModules", Iterable.class)
                    .invoke(type.getConstructor().newInstance(), modules);
            return true;
        } catch (ClassNotFoundException absent) {
            return false;
        } catch (ReflectiveOperationException | LinkageError e) {
            LOG.warn(
                    "The Jackson on CLASSPATH is incomplete or of mixed versions: {}. Plug-ins get Regent's",
                    ExceptionText.ofRootCause(e));
            return false;
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        String file = name.replace('.', '/') + ".class";
        if (isShared(file) || findResource(file) == null) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            try {
                return loaded != null ? loaded : getPlatformClassLoader().loadClass(name);
            } catch (ClassNotFoundException notOfTheJdk) {
                return define(name, file);
            }
        }
    }

    private Class<?> define(String name, String file) throws ClassNotFoundException {
        if (prefersRegents(file)) {
            try (InputStream in = getResourceAsStream(file)) {
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
        // Netty's users look for its optional parts, such as epoll, and must not find those of another version.
        if (file.startsWith(NETTY) && pluginsAlone.findResource(file) == null) {
            throw new ClassNotFoundException(name);
        }
        return findClass(name);
    }

    @Override
    public URL getResource(String name) {
        URL own = prefersRegents(name) ? null : findResource(name);
        return own != null ? own : super.getResource(name);
    }

    /** A library of the plug-ins gets neither its service providers nor its native code from Regent's version. */
    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        String service = name.replace(SERVICES, "").replace('.', '/') + ".class";
        boolean isOfOwnLibrary = name.startsWith(SERVICES)
                ? pluginsAlone.findResource(service) != null && !prefersRegents(service)
                : hasOwnNetty && name.startsWith("META-INF/native/");
        if (isOfOwnLibrary) {
            return pluginsAlone.findResources(name);
        }
        // The parent has the same jars as a rule, so adding this loader's results would list each twice.
        Enumeration<URL> ofParent = getParent().getResources(name);
        return ofParent.hasMoreElements() ? ofParent : findResources(name);
    }

    @Override
    public void close() throws IOException {
        try (pluginsAlone) {
            super.close();
        }
    }
}
