package io.regent.cli.replicas;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/** Writes the command that the user may run next. Stateless. */
final class CommandLines {
    private static final List<String> CLUSTER_OPTIONS = List.of("--zookeeper", "--dir", "--command-config");
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+=:,./-]+");

    private CommandLines() {}

    /** {@code regent replicas} with these words, for the same cluster as the running command. */
    static String replicas(CommandSpec running, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        for (String name : CLUSTER_OPTIONS) {
            running.findOption(name).originalStringValues().forEach(value -> all.addAll(List.of(name, value)));
        }
        return all.stream().map(CommandLines::quoted).collect(Collectors.joining(" ", "regent replicas ", ""));
    }

    private static String quoted(String word) {
        return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
