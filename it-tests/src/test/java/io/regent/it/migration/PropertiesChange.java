package io.regent.it.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * A change of a properties file that a step of docs/guide/kraft-migration.md tells the reader to make. So the test
 * makes the change that is documented.
 *
 * @param added lines of the page with {@code +} or no sign before the key
 * @param removed lines of the page with {@code -} before the key
 */
record PropertiesChange(Map<String, String> added, Map<String, String> removed) {

    private static final Path PAGE =
            Path.of(System.getProperty("regent.home", ".."), "docs", "guide", "kraft-migration.md");
    private static final Pattern LINE = Pattern.compile("(?m)^ {4}([+-]?)([a-z.]+)=(.*)$");

    /** The change in the section with this number. */
    static PropertiesChange ofStep(int number) throws IOException {
        // The inter-broker listener of a test's cluster is named PLAINTEXT.
        String page = Files.readString(PAGE).replace("BROKERS", "PLAINTEXT");
        int start = page.indexOf("\n### " + number + ". ");
        assertThat(start).as("step " + number + " in " + PAGE).isPositive();
        int end = page.indexOf("\n#", start + 1);
        Map<String, String> added = new HashMap<>();
        Map<String, String> removed = new HashMap<>();
        LINE.matcher(page.substring(start, end))
                .results()
                .forEach(line -> (line.group(1).equals("-") ? removed : added).put(line.group(2), line.group(3)));
        return new PropertiesChange(added, removed);
    }

    /** The change that undoes this one. */
    PropertiesChange undone() {
        return new PropertiesChange(/* added= */ removed, /* removed= */ added);
    }

    /**
     * Changes a file, or creates it.
     *
     * @param own values of this cluster, which replace the examples of the page
     */
    void apply(Path file, Map<String, String> own) throws IOException {
        Properties properties = new Properties();
        if (Files.exists(file)) {
            try (InputStream in = Files.newInputStream(file)) {
                properties.load(in);
            }
        }
        properties.keySet().removeAll(removed.keySet());
        added.forEach((key, example) -> properties.setProperty(key, own.getOrDefault(key, example)));
        try (Writer out = Files.newBufferedWriter(file)) {
            properties.store(out, null);
        }
    }
}
