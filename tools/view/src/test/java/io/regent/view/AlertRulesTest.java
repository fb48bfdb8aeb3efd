package io.regent.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testing.Programs;
import io.regent.testing.ShippedAlerts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The shipped rule file for Prometheus. {@link WatchedClusterTest} checks that brokers export its metrics. */
class AlertRulesTest {
    private static final Path ROOT = Path.of("../..");
    private static final Path RULES = ROOT.resolve("dist/prometheus/prometheus-alerts.yml");
    private static final Path TESTS = RULES.resolveSibling("alert-tests.yml");
    private static final String METRIC = "\\b([a-z]+_\\w++)(?!\\()";

    static Set<String> metricsOfRules() throws IOException {
        return find(METRIC, String.join("\n", find("expr: (.*)", Files.readString(RULES))));
    }

    @Test
    void theRunbookNamesExactlyTheMetricsOfTheRules() throws IOException {
        String runbook = Files.readString(ROOT.resolve("docs/guide/runbook.md"));
        Set<String> conditions = find("(?s)\n(Fires .*?)\n\n", runbook);

        assertThat(metricsOfRules()).isNotEmpty().hasSameElementsAs(find(METRIC, String.join("\n", conditions)));
    }

    @Test
    void everyAlertHasATest() throws IOException {
        assertThat(find("alertname: (\\w+)", Files.readString(TESTS)))
                .hasSameElementsAs(find("alert: (\\w+)", Files.readString(RULES)));
    }

    /** The Prometheus Operator routes an alert by its namespace, and one job may scrape the clusters of several. */
    @Test
    void everyRuleKeepsTheNamespace() throws IOException {
        String expressions = String.join("\n", find("expr: (.*)", Files.readString(RULES)));

        assertThat(find("\\b(?:by|on) ?\\(([^)]+)\\)", expressions))
                .isNotEmpty()
                .allMatch(labels -> labels.startsWith("job, namespace"));
        assertThat(expressions).doesNotContainPattern("\\b(sum|min|max|avg|count)\\b(?! by \\(job)");
    }

    @Test
    @Tag("thorough")
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void everyAlertFiresOnlyWhenItsFaultLasts(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("promtool");
        Process promtool = new ProcessBuilder(Programs.find("promtool").getPath(), "test", "rules", TESTS.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(promtool.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(promtool.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            promtool.destroy();
        }
    }

    @Test
    @Tag("thorough")
    void aScrapeRaisesOnlyTheAlertsOfItsFaults() throws Exception {
        String scrape = """
                kafka_server_health_findingcount 0
                kafka_cluster_cluster_leaderlesspartitioncount NaN
                kafka_controller_controllerchannelmanager_unusablebrokercount{cause="tls"} %s
                """;

        assertThat(ShippedAlerts.firingOn(List.of(scrape.formatted("0")))).isEmpty();
        assertThat(ShippedAlerts.firingOn(List.of(scrape.formatted("1.0E1")))).containsExactly("RegentUnusableBrokers");
    }

    private static Set<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }
}
