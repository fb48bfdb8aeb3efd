package io.regent.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.broker.BrokerConfig;
import io.regent.broker.group.settings.GroupKeys;
import io.regent.broker.log.manager.LogManagerSettings;
import io.regent.it.fixtures.KafkasClasses;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.InetAddress;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Regent and Apache Kafka's own {@code KafkaConfig} read the same files. What Kafka takes gives the same values. What
 * Kafka refuses is refused with the name of its key, or warned of where Regent has always started with it.
 */
@Tag("thorough")
class ServerPropertiesIT {
    private static final String LEAST = "zookeeper.connect=127.0.0.1:2181\nlisteners=PLAINTEXT://127.0.0.1:9092\n";

    /** Regent refuses these at once. Kafka reads them, and fails when it uses them. */
    private static final Pattern FAILS_LATER =
            Pattern.compile("(default.replication.factor|num.replica.fetchers|zookeeper.session.timeout.ms)=(0|-1)"
                    + "|zookeeper.connect=|(authorizer.class.name|replica.selector.class)=.+");

    private static URLClassLoader kafka;
    private static String thisMachine;

    private final Logger log = (Logger) LoggerFactory.getLogger(BrokerConfig.class);
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    private final List<String> differences = new ArrayList<>();
    private int takenByBoth;

    @TempDir
    private Path dir;

    @BeforeAll
    static void loadKafka() throws IOException {
        kafka = KafkasClasses.loader(ClassLoader.getPlatformClassLoader());
        thisMachine = InetAddress.getLocalHost().getCanonicalHostName();
    }

    @AfterAll
    static void unloadKafka() throws IOException {
        kafka.close();
    }

    @BeforeEach
    void listen() {
        warnings.start();
        log.addAppender(warnings);
        log.setAdditive(false);
    }

    @AfterEach
    void stopListening() {
        log.detachAppender(warnings);
        log.setAdditive(true);
    }

    @Test
    void everyKeyWithOddValues() throws Exception {
        for (ConfigKey key : AbstractKafkaConfig.CONFIG_DEF.configKeys().values()) {
            for (String value : oddValues(key)) {
                compare(key.name + "=" + value);
            }
        }
        assertSameWithAtLeast(300);
    }

    private static Set<String> oddValues(ConfigKey key) {
        String usual = Objects.toString(ConfigDef.convertToString(key.defaultValue, key.type), "");
        return new TreeSet<>(
                switch (key.type) {
                    case SHORT, INT, LONG, DOUBLE -> List.of("0", "-1");
                    case BOOLEAN -> List.of("", usual.toUpperCase(Locale.ROOT) + " ");
                    default ->
                        List.of(
                                "",
                                "not.There",
                                usual + ",",
                                usual.isEmpty() ? "" : usual + " ",
                                usual.toUpperCase(Locale.ROOT),
                                usual.toLowerCase(Locale.ROOT));
                });
    }

    @Test
    void whatPeopleType() throws Exception {
        Path values = Files.writeString(dir.resolve("values"), "id=7\n");
        for (String line : Files.readAllLines(Path.of("src/test/resources/typed-server-properties.txt"))) {
            if (!line.startsWith("#")) {
                compare(line.replace("VALUES", values.toString()));
            }
        }
        assertSameWithAtLeast(40);
    }

    @Test
    void whatEditorsSave() throws Exception {
        String text = "broker.id=7\n" + LEAST
                + "broker.rack=Köln\nlog.dirs=/a,/b\nsecurity.inter.broker.protocol=PLAINTEXT\n";
        Map<String, byte[]> files = SavedFiles.of(text);
        // The next test has the one form that only Kafka takes.
        files.remove("byte order mark");
        for (Map.Entry<String, byte[]> saved : files.entrySet()) {
            compare(saved.getKey(), saved.getValue(), "");
        }
        assertSameWithAtLeast(12);
    }

    @Test
    void aKeyThatKafkaLosesAfterAByteOrderMarkIsRefused() throws Exception {
        Path file = Files.writeString(dir.resolve("server.properties"), "\ufeffmin.insync.replicas=2\n" + LEAST);

        assertThat(KafkasClasses.within(kafka, () -> readByKafka(file)).orElseThrow())
                .containsEntry("min.insync.replicas", "1");
        assertThatThrownBy(() -> BrokerConfig.load(file, Map.of()))
                .hasMessageContaining("a byte order mark hides min.insync.replicas");
    }

    private void assertSameWithAtLeast(int taken) {
        assertThat(String.join("\n", differences)).isEmpty();
        assertThat(takenByBoth).isGreaterThanOrEqualTo(taken);
    }

