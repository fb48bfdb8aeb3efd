package io.regent.it.conformance;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.apache.kafka.common.protocol.ApiMessage;
import org.awaitility.Awaitility;

/** Sends the requests of scripts to one cluster. What a script keeps, later ones can use. One thread at a time. */
public final class ScriptClient implements AutoCloseable {
    /** Every client repeats a request after these, and only timing decides who gets them. */
    private static final Set<String> PASSING = Set.of("COORDINATOR_LOAD_IN_PROGRESS", "CONCURRENT_TRANSACTIONS");

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    /** After one wait in vain the test has failed. The rest runs to show more differences, and must not take hours. */
    private static final Duration TIMEOUT_AFTER_FAILURE = Duration.ofSeconds(2);

    private final Map<Integer, Integer> ports;
    private final Variables variables;
    private final Map<Integer, Wire> wires = new HashMap<>();
    private final Deque<Wire> waiting = new ArrayDeque<>();
    private Duration timeout;

    /** @param ports by broker id */
    public ScriptClient(Map<Integer, Integer> ports, Path directory, Duration timeout) {
        this.ports = ports;
        this.variables = new Variables(ports, directory);
        this.timeout = timeout;
    }

    /** The fields of each step's response. */
    public List<Map<String, String>> run(Script script) {
        List<Map<String, String>> answers = new ArrayList<>();
        for (Step step : script.steps()) {
            try {
                answers.add(run(step));
            } catch (IOException | RuntimeException e) {
                timeout = TIMEOUT_AFTER_FAILURE;
                answers.add(Map.of(Difference.FAILURE, e.toString()));
            }
        }
        return answers;
    }

    private Map<String, String> run(Step step) throws IOException {
        if (step.has("later")) {
            waiting.add(send(step));
            wires.remove(step.broker());
            return Map.of();
        }
        if (step.has("collect")) {
            try (Wire wire = waiting.remove()) {
                return compared(step, wire.receive());
            }
        }
        if (step.has("unanswered")) {
            return Map.of("connection", send(step).isServed() ? "open" : "closed");
        }
        Optional<ApiMessage> first = send(step).receive();
        return compared(
                step,
                isAwaited(step, first)
                        ? first
                        : Awaitility.await()
                                .pollInSameThread()
                                .dontCatchUncaughtExceptions()
                                .pollInterval(POLL_INTERVAL)
                                .atMost(timeout)
                                .until(() -> send(step).receive(), next -> isAwaited(step, next)));
    }

    private Wire send(Step step) throws IOException {
        Wire wire = wires.get(step.broker());
        if (wire == null || wire.isClosed()) {
            wire = new Wire(ports.get(step.broker()), timeout);
            wires.put(step.broker(), wire);
        }
        wire.send(
                step.api(),
                step.version(),
                RequestBodies.of(
                        step.api(),
                        step.version(),
                        variables.resolve(step.defaults()),
                        variables.resolve(step.fields())));
        return wire;
    }

    private static boolean isAwaited(Step step, Optional<ApiMessage> response) {
        Map<String, String> fields = fields(step, response, (name, value) -> value);
        return fields.values().stream().noneMatch(PASSING::contains)
                && step.pairs("until").entrySet().stream()
                        .allMatch(wanted -> valuesOf(wanted.getKey(), fields).equals(List.of(wanted.getValue())));
    }

    private Map<String, String> compared(Step step, Optional<ApiMessage> response) {
        step.pairs("keep")
                .forEach((name, field) -> variables.keep(
                        name,
                        field,
                        valuesOf(field, fields(step, response, (any, value) -> value))
                                .getFirst()));
        Map<String, String> fields = new HashMap<>(fields(step, response, variables::mask));
        for (String ignored : step.words("ignore")) {
            fields.keySet().removeIf(path -> path.contains(ignored));
        }
        return fields;
    }

    private static Map<String, String> fields(Step step, Optional<ApiMessage> response, BinaryOperator<String> mask) {
        return response.map(message -> ResponseFields.of(message, step.version(), mask))
                .orElse(Map.of("connection", "closed"));
    }

    private static List<String> valuesOf(String name, Map<String, String> fields) {
        return fields.keySet().stream()
                .filter(path -> path.equals(name) || path.endsWith("." + name))
                .map(fields::get)
                .distinct()
                .toList();
    }

    @Override
    public void close() throws IOException {
        waiting.addAll(wires.values());
        for (Wire wire : waiting) {
            wire.close();
        }
    }
}
