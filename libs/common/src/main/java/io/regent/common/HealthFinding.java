package io.regent.common;

import java.util.Arrays;
import java.util.List;

/**
 * Something that is wrong with a node or its cluster. It stays a value until a command, the live page or a log calls
 * {@link #sentence}. Immutable.
 *
 * @param values what distinguishes this finding from others of its kind. Every client that has logged in may read them
 * @param topics the topics concerned, which only a client that may describe them receives
 * @param clients the clients that are the cause, which only a client that may describe the cluster receives
 */
public record HealthFinding(Kind kind, List<String> values, List<String> topics, List<String> clients) {
    private static final int NAMED_TOPICS = 10;

    /**
     * A kind of finding. Its source declares it as a constant.
     *
     * @param code stable, for scripts: lower case with hyphens
     * @param wording one line, with {@code {}} in the place of each value
     */
    public record Kind(String code, String wording) {
        public HealthFinding of(Object... values) {
            return new HealthFinding(
                    this, Arrays.stream(values).map(String::valueOf).toList(), List.of(), List.of());
        }
    }

    public HealthFinding {
        values = List.copyOf(values);
        topics = topics.stream().distinct().sorted().toList();
        clients = List.copyOf(clients);
    }

    public String code() {
        return kind.code();
    }

    /** Returns the place of this finding's entry in the manual, relative to the directory that holds {@code docs}. */
    public String runbook() {
        return "docs/guide/runbook.md#" + code();
    }

    public HealthFinding withTopics(List<String> names) {
        return new HealthFinding(kind, values, names, clients);
    }

    public HealthFinding withClients(List<String> names) {
        return new HealthFinding(kind, values, topics, names);
    }

    public static List<String> sentences(List<HealthFinding> findings) {
        return findings.stream().map(HealthFinding::sentence).toList();
    }

    public String sentence() {
        String[] parts = kind.wording().split("\\{}", values.size() + 1);
        StringBuilder text = new StringBuilder(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            text.append(values.get(i - 1)).append(parts[i]);
        }
        if (!topics.isEmpty()) {
            int named = Math.min(topics.size(), NAMED_TOPICS);
            text.append(topics.size() == 1 ? " (topic " : " (topics ")
                    .append(String.join(", ", topics.subList(0, named)))
                    .append(named < topics.size() ? " and " + (topics.size() - named) + " more)" : ")");
        }
        if (!clients.isEmpty()) {
            text.append(" Most new ones come from ")
                    .append(String.join(", ", clients))
                    .append('.');
        }
        return text.toString();
    }
}
