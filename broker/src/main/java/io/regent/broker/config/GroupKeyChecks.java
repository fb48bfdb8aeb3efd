package io.regent.broker.config;

import static io.regent.broker.group.settings.GroupKeys.ASSIGNMENT_INTERVAL;
import static io.regent.broker.group.settings.GroupKeys.CONSUMER;
import static io.regent.broker.group.settings.GroupKeys.CONSUMER_ASSIGNORS;
import static io.regent.broker.group.settings.GroupKeys.HEARTBEAT_INTERVAL;
import static io.regent.broker.group.settings.GroupKeys.SESSION_TIMEOUT;
import static io.regent.broker.group.settings.GroupKeys.STREAMS;

import io.regent.broker.group.settings.GroupKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;

/**
 * Checks the keys of consumer and streams groups as Kafka 4.4 does. What Kafka 3.9 refuses too is an error. Other
 * invalid values are replaced by their defaults with a warning, since Regent 1.3.0 starts with them. Stateless.
 */
public final class GroupKeyChecks {
    /** The value of one key must not exceed that of another or, if this is strict, must be less. */
    private record Order(String lower, String upper, boolean strict) {
        Optional<String> violation(AbstractConfig config) {
            int low = config.getInt(lower);
            int high = config.getInt(upper);
            return low < high || (low == high && !strict)
                    ? Optional.empty()
                    : Optional.of(lower + "=" + low + (strict ? " must be less than " : " must not exceed ") + upper
                            + "=" + high);
        }
    }

    private static final List<Order> OF_KAFKA_3 =
            timing(CONSUMER).stream().filter(order -> !order.strict()).toList();

    /** The keys of a family depend on each other, so they return to their defaults together. */
    private static final List<List<Order>> FAMILIES = List.of(
            timing(CONSUMER),
            timing(STREAMS),
            bounds(CONSUMER, ASSIGNMENT_INTERVAL),
            bounds(STREAMS, ASSIGNMENT_INTERVAL),
            List.of(new Order(STREAMS + "num.standby.replicas", STREAMS + "max.standby.replicas", false)),
            List.of(new Order(STREAMS + "num.warmup.replicas", STREAMS + "max.warmup.replicas", false)),
            List.of(new Order(STREAMS + "min.task.offset.interval.ms", STREAMS + "task.offset.interval.ms", false)));

    private GroupKeyChecks() {}

    private static List<Order> bounds(String type, String name) {
        return List.of(
                new Order(type + "min." + name, type + name, false),
                new Order(type + name, type + "max." + name, false));
    }

    private static List<Order> timing(String type) {
        List<Order> orders = new ArrayList<>(bounds(type, SESSION_TIMEOUT));
        orders.addAll(bounds(type, HEARTBEAT_INTERVAL));
        orders.add(new Order(type + HEARTBEAT_INTERVAL, type + SESSION_TIMEOUT, true));
        return orders;
    }

    private static List<String> violations(List<Order> orders, AbstractConfig config) {
        return orders.stream()
                .flatMap(order -> order.violation(config).stream())
                .toList();
    }

    /** The errors with which a broker does not start. */
    public static List<String> problems(AbstractConfig config) {
        List<String> problems = new ArrayList<>(violations(OF_KAFKA_3, config));
        for (String name : config.getList(CONSUMER_ASSIGNORS)) {
            // The class is only looked for, since it may need Kafka 4 to be loaded.
            if (!name.equals("uniform")
                    && !name.equals("range")
                    && Utils.getContextOrKafkaClassLoader().getResource(name.replace('.', '/') + ".class") == null) {
                problems.add(
                        CONSUMER_ASSIGNORS + "=" + name + ": it is not uniform, range or a class on the class path");
            }
        }
        return problems;
    }

    /** The {@link GroupKeys} whose values do not fit their definitions, each with the reason. */
    public static Map<String, String> invalidValues(Map<String, String> properties) {
        Map<String, String> invalid = new TreeMap<>();
        for (ConfigKey key : GroupKeys.define(new ConfigDef()).configKeys().values()) {
            try {
                if (properties.containsKey(key.name)) {
                    DynamicKeys.checkValue(key.name, properties.get(key.name), key);
                }
            } catch (ConfigException e) {
                invalid.put(key.name, e.getMessage());
            }
        }
        return invalid;
    }

    /** The keys that are set in a family with a contradiction, each with the reason. */
    public static Map<String, String> contradictions(AbstractConfig config) {
        Map<String, String> found = new TreeMap<>();
        for (List<Order> family : FAMILIES) {
            for (String why : violations(family, config)) {
                family.stream()
                        .flatMap(order -> Stream.of(order.lower(), order.upper()))
                        .filter(config.originals()::containsKey)
                        .forEach(key -> found.putIfAbsent(key, why));
            }
        }
        return found;
    }
}
