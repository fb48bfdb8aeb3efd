package io.regent.admin.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.regent.metadata.Finding;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PluginChecksTest {

    private final GivenObservation given = new GivenObservation();

    private List<Finding> findings() {
        return PluginChecks.of(given.build());
    }

    private static String key(Finding finding) {
        return finding.key().orElseThrow();
    }

    @Test
    void aPlainConfigurationHasNoFindings() {
        assertThat(findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "metric.reporters, org.apache.kafka.common.metrics.JmxReporter, plugin-found",
        "replica.selector.class, org.apache.kafka.common.replica.RackAwareReplicaSelector, plugin-found",
        "metric.reporters, com.example.Missing, plugin-missing",
        "metric.reporters, java.lang.String, plugin-missing",
        "kafka.metrics.reporters, com.example.Missing, plugin-missing",
        "security.providers, com.example.Missing, plugin-missing"
    })
    void eachPlugInIsLoaded(String key, String name, String code) {
        given.with(key, name);

        assertThat(findings()).extracting(Finding::code, PluginChecksTest::key).containsExactly(tuple(code, key));
    }

    /** Behaves as its key {@code fault} says. */
    public static final class Plugin implements Authorizer {
        private String fault;

        @Override
        public void configure(Map<String, ?> config) {
            fault = (String) config.get("fault");
            System.out.println("configured by the check");
        }

        @Override
        public Map<Endpoint, CompletableFuture<Void>> start(AuthorizerServerInfo server) {
            if (fault.equals("start")) {
                throw new IllegalStateException(fault);
            }
            return Map.of();
        }

        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
            return switch (fault) {
                case "library" -> throw new NoClassDefFoundError(fault);
                case "server" -> throw new IllegalStateException(fault);
                default -> List.of(AuthorizationResult.DENIED);
            };
        }

        @Override
        public List<CompletableFuture<AclCreateResult>> createAcls(
                AuthorizableRequestContext context, List<AclBinding> acls) {
            return List.of();
        }

        @Override
        public List<CompletableFuture<AclDeleteResult>> deleteAcls(
                AuthorizableRequestContext context, List<AclBindingFilter> filters) {
            return List.of();
        }

        @Override
        public Iterable<AclBinding> acls(AclBindingFilter filter) {
            return List.of();
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @CsvSource({
        "none, INFO, plugin-found",
        "server, WARNING, authorizer-failed",
        "library, ERROR, authorizer-failed",
        "start, ERROR, authorizer-failed"
    })
    void anAuthorizerIsAskedAQuestion(String fault, Finding.Level level, String code) {
        given.with("authorizer.class.name", Plugin.class.getName()).with("fault", fault);

        assertThat(findings()).extracting(Finding::level, Finding::code).containsExactly(tuple(level, code));
    }

    @Test
    void whatAnAuthorizerPrintsStaysOutOfTheReport() {
        given.with("authorizer.class.name", Plugin.class.getName()).with("fault", "none");
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = System.out;
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            assertThat(findings()).hasSize(1);
        } finally {
            System.setOut(out);
        }

        assertThat(printed.toString(StandardCharsets.UTF_8)).doesNotContain("configured by the check");
    }

    @Test
    void dynamicReportersAreLoadedToo() {
        given.dynamic("metric.reporters", "com.example.Missing");

        assertThat(findings()).extracting(Finding::code).containsExactly("plugin-missing");
    }
}
