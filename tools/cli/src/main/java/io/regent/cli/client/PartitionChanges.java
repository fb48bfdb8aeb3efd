package io.regent.cli.client;

import com.google.common.base.CaseFormat;
import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.output.Cells;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.admin.output.TextTable;
import io.regent.admin.topics.Selection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * What a command would do, or has done, to each of several partitions. One failure does not hide the other results. One
 * thread.
 */
public final class PartitionChanges {
    private static final String STATUS = "status";

    private final Map<TopicPartition, Map<String, Object>> rows = new TreeMap<>(Selection.BY_NAME);
    private final Map<TopicPartition, String> errors = new TreeMap<>(Selection.BY_NAME);

    /**
     * @param facts the fields of the JSON object, in the order of the columns of the table. All partitions have the
     *     same ones
     */
    public void add(TopicPartition partition, boolean isNeeded, Map<String, ?> facts) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("topic", partition.topic());
        row.put("partition", partition.partition());
        row.putAll(facts);
        row.put(STATUS, isNeeded ? ExecuteOption.PLANNED : "unchanged");
        rows.put(partition, row);
    }

    public void set(TopicPartition partition, String field, Object value) {
        rows.get(partition).put(field, value);
    }

    public void fail(TopicPartition partition, String reason) {
        set(partition, STATUS, "failed");
        errors.put(partition, reason);
    }

    public Set<TopicPartition> planned() {
        return Set.copyOf(Maps.filterValues(rows, row -> row.get(STATUS).equals(ExecuteOption.PLANNED))
                .keySet());
    }

    /** @param await waits for the change of a planned partition, and throws {@link CommandFailure} if it has failed */
    public void complete(String status, Consumer<TopicPartition> await) {
        for (TopicPartition partition : planned()) {
            try {
                await.accept(partition);
                set(partition, STATUS, status);
            } catch (CommandFailure e) {
                fail(partition, e.getMessage());
            }
        }
    }

    /** Returns the exit code. */
    public int print(ClientOptions options, String title, List<String> warnings) {
        List<String> lines = new ArrayList<>(lines(title, warnings));
        if (!planned().isEmpty()) {
            lines.addAll(List.of("", options.previewHint()));
        }
        options.output().result(lines, document(warnings));
        errors().stream().limit(Output.MAX_LISTED).forEach(options::warn);
        return Output.exitCode(errors.isEmpty());
    }

    public List<String> errors() {
        return List.copyOf(errors.values());
    }

    public List<String> lines(String title, List<String> warnings) {
        return Cells.paragraphs(Stream.of(List.of(title), table(), warnings).filter(lines -> !lines.isEmpty()));
    }

    public Document document(List<String> warnings) {
        var documents = Maps.transformEntries(
                rows,
                (partition, row) -> new Document().with(row).with("error", Optional.ofNullable(errors.get(partition))));
        return Document.of("partitions", documents.values()).with("warnings", warnings);
    }

    private List<String> table() {
        if (rows.isEmpty()) {
            return List.of();
        }
        TextTable table = new TextTable(rows.values().iterator().next().keySet().stream()
                .map(field -> CaseFormat.LOWER_CAMEL
                        .to(CaseFormat.UPPER_UNDERSCORE, field)
                        .replace('_', '-'))
                .toArray(String[]::new));
        rows.values()
                .forEach(row -> table.row(
                        row.values().stream().map(PartitionChanges::cell).toArray(String[]::new)));
        return table.lines();
    }

    private static String cell(Object value) {
        return value instanceof Optional<?> optional
                ? optional.map(Object::toString).orElse(Cells.NONE)
                : value.toString();
    }
}
