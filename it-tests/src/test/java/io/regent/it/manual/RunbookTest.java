package io.regent.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.regent.cli.Main;
import io.regent.common.HealthFinding;
import io.regent.testing.ProjectFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Keeps the runbook equal to the shipped alerts and to the codes of {@code regent health}. */
class RunbookTest {
    private static final String PAGE = "docs/guide/runbook.md";

    /** A code is the first argument of a kind, or of a constant of an enum that makes kinds. */
    private static final String DECLARED_CODE = "(?:Kind|\\b[A-Z_]{3,})\\(\\s*\"([a-z]+(?:-[a-z]+)*)\",";

    private static String runbook;
    private static String rules;

    @BeforeAll
    static void read() throws IOException {
        runbook = Files.readString(ProjectFiles.HOME.resolve(PAGE));
        rules = Files.readString(ProjectFiles.HOME.resolve("dist/prometheus/prometheus-alerts.yml"));
    }

    @Test
    void eachAlertHasAHeadingAndPointsToIt() {
        List<String> alerts = find("alert: (\\w+)", rules);

        assertThat(find("(?m)^### ([A-Z].*)", runbook)).isNotEmpty().containsExactlyInAnyOrderElementsOf(alerts);
        assertThat(find("runbook_url: (.*)", rules))
                .isEqualTo(alerts.stream()
                        .map(alert -> PAGE + "#" + alert.toLowerCase(Locale.ROOT))
                        .toList());
    }

    @Test
    void eachCodeOfAFindingHasOnePlaceAndPointsToIt() throws IOException {
        Set<String> entries = new HashSet<>();
        for (Path source : ProjectFiles.inAllModules("src/main/java")) {
            String text = source.toString().endsWith(".java") ? Files.readString(source) : "";
            if (text.contains("HealthFinding.Kind") || source.endsWith("HealthFinding.java")) {
                find(DECLARED_CODE, text)
                        .forEach(code -> entries.add(
                                new HealthFinding.Kind(code, "").of().runbook()));
            }
        }

        assertThat(find("(?m)(?:^### |<a id=\")([a-z-]+)", runbook))
                .isNotEmpty()
                .map(place -> PAGE + "#" + place)
                .containsExactlyInAnyOrderElementsOf(entries);
    }

    @Test
    void eachEntryHasTheEffectAConfirmationTheRemedyAndItsEnd() {
        assertThat(Splitter.on("\n### ").splitToStream(runbook).skip(1))
                .isNotEmpty()
                .allSatisfy(entry -> assertThat(find("(?m)^- \\*\\*(\\w+):", entry))
                        .containsExactly("Applications", "Confirm", "Remedy", "Done"));
    }

    @Test
    void eachCommandExistsWithItsOptions() {
        CommandLine root = Main.commandLine();
        assertThat(find("`regent ([^`]+)`", runbook)).isNotEmpty().allSatisfy(line -> {
            CommandLine command = root;
            for (String word : Splitter.on(' ').split(line)) {
                if (word.startsWith("--")) {
                    assertThat(command.getCommandSpec().optionsMap()).containsKey(word);
                } else if (!command.getSubcommands().isEmpty()) {
                    assertThat(command.getSubcommands()).containsKey(word);
                    command = command.getSubcommands().get(word);
                }
            }
        });
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
