package io.regent.it.conformance;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.awaitility.Awaitility;

/** Sends the requests of scripts to one cluster. What a script keeps, later ones can use. One thread at a time. */
public final class ScriptClient implements AutoCloseable {
    /** Every client repeats a request after these, and only timing decides who gets them. */
    private static final Set<String> PASSING = Set.of("COORDINATOR_LOAD_IN_PROGRESS", "CONCURRENT_TRANSACTIONS");

    private static final String DENIED = "_AUTHORIZATION_FAILED";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    /** After one wait in vain the test has failed. The rest runs to show more differences, and must not take hours. */
    private static final Duration TIMEOUT_AFTER_FAILURE = Duration.ofSeconds(2);

    private final Map<Integer, Integer> ports;
    private final Variables variables;
    private final Optional<String> user;
    private final Map<Integer, Wire> wires = new HashMap<>();
    private final Deque<Wire> waiting = new ArrayDeque<>();
    private Duration timeout;

    /** @param ports by broker id */
    public ScriptClient(Map<Integer, Integer> ports, Path directory, Duration timeout) {
        this(ports, new Variables(ports, directory), Optional.empty(), timeout);
    }

    /** @param user who logs in on each connection */
    ScriptClient(Map<Integer, Integer> ports, Variables variables, Optional<String> user, Duration timeout) {
        this.ports = ports;
        this.variables = variables;
        this.user = user;
        this.timeout = timeout;
    }

    /** The fields of each step's response. */
    public List<Map<String, String>> run(Script script) {
        return script.steps().stream().map(this::responseTo).toList();
    }

    Map<String, String> responseTo(Step step) {
        try {
            return run(step);
        } catch (IOException | RuntimeException e) {
            timeout = TIMEOUT_AFTER_FAILURE;
            return Map.of(Difference.FAILURE, e.toString());
        }
    }

    /** Whether a response denies the request or one of its items. */
    static boolean isDenial(Map<String, String> fields) {
        return fields.values().stream().anyMatch(value -> value.endsWith(DENIED));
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
        Optional<Object> first = send(step).receive();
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
            if (user.isPresent()) {
                wire.logIn(user.get());
            }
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

    private static boolean isAwaited(Step step, Optional<Object> response) {
        Map<String, String> fields = fields(step, response, (name, value) -> value);
        boolean reached = step.pairs("until").entrySet().stream()
                .allMatch(wanted -> allMatch(valuesOf(wanted.getKey(), fields), wanted.getValue()));
        return fields.values().stream().noneMatch(PASSING::contains)
                && (reached || (isDenial(fields) && !step.has("as")));
    }

    private static boolean allMatch(List<String> values, String wanted) {
        return !values.isEmpty()
                && values.stream().allMatch(KnownDifferences.glob(wanted).asMatchPredicate());
    }

    private Map<String, String> compared(Step step, Optional<Object> response) {
        Map<String, String> sent = step.has("keep") ? fields(step, response, (any, value) -> value) : Map.of();
        if (step.has("as") || !isDenial(sent)) {
            step.pairs("keep")
                    .forEach((name, field) ->
                            variables.keep(name, field, valuesOf(field, sent).getFirst()));
        }
        Map<String, String> fields = new HashMap<>(fields(step, response, variables::mask));
        for (String ignored : step.words("ignore")) {
            fields.entrySet()
                    .removeIf(field -> field.getKey().contains(ignored)
                            && !field.getValue().endsWith(DENIED));
        }
        return fields;
    }

    private static Map<String, String> fields(Step step, Optional<Object> response, BinaryOperator<String> mask) {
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
