package io.regent.migration;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import io.regent.broker.log.directory.DirectoryIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The file that {@code apply} writes to each directory before it changes anything, and that {@code undo} deletes last.
 * Immutable.
 *
 * @param export the id of the export
 * @param snapshot the path of the node's snapshot
 * @param properties the path of its new properties
 * @param propertiesHash of their content
 * @param formerIdentity the text of the directory's {@code meta.properties}; empty if it had none
 * @param formerFiles by name, the text of a log directory's clean-shutdown marker and checkpoints
 * @param marker the text of the clean-shutdown marker that {@code apply} writes
 */
record Journal(
        String export,
        int nodeId,
        String snapshot,
        String properties,
        String propertiesHash,
        String formerIdentity,
        SortedMap<String, String> formerFiles,
        String marker) {
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    static Path file(Path directory) {
        return directory.resolve(DirectoryIdentity.MIGRATION_JOURNAL);
    }

    static Optional<Journal> read(Path directory) throws IOException {
        if (!Files.exists(file(directory))) {
            return Optional.empty();
        }
        try {
            ObjectNode fields = JSON.readValue(Files.readAllBytes(file(directory)), ObjectNode.class);
            if (!fields.has("marker")) {
                // An earlier release has prepared the directory, and has left these files alone.
                fields.put("marker", "").putObject("formerFiles");
            }
            return Optional.of(JSON.treeToValue(fields, Journal.class));
        } catch (JsonProcessingException e) {
            throw new IOException(file(directory) + " cannot be parsed", e);
        }
    }

    byte[] encode() throws IOException {
        return JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(this);
    }

    static String hash(byte[] content) {
        return Hashing.sha256().hashBytes(content).toString();
    }
}
