package io.regent.lab.drill.system;

import io.regent.local.node.NodeLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Starts brokers that write the report of the container's in-sync probe, and reads it. Immutable; any thread. */
record ProbedLauncher(NodeLauncher launcher) implements NodeLauncher {
    @Override
    public String name() {
        return launcher.name();
    }

    @Override
    public List<String> zooKeeperCommand(Path properties) {
        return launcher.zooKeeperCommand(properties);
    }

    @Override
    public List<String> brokerCommand(Path properties) {
        String variable = "REGENT_PROBES_DIR=" + properties.toAbsolutePath().getParent();
        return Stream.concat(Stream.of("env", variable), launcher.brokerCommand(properties).stream())
                .toList();
    }

    /** Returns whether this process, and not an earlier one with these properties, reports that it is in sync. */
    static boolean passes(Path properties, long pid) {
        try {
            return Files.readString(properties.resolveSibling("regent-in-sync")).startsWith(pid + " healthy ");
        } catch (IOException e) {
            return false;
        }
    }
}
