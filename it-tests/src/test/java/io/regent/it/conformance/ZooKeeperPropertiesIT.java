package io.regent.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import io.regent.it.fixtures.KafkasClasses;
import io.regent.local.node.ZooKeeperConfig;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Regent and the ZooKeeper that comes with Apache Kafka read the same files: the same values, or both refuse. */
@Tag("thorough")
class ZooKeeperPropertiesIT {
    private static final String LEAST = "dataDir=/var/däta\nclientPort=2181\n";
    private static final List<String> VALUES = List.of(
            "getDataDir",
            "getDataLogDir",
            "getClientPortAddress",
            "getTickTime",
            "getMaxClientCnxns",
            "getMinSessionTimeout",
            "getMaxSessionTimeout",
            "getSnapRetainCount",
            "getPurgeInterval",
            "getSyncEnabled",
            "isDistributed",
            "getServerId");
    private static final String REFUSED = "refused";

    /** ZooKeeper's parser turns each key that it does not know into a system property. */
    private final Set<String> systemProperties = System.getProperties().stringPropertyNames();

    @TempDir
    private Path dir;

    @AfterEach
    void removeNewSystemProperties() {
        System.getProperties().stringPropertyNames().stream()
                .filter(key -> key.startsWith("zookeeper.") && !systemProperties.contains(key))
                .forEach(System::clearProperty);
    }

    @Test
    void whatPeopleTypeAndEditorsSave() throws Exception {
        Map<String, byte[]> files = SavedFiles.of(LEAST);
        typed().forEach(lines -> files.put(lines, (LEAST + lines).getBytes(StandardCharsets.UTF_8)));
        Set<String> results = new HashSet<>();
        try (URLClassLoader kafka = KafkasClasses.loader(ClassLoader.getPlatformClassLoader())) {
            for (Map.Entry<String, byte[]> each : files.entrySet()) {
                Path file = Files.write(dir.resolve("zookeeper.properties"), each.getValue());
                String theirs = KafkasClasses.within(kafka, () -> readByZooKeeper(kafka, file));
                assertThat(readByRegent(file)).as(each.getKey()).isEqualTo(theirs);
                results.add(theirs);
            }
        }
        assertThat(results).contains(REFUSED).hasSizeGreaterThan(8);
    }

    @Test
    void anEncodingThatHidesKeysIsNamed() throws IOException {
        Path file = Files.writeString(dir.resolve("saved"), LEAST, StandardCharsets.UTF_16);
        assertThatThrownBy(new ZooKeeperConfig(file, Map.of())::parse).hasMessageContaining("UTF-16");
    }

    private List<String> typed() throws IOException {
        Files.writeString(dir.resolve("myid"), "2\r\n");
        String members =
                "server.1=127.0.0.1:2881:3881\nserver.2=127.0.0.1:2882:3882 \nserver.3=[::1]:2883:3883:participant\n";
        String member = "dataDir=" + dir + "\ninitLimit=5\nsyncLimit=2\n";
        return List.of(
                "clientPort=",
                "clientPort=99999",
                "clientPort=${PORT}",
                "clientPort=127.0.0.1:2181",
                "clientport=2182",
                "clientPortAddress=127.0.0.1",
                "clientPortAddress=[::1]",
                "dataDir=",
                "dataDir=.",
                "dataLogDir=",
                "dataDir=data",
                "dataLogDir=/a b ",
                "tickTime=2s",
                "tickTime=500",
                "maxClientCnxns=0",
                "minSessionTimeout=9\nmaxSessionTimeout=8",
                "autopurge.snapRetainCount=1\nautopurge.purgeInterval=1",
                "syncEnabled=FALSE",
                "syncEnabled=no",
                "metricsProvider.className=not.There",
                members,
                member + members,
                member + members + "server.4=127.0.0.1",
                member + "dynamicConfigFile=" + Files.writeString(dir.resolve("members"), members));
    }

    private static String readByZooKeeper(ClassLoader kafka, Path file) throws ReflectiveOperationException {
        Object config = kafka.loadClass(QuorumPeerConfig.class.getName())
                .getConstructor()
                .newInstance();
        try {
            config.getClass().getMethod("parse", String.class).invoke(config, file.toString());
        } catch (InvocationTargetException e) {
            return REFUSED;
        }
        return valuesOf(config);
    }

    private static String readByRegent(Path file) throws ReflectiveOperationException {
        ZooKeeperConfig config = new ZooKeeperConfig(file, Map.of());
        try {
            config.parse();
        } catch (CommandFailure e) {
            return REFUSED;
        }
        return valuesOf(config);
    }

    private static String valuesOf(Object config) throws ReflectiveOperationException {
        Map<String, Object> values = new TreeMap<>();
        for (String getter : VALUES) {
            values.put(getter, KafkasClasses.call(config, getter));
        }
        return values.toString();
    }
}
