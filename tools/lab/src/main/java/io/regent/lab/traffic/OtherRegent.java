package io.regent.lab.traffic;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.paired.Servers;
import io.regent.local.node.NodeLauncher;
import io.regent.local.node.RegentLauncher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Starts the nodes of another version of Regent by its own script. Immutable; any thread.
 *
 * @param script its {@code bin/regent}
 */
record OtherRegent(Path script) implements NodeLauncher {

    /** @throws CommandFailure when the directory is neither a package nor a clone */
    static OtherRegent in(Path home) {
        Path script = home.toAbsolutePath().normalize().resolve("bin/regent");
        if (!Files.isExecutable(script)) {
            throw new CommandFailure("there is no bin/regent in " + home);
        }
        return new OtherRegent(script);
    }

    @Override
    public String name() {
        return "Regent in " + script.getParent().getParent();
    }

    @Override
    public List<String> zooKeeperCommand(Path properties) {
        return new RegentLauncher().zooKeeperCommand(properties);
    }

    @Override
    public List<String> brokerCommand(Path properties) {
        String options = System.getenv().getOrDefault("REGENT_JVM_OPTS", "") + " " + Servers.JVM_OPTION;
        return List.of(
                "env",
                "REGENT_JVM_OPTS=" + options,
                script.toString(),
                "broker",
                properties.toAbsolutePath().toString());
    }
}
