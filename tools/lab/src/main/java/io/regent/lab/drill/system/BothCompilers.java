package io.regent.lab.drill.system;

import io.regent.local.node.BrokerJvm;
import io.regent.local.node.NodeLauncher;
import java.nio.file.Path;
import java.util.List;

/** Starts each node with both compilers of the JVM, as in production. Immutable; any thread. */
record BothCompilers(NodeLauncher launcher) implements NodeLauncher {
    @Override
    public String name() {
        return launcher.name();
    }

    @Override
    public List<String> zooKeeperCommand(Path properties) {
        return BrokerJvm.withBothCompilers(launcher.zooKeeperCommand(properties));
    }

    @Override
    public List<String> brokerCommand(Path properties) {
        return BrokerJvm.withBothCompilers(launcher.brokerCommand(properties));
    }
}
