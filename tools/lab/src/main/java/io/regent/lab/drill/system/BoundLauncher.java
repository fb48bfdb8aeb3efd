package io.regent.lab.drill.system;

import io.regent.local.node.NodeLauncher;
import io.regent.local.process.Processes;
import java.nio.file.Path;
import java.util.List;

/** Starts each node as a {@link Processes#bound bound} process. Immutable; any thread. */
public record BoundLauncher(NodeLauncher launcher) implements NodeLauncher {
    @Override
    public String name() {
        return launcher.name();
    }

    @Override
    public List<String> zooKeeperCommand(Path properties) {
        return Processes.bound(launcher.zooKeeperCommand(properties));
    }

    @Override
    public List<String> brokerCommand(Path properties) {
        return Processes.bound(launcher.brokerCommand(properties));
    }
}
