package io.regent.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lets promtool evaluate the shipped alert rules as if one scrape of each node lasted longer than any rule waits. */
public final class ShippedAlerts {
    private static final int MINUTES = 20;
    private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*)})? (\\S+)");
    private static final Pattern ALERT = Pattern.compile("alertname=\"(\\w+)\"");

    /** This test expects no alert, so promtool prints those that fire. */
    @SuppressWarnings("InlineFormatString") // The file's layout is easier to read outside the method.
    private static final String TEST = """
            rule_files: ['%s']
            tests:
              - interval: 1m
                promql_expr_test:
                  - {expr: ALERTS, eval_time: %dm}
                input_series:
            """;

    private ShippedAlerts() {}

    /**
     * Returns the sorted names of the alerts that fire.
     *
     * @param scrapes the body of {@code /metrics} of every node of one cluster
     */
    public static List<String> firingOn(List<String> scrapes) throws IOException, InterruptedException {
        Path ruleFile = ruleFile();
        String rules = Files.readString(ruleFile);
        StringBuilder test = new StringBuilder(TEST.formatted(ruleFile, MINUTES));
        for (int node = 0; node < scrapes.size(); node++) {
            for (String line : ("up 1\n" + scrapes.get(node)).lines().toList()) {
                Matcher sample = SAMPLE.matcher(line);
                if (sample.matches() && rules.contains(sample.group(1))) {
                    test.append(series(sample, node));
                }
            }
        }
        return run(test.toString());
    }

    private static String series(Matcher sample, int node) {
        String labels = Objects.toString(sample.group(2), "").replace("'", "''");
        return "      - {series: '%s{job=\"kafka\",instance=\"node%d\",%s}', values: '%s'}\n"
                .formatted(sample.group(1), node, labels, (sample.group(3) + " ").repeat(MINUTES) + sample.group(3));
    }

    private static List<String> run(String test) throws IOException, InterruptedException {
        String program = Programs.find("promtool").getPath();
        Path input = Files.writeString(Files.createTempFile("alerts", ".yml"), test);
        Path output = Files.createTempFile("alerts", ".out");
        Process promtool = new ProcessBuilder(program, "test", "rules", input.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean passed = promtool.waitFor(2, TimeUnit.MINUTES) && promtool.exitValue() == 0;
            String printed = Files.readString(output);
            List<String> firing = ALERT.matcher(printed)
                    .results()
                    .map(match -> match.group(1))
                    .distinct()
                    .sorted()
                    .toList();
            if (!passed && firing.isEmpty()) {
                throw new IOException("promtool could not evaluate the rules: " + printed);
            }
            return firing;
        } finally {
            promtool.destroy();
            Files.delete(input);
            Files.delete(output);
        }
    }

    private static Path ruleFile() {
        return Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
                .map(directory -> directory.resolve("dist/prometheus/prometheus-alerts.yml"))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow();
    }
}
