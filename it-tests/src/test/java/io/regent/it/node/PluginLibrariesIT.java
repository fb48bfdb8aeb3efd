package io.regent.it.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.yammer.metrics.core.Gauge;
import io.regent.broker.config.AuthorizerKeys;
import io.regent.broker.plugin.ClassPath;
import io.regent.broker.plugin.PluginLoader;
import io.regent.it.fixtures.KafkasClasses;
import io.regent.it.fixtures.PeerProcess;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;

/** Which version of a library a plug-in gets. Kafka 3.9's jars have other versions of Jackson and Netty than Regent. */
@Tag("thorough")
class PluginLibrariesIT {
    private static final ClassPath REGENT = ClassPath.parse(System.getProperty("java.class.path"));
    private static final String EPOLL = "io.netty.channel.epoll.Epoll";

    private PluginLoader withKafkas(String jarNames) {
        List<Path> jars = ClassPath.parse(PeerProcess.libraries("kafka-3.9") + "/*").entries().stream()
                .filter(jar -> jar.getFileName().toString().matches(jarNames))
                .toList();
        return new PluginLoader(new ClassPath(jars), REGENT, getClass().getClassLoader());
    }

    private static String jacksonOf(ClassLoader loader) throws Exception {
        return KafkasClasses.within(
                loader,
                () -> KafkasClasses.call(
                                loader.loadClass(ObjectMapper.class.getName())
                                        .getConstructor()
                                        .newInstance(),
                                "findAndRegisterModules",
                                "version")
                        .toString());
    }

    private static String jarOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation().getPath();
    }

    @ParameterizedTest
    @ValueSource(strings = {".*", "jackson-(core|databind|annotations).*"})
    void aCompleteJacksonIsUsedWithoutRegentsModules(String jars) throws Exception {
        try (PluginLoader loader = withKafkas(jars)) {
            assertThat(jacksonOf(loader)).isEqualTo("2.16.2");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jackson-core.*", "jackson-databind.*", "(jackson-module-)?scala.*"})
    void anIncompleteJacksonGivesWayToRegents(String jars) throws Exception {
        try (PluginLoader loader = withKafkas(jars)) {
            assertThat(jacksonOf(loader)).isEqualTo(new ObjectMapper().version().toString());
        }
    }

    @Test
    void versionsOfNettyAreNotMixed() throws Exception {
        try (PluginLoader complete = withKafkas("netty-(?!.*epoll).*");
                PluginLoader partial = withKafkas("netty-common.*")) {
            assertThat(jarOf(complete.loadClass("io.netty.util.Version"))).contains("-4.1.");
            assertThatThrownBy(() -> complete.loadClass(EPOLL)).isInstanceOf(ClassNotFoundException.class);
            assertThat(partial.getResource("io/netty/util/Version.class").getPath())
                    .doesNotContain("-4.1.");
            assertThat(partial.loadClass(EPOLL)).isNotNull();
        }
    }

    @Test
    void whatPassesBetweenBrokerAndPluginIsShared() throws Exception {
        try (PluginLoader loader = withKafkas(".*")) {
            for (Class<?> type : List.of(Authorizer.class, Gauge.class, Logger.class, ZooKeeper.class)) {
                assertThat(loader.loadClass(type.getName())).isSameAs(type);
            }
        }
    }

    @Test
    void kafkasOwnAclAuthorizerComesBeforeItsStandIn() throws Exception {
        try (PluginLoader loader = withKafkas(".*")) {
            assertThat(jarOf(loader.loadClass(AuthorizerKeys.BUILT_IN))).contains("kafka_2.13");
        }
    }
}
