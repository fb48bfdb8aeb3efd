package io.regent.it.storage.mishap;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import com.google.common.base.Splitter;
import io.regent.it.storage.mishap.Outcome.Fact;
import io.regent.it.storage.mishap.Outcome.Reading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The outcomes of one product, in a file that outlasts the run. A line begins with its row's description, so that a
 * changed row finds no outcome. Any thread may call it.
 */
final class Results {
    private final Path file;
    private final Map<String, String> lines = new TreeMap<>();

    Results(Path file) throws IOException {
        this.file = file;
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                String[] fields = line.split("\t", 2);
                lines.put(fields[0], fields[1]);
            }
        }
    }

    synchronized Optional<Outcome> of(Row row) {
        return Optional.ofNullable(lines.get(keyOf(row))).map(Results::parse);
    }

    /** Forgets the outcomes of rows that are about to run, so that a failed run cannot pass with older ones. */
    synchronized void forget(List<Row> rows) throws IOException {
        rows.forEach(row -> lines.remove(keyOf(row)));
        write();
    }

    synchronized void add(Map<Row, Outcome> outcomes) throws IOException {
        outcomes.forEach((row, outcome) -> lines.put(keyOf(row), format(outcome)));
        write();
    }

    private void write() throws IOException {
        Files.write(
                file,
                lines.entrySet().stream()
                        .map(line -> line.getKey() + "\t" + line.getValue())
                        .toList());
    }

    private static String keyOf(Row row) {
        return Row.words(row.scene()) + ": " + row.title();
    }

    private static String format(Outcome outcome) {
        return String.join(
                "\t",
                format(outcome.java()),
                format(outcome.librdkafka()),
                format(outcome.kept()),
                outcome.facts().stream().map(Fact::name).collect(joining(" ")));
    }

    private static String format(Reading reading) {
        return "%s %d %d %b %d"
                .formatted(
                        format(reading.records()),
                        reading.wrong(),
                        reading.errors(),
                        reading.reachedEnd(),
                        reading.seconds());
    }

    private static String format(BitSet records) {
        return HexFormat.of().formatHex(records.toByteArray());
    }

    private static Outcome parse(String line) {
        List<String> fields = Splitter.on('\t').splitToList(line);
        return new Outcome(
                parseReading(fields.get(0)),
                parseReading(fields.get(1)),
                parseRecords(fields.get(2)),
                Splitter.on(' ')
                        .omitEmptyStrings()
                        .splitToStream(fields.get(3))
                        .map(Fact::valueOf)
                        .collect(toSet()));
    }

    private static Reading parseReading(String text) {
        List<String> fields = Splitter.on(' ').splitToList(text);
        return new Reading(
                parseRecords(fields.get(0)),
                Integer.parseInt(fields.get(1)),
                Integer.parseInt(fields.get(2)),
                Boolean.parseBoolean(fields.get(3)),
                Integer.parseInt(fields.get(4)));
    }

    private static BitSet parseRecords(String hex) {
        return BitSet.valueOf(HexFormat.of().parseHex(hex));
    }
}
