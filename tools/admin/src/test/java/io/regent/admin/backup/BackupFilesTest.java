package io.regent.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFilesTest {
    @TempDir
    Path directory;

    @Test
    void aListingSaysWhichLogsAreOffloaded() throws IOException {
        assertThat(written(log(0, false), log(1, true))).contains("\"format\":3");
    }

    private String written(Listing.Log... logs) throws IOException {
        Listing listing = new ObjectMapper().convertValue(Map.of("logs", List.of(logs)), Listing.class);
        Path file = directory.resolve("listing");
        BackupFiles.write(file, listing);
        assertThat(BackupFiles.readListing(file).logs()).containsExactly(logs);
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            return Utils.utf8(in.readAllBytes());
        }
    }

    private static Listing.Log log(int partition, boolean offloaded) {
        return new Listing.Log("t", partition, "", 3, 7, 0, 0, false, 0, List.of(), offloaded);
    }
}
