package io.regent.cli.common;

import java.util.List;

/** A service by which another module adds subcommands to {@code regent}. */
public interface CommandProvider {
    /** New instances of picocli commands, in the order of the help. */
    List<Object> commands();

    /** The same for the subcommands of {@code regent cluster}. */
    List<Object> clusterCommands();
}
