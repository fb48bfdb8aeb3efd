package io.regent.admin.backup;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.InputFile;
import io.regent.admin.disk.DurableFiles;
import io.regent.admin.output.Document;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Stores backups and listings as two JSON values, a header and the content, in gzip, which adds a checksum. Stateless.
 */
public final class BackupFiles {
    private static final String BACKUP = "backup";
    private static final String LISTING = "listing";
    private static final Map<String, Integer> FORMATS = Map.of(BACKUP, 1, LISTING, 3);
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    private BackupFiles() {}

    public static Backup readBackup(Path file) {
        return read(file, BACKUP, Backup.class);
    }

    public static Listing readListing(Path file) {
        return read(file, LISTING, Listing.class);
    }

    /** @throws CommandFailure if the file exists, since it may be the only good backup, or cannot be written */
    public static void requireNew(Path file) {
        DurableFiles.requireWritable(file);
        if (file.toFile().length() > 0) {
            throw new CommandFailure(file + " exists; delete it, or choose another name");
        }
    }

    public static void write(Path file, Backup backup) {
        write(file, BACKUP, backup);
    }

    public static void write(Path file, Listing listing) {
        write(file, LISTING, listing);
    }

    private static void write(Path file, String kind, Object content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            try (JsonGenerator json = JSON.createGenerator(new GZIPOutputStream(bytes))) {
                json.writeObject(Document.of("regent", kind).with("format", FORMATS.get(kind)));
                json.writeObject(content);
            }
            DurableFiles.write(file, bytes.toByteArray());
        } catch (IOException e) {
            throw new CommandFailure("cannot write " + file + ": " + DurableFiles.reason(e), e);
        }
    }

    private static <T> T read(Path file, String kind, Class<T> type) {
        if (Files.isDirectory(file.resolve("version-2")) || file.endsWith("version-2")) {
            throw new CommandFailure(file + " is a copy of ZooKeeper's own files. Start ZooKeeper with them, and"
                    + " run \"regent backup create\" to get a backup file");
        }
        InputFile.require(file);
        try (InputStream in = Files.newInputStream(file);
                JsonParser json = JSON.createParser(new GZIPInputStream(in))) {
            JsonNode header = JSON.readValue(json, JsonNode.class);
            if (!header.path("regent").asText().equals(kind)) {
                throw new CommandFailure(file + " is not a " + kind + " of \"regent backup\"");
            }
            int format = header.path("format").asInt();
            int newest = FORMATS.get(kind);
            if (format < 1 || format > newest) {
                throw new CommandFailure(
                        file + " has format " + format + ", but this version of Regent reads formats up to " + newest);
            }
            // An older format lacks the fields that were added since.
            T content = format == newest
                    ? JSON.readValue(json, type)
                    : JSON.reader()
                            .without(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                            .readValue(json, type);
            // Only reading to the end verifies the checksum.
            if (json.nextToken() != null) {
                throw new IOException("data after the end");
            }
            return content;
        } catch (FileSystemException e) {
            throw new CommandFailure("cannot read " + DurableFiles.reason(e), e);
        } catch (IOException e) {
            // The parser's message may quote a secret.
            throw new CommandFailure(file + " is truncated or damaged, or is not a " + kind + " of \"regent backup\"");
        }
    }
}
