package io.regent.cli.backup;

import io.regent.admin.backup.Backup;
import io.regent.admin.backup.BackupFiles;
import io.regent.admin.backup.RestoreSteps;
import io.regent.admin.backup.ZnodeStore;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.ExecuteOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code regent backup begin}. */
@Command(name = "begin", description = "Step 1 of a restore: keep all nodes from starting until ZooKeeper is restored.")
final class BeginCommand implements Runnable {
    @Parameters(paramLabel = "BACKUP", description = "The file of \"regent backup create\".")
    private Path file;

    @Mixin
    private ExecuteOption execute;

    @Mixin
    private ClientOptions client;

    @Override
    public void run() {
        Backup backup = BackupFiles.readBackup(file);
        Output output = client.output();
        try (ZnodeStore store = Stores.ofStoppedCluster(client, output)) {
            new RestoreSteps(store, backup, execute.isGiven()).begin();
        }
        Instant takenAt = Instant.ofEpochMilli(backup.takenAtMs());
        output.result(
                List.of(
                        "The backup of cluster " + backup.clusterId() + " was taken at " + takenAt
                                + (backup.chroot().isEmpty()
                                        ? ", without a chroot."
                                        : ", in the chroot " + backup.chroot() + "."),
                        "No node " + (execute.isGiven() ? "can" : "could")
                                + " start until \"regent backup restore\" is complete.",
                        execute.isGiven()
                                ? "Now run \"regent backup logs\" on the host of each broker, or undo this with \"regent backup cancel\"."
                                : client.previewHint()),
                Document.of("clusterId", backup.clusterId())
                        .with("takenAt", takenAt)
                        .with("status", execute.isGiven() ? "begun" : ExecuteOption.PLANNED));
    }
}
