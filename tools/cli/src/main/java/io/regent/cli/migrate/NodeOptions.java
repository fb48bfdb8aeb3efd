package io.regent.cli.migrate;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.disk.BrokerProperties;
import io.regent.broker.log.directory.DirectoryIdentity;
import io.regent.migration.KRaftNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that say which node of this host is meant. Filled by the command line; one thread. */
final class NodeOptions {
    /** Matches no directory, so the checks of the directories refuse. */
    private static final int UNKNOWN_ID = -1;

    @Option(
            names = "--controller",
            paramLabel = "ID",
            description = "The node is the dedicated controller with this id. FILE is then a copy of any broker's.")
    private Integer controller;

    @Option(
            names = "--metadata-dir",
            paramLabel = "DIR",
            description = "The directory for KRaft's metadata log (default for a broker: its first log directory).")
    private Path metadataDir;

    KRaftNode node(BrokerProperties old) throws IOException {
        Optional<Path> directory = Optional.ofNullable(metadataDir)
                .map(given -> given.toAbsolutePath().normalize());
        return controller == null
                ? broker(old, directory)
                : new KRaftNode(
                        controller,
                        List.of(),
                        directory.orElseThrow(() -> new CommandFailure("--controller needs --metadata-dir")));
    }

    static KRaftNode broker(BrokerProperties old, Optional<Path> metadataDir) throws IOException {
        Path first = old.logDirs().getFirst();
        int id =
                old.brokerId().orElse(DirectoryIdentity.brokerId(first.toFile()).orElse(UNKNOWN_ID));
        return new KRaftNode(id, old.logDirs(), metadataDir.orElse(first));
    }
}
