package io.regent.it.host;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.utils.Utils;

/**
 * A broker of Apache Kafka 2.4 to 3.9 in ZooKeeper mode in a host. It uses reflection, because the tests are compiled
 * without Kafka's broker.
 */
public final class HostedKafka implements HostedNode {

    /** A {@code kafka.server.KafkaServer}. */
    private final Object server;

    public HostedKafka(Path properties) throws IOException, ReflectiveOperationException {
        server = newServer(Utils.loadProps(properties.toString()));
        server.getClass().getMethod("startup").invoke(server);
    }

    private static Object newServer(Properties settings) throws ReflectiveOperationException {
        Class<?> main = Class.forName("kafka.Kafka$");
        try {
            Method build = main.getDeclaredMethod("buildServer", Properties.class);
            build.setAccessible(true);
            return build.invoke(main.getField("MODULE$").get(null), settings);
        } catch (NoSuchMethodException beforeKafka28) {
            Object startable = Class.forName("kafka.server.KafkaServerStartable")
                    .getMethod("fromProps", Properties.class)
                    .invoke(null, settings);
            return field(startable, "server");
        }
    }

    @Override
    public void shutDown() throws ReflectiveOperationException {
        server.getClass().getMethod("shutdown").invoke(server);
    }

    /** Kafka cannot imitate a crash, so the broker still closes its logs and its session. */
    @Override
    public void drop() throws ReflectiveOperationException {
        // Kafka skips the controlled shutdown of a broker whose start is not complete.
        ((AtomicBoolean) field(server, "startupComplete")).set(false);
        shutDown();
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
