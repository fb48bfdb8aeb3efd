package io.regent.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.testkit.internal.ClusterPlan;
import io.regent.testkit.internal.RunningCluster;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.security.auth.login.Configuration;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class SecuredClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void aUserMayDoOnlyWhatTheAdminAllowsAlsoAfterTheControllerIsKilled() throws Exception {
        Configuration jaas = Configuration.getConfiguration();
        try (RegentCluster cluster =
                        RegentCluster.builder().brokers(2).secure("alice").start();
                Admin admin = Admin.create(cluster.clientProperties());
                Admin alice = Admin.create(cluster.clientProperties("alice"))) {
            assertThatThrownBy(() -> create(alice, "orders")).hasCauseInstanceOf(TopicAuthorizationException.class);

            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                            new AccessControlEntry("User:alice", "*", AclOperation.CREATE, AclPermissionType.ALLOW))))
                    .all()
                    .get();
            cluster.killController();

            await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> create(alice, "orders"));
            assertThatThrownBy(() -> create(alice, "other")).hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> cluster.clientProperties("bob"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("no user bob");
            assertThat(Configuration.getConfiguration()).isSameAs(jaas);
        }
    }

    @Test
    @SuppressWarnings("ReferenceEquality") // Class loaders have only their identity.
    void brokersWithTheirOwnCopyOfKafkaAcceptLoginsAndLeaveTheProvidersOfTheTest() throws Exception {
        // Registers the SCRAM of the test's copy first.
        var _ = new ScramLoginModule();
        ClusterPlan plan =
                RegentCluster.builder().brokers(2).secure().topic("orders").plan();
        // Stays open: the brokers' shutdown hook loads classes from it.
        ClassLoader libraries = new OwnLibraries();
        try (RunningCluster cluster = (RunningCluster) libraries
                .loadClass("io.regent.testkit.internal.brokers.EmbeddedCluster")
                .getConstructor(ClusterPlan.class)
                .newInstance(plan)) {
            Map<String, Object> properties = new HashMap<>(cluster.clientSettings(Optional.empty()));
            properties.put("bootstrap.servers", cluster.bootstrapServers());
            try (Admin admin = Admin.create(properties)) {
                assertThat(admin.describeCluster().nodes().get()).hasSize(2);
                assertThat(admin.listTopics().names().get()).containsExactly("orders");
            }
        }
        assertThat(Security.getProviders())
                .noneMatch(provider -> provider.getClass().getClassLoader() == libraries);
    }

    @Test
    void aClusterThatIsNotSecuredNeedsOnlyItsAddressesAndHasNoUsers() {
        try (RegentCluster cluster = RegentCluster.builder().brokers(1).start()) {
            assertThat(cluster.clientProperties()).isEqualTo(Map.of("bootstrap.servers", cluster.bootstrapServers()));
            assertThatThrownBy(() -> cluster.clientProperties("alice")).isInstanceOf(IllegalStateException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"admin", "broker", "", "..", "a/b", "a\"b"})
    void reservedNamesAndNamesThatNeedEscapesAreRefused(String name) {
        assertThatThrownBy(() -> RegentCluster.builder().secure(name)).isInstanceOf(IllegalArgumentException.class);
    }

    private static void create(Admin admin, String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    /** Loads the class path a second time, sharing the log and what {@link LibraryLoader} shares. */
    private static final class OwnLibraries extends URLClassLoader {
        private static final Pattern SHARED =
                Pattern.compile("io\\.regent\\.testkit\\.internal\\.[^.]+|org\\.slf4j\\..*");

        OwnLibraries() throws IOException {
            super(new URL[0], getPlatformClassLoader());
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                addURL(Path.of(entry).toUri().toURL());
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            return SHARED.matcher(name).matches()
                    ? SecuredClusterTest.class.getClassLoader().loadClass(name)
                    : super.findClass(name);
        }
    }
}
