package io.regent.it.conformance;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A field in which Regent differs from Apache Kafka.
 *
 * @param where the request and the title of its case, or "MBeans"
 * @param example what was sent, and to whom
 */
public record Difference(String where, String field, String kafka, String regent, String example) {
    /** The only field of a step that could not be run. It counts even if both clusters have it. */
    static final String FAILURE = "failure";

    private static final String MISSING = "(missing)";

    public static List<Difference> between(
            Script script, List<Map<String, String>> kafka, List<Map<String, String>> regent) {
        List<Difference> all = new ArrayList<>();
        for (int number = 0; number < script.steps().size(); number++) {
            Step step = script.steps().get(number);
            if (kafka.get(number).isEmpty() || regent.get(number).isEmpty()) {
                // Not sent by this user. If only one cluster has denied the user before, that is a difference of its
                // own.
                continue;
            }
            all.addAll(between(
                    step.api().name() + ": " + step.title(), step.toString(), kafka.get(number), regent.get(number)));
        }
        return all;
    }

    public static List<Difference> between(
            String where, String example, Map<String, String> kafka, Map<String, String> regent) {
        return Stream.concat(kafka.keySet().stream(), regent.keySet().stream())
                .distinct()
                .filter(field -> field.equals(FAILURE) || !Objects.equals(kafka.get(field), regent.get(field)))
                .sorted()
                .map(field -> new Difference(
                        where, field, kafka.getOrDefault(field, MISSING), regent.getOrDefault(field, MISSING), example))
                .toList();
    }

    /** One line for all differences that are alike, with the first of them. */
    public static String report(List<Difference> differences) {
        return differences.stream()
                .collect(Collectors.groupingBy(
                        each -> List.of(each.where, each.field.replaceAll("\\[.*?]", ""), each.kafka, each.regent),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .map(alike -> "\n" + alike.size() + " times " + alike.getFirst())
                .collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return "%s | %s | Kafka: %s | Regent: %s | %s".formatted(where, field, kafka, regent, example);
    }
}
