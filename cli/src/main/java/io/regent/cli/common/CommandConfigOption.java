package io.regent.cli.common;

import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** {@code --command-config}, for every command that connects to a broker or to ZooKeeper. Not thread-safe. */
public final class CommandConfigOption {

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "A properties file with the TLS and login settings for a secured cluster: the keys of Kafka's"
                    + " clients, and a broker's zookeeper.* keys.")
    private Path file;

    public boolean isGiven() {
        return file != null;
    }

    /**
     * The file's settings; empty without the option.
     *
     * @throws CommandFailure naming the file and what is wrong with it
     */
    public Optional<ClientSettings> read() {
        return Optional.ofNullable(file).map(ClientSettings::read);
    }
}
