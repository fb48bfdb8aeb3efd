package io.regent.migration;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.InputFile;
import io.regent.admin.disk.DurableFiles;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.metadata.FeatureLevelRecord;

/**
 * The file that goes from ZooKeeper to all hosts: a ZIP archive of a header in JSON and a KRaft snapshot. Immutable.
 */
public final class Export {
    private static final int FORMAT = 1;
    private static final String HEADER = "export.json";
    private static final String SNAPSHOT = "metadata.checkpoint";
    private static final int ID_LENGTH = 16;
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    /**
     * @param zxid also the end offset of the snapshot, so that KRaft can tell a later export from an earlier one, and
     *     the epoch of the brokers in it
     * @param fingerprint see {@link StoredCluster#fingerprint}
     * @param listenerSettings see {@link MetadataRecords#listenerSettings}
     */
    public record Header(
            int format,
            String clusterId,
            long zxid,
            String fingerprint,
            Quorum quorum,
            SortedMap<String, Map<String, String>> listenerSettings) {}

    private final Header header;
    private final byte[] checkpoint;
    private final Snapshot snapshot;

    private Export(Header header, byte[] checkpoint, Snapshot snapshot) {
        this.header = header;
        this.checkpoint = checkpoint;
        this.snapshot = snapshot;
    }

    public static Export of(StoredCluster cluster, MetadataRecords records, Quorum quorum) {
        return new Export(
                new Header(
                        FORMAT,
                        cluster.id(),
                        cluster.zxid(),
                        cluster.fingerprint(),
                        quorum,
                        records.listenerSettings()),
                records.snapshot().encode(),
                records.snapshot());
    }

    /** @throws CommandFailure unless the file is a complete export */
    public static Export read(Path file) {
        InputFile.require(file);
        try (ZipInputStream zip = new ZipInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            JsonNode header = JSON.readTree(entry(zip, HEADER));
            if (header.path("format").asInt() != FORMAT) {
                throw new CommandFailure(
                        file + " was exported by another version of Regent; use one version for all steps");
            }
            byte[] checkpoint = entry(zip, SNAPSHOT);
            return new Export(JSON.treeToValue(header, Header.class), checkpoint, Snapshot.decode(checkpoint));
        } catch (FileSystemException e) {
            throw new CommandFailure("cannot read " + DurableFiles.reason(e), e);
        } catch (IOException | KafkaException | IllegalArgumentException e) {
            throw new CommandFailure(
                    file + " is damaged, or was not written by \"regent migrate export\"; copy the export again", e);
        }
    }

    /** Reading an entry to its end checks its CRC. */
    private static byte[] entry(ZipInputStream zip, String name) throws IOException {
        ZipEntry entry = zip.getNextEntry();
        if (entry == null || !entry.getName().equals(name)) {
            throw new IOException(name + " is missing");
        }
        return zip.readAllBytes();
    }

    public byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry(HEADER));
            zip.write(JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(header));
            zip.putNextEntry(new ZipEntry(SNAPSHOT));
            zip.write(checkpoint);
        }
        return bytes.toByteArray();
    }

    /**
     * Nodes fit together if they were prepared from exports with the same id. The snapshot also depends on a broker's
     * file, which the fingerprint does not cover. An old export keeps the id that is in its journals.
     */
    public String id() {
        Quorum quorum = header.quorum();
        return Hashing.sha256()
                .newHasher()
                .putUnencodedChars(
                        String.join(" ", header.fingerprint(), quorum.toString(), quorum.listener(), quorum.password()))
                .putBytes(isOld() ? new byte[0] : checkpoint)
                .hash()
                .toString()
                .substring(0, ID_LENGTH);
    }

    /** Whether it is from Regent 0.9.0, which exported ISRs instead of eligible leader replicas. */
    public boolean isOld() {
        return snapshot.all(FeatureLevelRecord.class)
                .noneMatch(feature -> feature.name().equals(MetadataRecords.ELIGIBLE_LEADERS));
    }

    /** The fingerprint of an old export is a hash of other records, so only its transaction id can be compared. */
    public boolean isCurrent(StoredCluster cluster) {
        return isOld() ? cluster.zxid() == header.zxid() : cluster.fingerprint().equals(header.fingerprint());
    }

    public Header header() {
        return header;
    }

    public Snapshot snapshot() {
        return snapshot;
    }

    /** The snapshot as Kafka stores it. The caller must not modify it. */
    byte[] checkpoint() {
        return checkpoint;
    }
}