    private void compare(String line) throws Exception {
        compare(
                line,
                (LEAST + line.replace(" | ", "\n")).getBytes(StandardCharsets.UTF_8),
                line.substring(0, line.indexOf('=')));
    }

    /** @param key has to be named by a refusal or a warning */
    private void compare(String name, byte[] content, String key) throws Exception {
        Path file = Files.write(dir.resolve("server.properties"), content);
        Optional<Map<String, String>> kafkas = KafkasClasses.within(kafka, () -> readByKafka(file));
        warnings.list.clear();
        BrokerConfig regents;
        try {
            regents = BrokerConfig.load(file, Map.of());
        } catch (ConfigException refusal) {
            if (!refusal.getMessage().contains(key)
                    || (kafkas.isPresent() && !FAILS_LATER.matcher(name).matches())) {
                differences.add(name + ": " + refusal.getMessage());
            }
            return;
        }
        if (kafkas.isPresent()) {
            takenByBoth++;
            var difference = Maps.difference(kafkas.get(), valuesOf(regents));
            if (!difference.areEqual()) {
                differences.add(name + ": " + difference);
            }
        } else if (warnings.list.stream()
                .noneMatch(each -> each.getFormattedMessage().contains(key))) {
            differences.add(name + ": only Kafka refuses it");
        }
    }

    private static Optional<Map<String, String>> readByKafka(Path file) throws ReflectiveOperationException {
        try {
            Object properties = kafka.loadClass(Utils.class.getName())
                    .getMethod("loadProps", String.class)
                    .invoke(null, file.toString());
            Object config = kafka.loadClass("kafka.server.KafkaConfig")
                    .getMethod("fromProps", Properties.class, boolean.class)
                    .invoke(null, properties, false);
            Map<String, String> values = texts((Map<?, ?>) KafkasClasses.call(config, "values"), (Map<?, ?>)
                    KafkasClasses.call(config, "extractLogConfigMap"));
            values.put("directories", elements(config, "logDirs").toString());
            values.put(
                    "between brokers",
                    KafkasClasses.call(config, "interBrokerListenerName", "value")
                            .toString());
            values.put("bound", addresses(elements(config, "listeners")));
            // Kafka fills these in when it registers: the machine's name, and the bound port for 0 and less.
            values.put(
                    "advertised",
                    addresses(elements(config, "effectiveAdvertisedBrokerListeners"))
                            .replace(":-1", ":0")
                            .replace("//:", "//" + thisMachine + ":"));
            return Optional.of(values);
        } catch (InvocationTargetException | ConfigException refused) {
            return Optional.empty();
        }
    }

    private static List<?> elements(Object config, String method) throws ReflectiveOperationException {
        return (List<?>) kafka.loadClass("scala.jdk.javaapi.CollectionConverters")
                .getMethod("asJava", kafka.loadClass("scala.collection.Seq"))
                .invoke(null, KafkasClasses.call(config, method));
    }

    private static String addresses(List<?> endpoints) throws ReflectiveOperationException {
        List<Object> addresses = new ArrayList<>();
        for (Object endpoint : endpoints) {
            addresses.add(
                    endpoint instanceof Endpoint own
                            ? own.listenerName().orElseThrow() + "://" + Utils.formatAddress(own.host(), own.port())
                            : KafkasClasses.call(endpoint, "connectionString"));
        }
        return addresses.toString();
    }

    private static Map<String, String> valuesOf(BrokerConfig config) throws ReflectiveOperationException {
        Map<String, String> values = texts(
                config.values(),
                LogManagerSettings.from(config).defaultLogConfig().originals());
        values.keySet().removeIf(key -> key.startsWith("regent."));
        // These keys and defaults are Kafka 4's, with which GroupSettingsTest compares them.
        values.keySet().removeAll(GroupKeys.define(new ConfigDef()).names());
        Sets.difference(GroupKeys.NEWER_DEFAULTS.keySet(), config.given().keySet())
                .forEach(key -> values.put(
                        key, BrokerConfig.definitions().get(key).defaultValue.toString()));
        values.put("broker.id", Integer.toString(config.brokerId()));
        values.put("node.id", Integer.toString(config.brokerId()));
        values.put("directories", config.logDirs().toString());
        values.put("between brokers", config.interBrokerListenerName().value());
        values.put("bound", addresses(config.listeners()));
        values.put("advertised", addresses(config.advertisedListeners()));
        return values;
    }

    private static Map<String, String> texts(Map<?, ?> ofBroker, Map<?, ?> ofTopics) {
        Map<String, String> texts = new HashMap<>();
        ofBroker.forEach((key, value) -> texts.put(key.toString(), String.valueOf(value)));
        new LogConfig(ofTopics).values().forEach((key, value) -> texts.put("topics' " + key, String.valueOf(value)));
        return texts;
    }
}
