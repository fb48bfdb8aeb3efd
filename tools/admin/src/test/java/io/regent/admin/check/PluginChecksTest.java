package io.regent.admin.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.regent.controller.election.fitness.Finding;
import java.util.List;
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

    @Test
    void dynamicReportersAreLoadedToo() {
        given.dynamic("metric.reporters", "com.example.Missing");

        assertThat(findings()).extracting(Finding::code).containsExactly("plugin-missing");
    }
}
