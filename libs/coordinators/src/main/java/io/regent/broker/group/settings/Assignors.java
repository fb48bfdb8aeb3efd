package io.regent.broker.group.settings;

import com.google.common.base.Throwables;
import io.regent.kafka4.common.Configurable;
import io.regent.kafka4.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import io.regent.kafka4.coordinator.group.api.streams.assignor.TaskAssignor;
import io.regent.kafka4.coordinator.group.assignor.RangeAssignor;
import io.regent.kafka4.coordinator.group.assignor.UniformAssignor;
import io.regent.kafka4.coordinator.group.streams.assignor.StickyTaskAssignor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The assignors that a broker's configuration names: Kafka's own, and plug-ins. The first of each list is the default.
 */
record Assignors(List<ConsumerGroupPartitionAssignor> ofConsumers, List<TaskAssignor> ofStreams) {
    private static final Logger LOG = LoggerFactory.getLogger(Assignors.class);

    /** @throws ConfigException if an assignor of consumer groups cannot be created */
    static Assignors of(AbstractConfig config, ClassLoader classPath) {
        ClassLoader plugins = new RelocatingClassLoader(classPath);
        var consumers = new Kind<>(
                GroupKeys.CONSUMER_ASSIGNORS,
                ConsumerGroupPartitionAssignor.class,
                ConsumerGroupPartitionAssignor::name,
                BlockingAssignors.OfConsumers::new,
                List.of(new UniformAssignor(), new RangeAssignor()));
        var streams = new Kind<>(
                GroupKeys.STREAMS_ASSIGNORS,
                TaskAssignor.class,
                TaskAssignor::name,
                BlockingAssignors.OfStreams::new,
                List.of(new StickyTaskAssignor()));
        return new Assignors(
                consumers.load(config, plugins, why -> {
                    throw new ConfigException(why);
                }),
                // Regent 1.3.0 starts with any value of this key.
                streams.load(config, plugins, why -> LOG.warn("{}; the broker continues without this plug-in", why)));
    }

    private record Kind<T>(
            String key, Class<T> type, Function<T, String> nameOf, UnaryOperator<T> wrap, List<T> builtIn) {
        List<T> load(AbstractConfig config, ClassLoader plugins, Consumer<String> onFailure) {
            Map<String, T> byName = new LinkedHashMap<>();
            for (String entry : config.getList(key)) {
                try {
                    T assignor = create(entry, config, plugins);
                    if (byName.putIfAbsent(nameOf.apply(assignor), assignor) != null) {
                        LOG.warn("{}={} has no effect: an earlier assignor has the same name", key, entry);
                    }
                } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                    onFailure.accept(key + "=" + entry + " cannot be used: " + Throwables.getRootCause(e));
                }
            }
            if (byName.isEmpty()) {
                LOG.warn("{} names no usable assignor, so its default applies", key);
                return builtIn.stream().map(wrap).toList();
            }
            return byName.values().stream().map(wrap).toList();
        }

        private T create(String entry, AbstractConfig config, ClassLoader plugins) throws ReflectiveOperationException {
            for (T own : builtIn) {
                if (nameOf.apply(own).equals(entry)) {
                    return own;
                }
            }
            Class<?> found = plugins.loadClass(RelocatingClassLoader.relocate(entry));
            if (!type.isAssignableFrom(found)) {
                throw new ClassCastException("the class does not implement " + type.getSimpleName());
            }
            T assignor = type.cast(found.getConstructor().newInstance());
            if (assignor instanceof Configurable configurable) {
                configurable.configure(config.originals());
            }
            return assignor;
        }
    }
}
