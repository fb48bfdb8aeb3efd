package io.regent.cli.client;

import com.google.common.collect.ImmutableMap;
import io.regent.cli.operations.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What a command has done to each of several topics. One failure does not hide the other results. One thread. */
final class TopicOutcomes {
    private final List<String> lines = new ArrayList<>();
    private final List<Map<String, Object>> documents = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    void add(String topic, String status, String line, Map<String, ?> details) {
        lines.add(line);
        documents.add(ImmutableMap.<String, Object>builder()
                .put("name", topic)
                .put("status", status)
                .putAll(details)
                .buildOrThrow());
    }

    void fail(String topic, String reason) {
        failures.add(reason);
        documents.add(ImmutableMap.of("name", topic, "status", "failed", "error", reason));
    }

    /** Returns the exit code. */
    int print(ClientOptions options) {
        options.output().result(lines, Map.of("topics", documents));
        failures.forEach(options::warn);
        return Output.exitCode(failures.isEmpty());
    }
}
