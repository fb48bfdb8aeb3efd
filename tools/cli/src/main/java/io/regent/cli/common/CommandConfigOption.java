package io.regent.cli.common;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.common.Printable;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code --command-config}, for every command that connects to a broker or to ZooKeeper. Not thread-safe. */
public final class CommandConfigOption {

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "A properties file with the TLS and login settings for a secured cluster: the keys of Kafka's"
                    + " clients, and a broker's zookeeper.* keys.")
    private Path file;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    /** Null until the file is read. */
    private ClientSettings settings;

    public boolean isGiven() {
        return file != null;
    }

    /**
     * The file's settings; empty without the option. The first call reads the file, which may be a pipe, and prints its
     * warnings.
     *
     * @throws CommandFailure naming the file and what is wrong with it
     */
    public Optional<ClientSettings> read() {
        if (file != null && settings == null) {
            settings = ClientSettings.read(
                    file, warning -> command.commandLine().getErr().println("Warning: " + Printable.of(warning)));
        }
        return Optional.ofNullable(settings);
    }
}
