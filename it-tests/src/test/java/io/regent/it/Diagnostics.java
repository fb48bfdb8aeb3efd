package io.regent.it;

import com.google.common.base.Ascii;
import io.regent.cli.cluster.LocalCluster;
import io.regent.cli.cluster.NodeName;
import io.regent.cli.common.CommandFailure;
import io.regent.cli.common.Processes;
import io.regent.cli.node.ProcessState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Saves the logs and thread dumps of a failed test's brokers, and summarizes them for a CI server that keeps only the
 * test's message.
 */
record Diagnostics(LocalCluster cluster) {
    private static final Path JSTACK = Path.of(System.getProperty("java.home"), "bin", "jstack");
    private static final int SHOWN_WARNINGS = 3;
    private static final int SHOWN_DEADLOCK_LINES = 25;
    private static final int SHOWN_LINE_LENGTH = 300;

    /**
     * Returns the last warnings of each broker, and any deadlock. A failure to save is part of the text, so that it
     * hides no other.
     */
    String saveTo(Path directory) {
        List<String> summary =
                new ArrayList<>(List.of("The brokers' logs and thread dumps are in " + directory.toAbsolutePath()));
        for (NodeName broker : cluster.brokers()) {
            summary.add(broker.displayName() + ":");
            try {
                Files.createDirectories(directory);
                summary.addAll(saveLog(broker, directory.resolve(broker + ".log")));
                if (cluster.stateOf(broker) == ProcessState.RUNNING) {
                    summary.addAll(saveThreads(broker, directory.resolve(broker + ".threads")));
                }
            } catch (IOException | CommandFailure e) {
                summary.add("Saving failed: " + e);
            }
        }
        return summary.stream()
                .map(line -> Ascii.truncate(line, SHOWN_LINE_LENGTH, "..."))
                .collect(Collectors.joining("\n  "));
    }

    private List<String> saveLog(NodeName broker, Path copy) throws IOException {
        Files.copy(cluster.files().log(broker), copy, StandardCopyOption.REPLACE_EXISTING);
        List<String> warnings = Files.readAllLines(copy).stream()
                .filter(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                .toList();
        return warnings.subList(Math.max(0, warnings.size() - SHOWN_WARNINGS), warnings.size());
    }

    private List<String> saveThreads(NodeName broker, Path dump) throws IOException {
        List<String> command = List.of(JSTACK.toString(), Long.toString(cluster.pidOf(broker)));
        Processes.run(command, Map.of(), dump, Processes.UTILITY_TIMEOUT);
        return Files.readAllLines(dump).stream()
                .dropWhile(line -> !line.contains("Java-level deadlock"))
                .filter(line -> !line.isBlank())
                .limit(SHOWN_DEADLOCK_LINES)
                .toList();
    }
}
