package io.regent.cli.backup;

import io.regent.admin.backup.Backup;
import io.regent.admin.backup.BackupFiles;
import io.regent.admin.backup.Listing;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Parameters;

/** The backup and the listings of a restore. Filled by the command line; one thread. */
final class RestoreFiles {
    @Parameters(index = "0", paramLabel = "BACKUP", description = "The file of \"regent backup create\".")
    private Path backup;

    @Parameters(
            index = "1..*",
            paramLabel = "LISTING",
            description = "The files of \"regent backup logs\", one for each broker.")
    private List<Path> listings = new ArrayList<>();

    Backup backup() {
        return BackupFiles.readBackup(backup);
    }

    List<Listing> listings() {
        return listings.stream().map(BackupFiles::readListing).toList();
    }
}
