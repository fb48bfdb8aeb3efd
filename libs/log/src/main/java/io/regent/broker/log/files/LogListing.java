package io.regent.broker.log.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegments;

/** The names in a log's directory at one moment. Loading consults them instead of asking the disk about each file. */
public record LogListing(File dir, Set<String> names) {
    /** Lists the directory, which is created if it is missing. */
    public static LogListing of(File dir) throws IOException {
        String[] names = dir.list();
        if (names == null) {
            Files.createDirectories(dir.toPath());
            names = dir.list();
        }
        if (names == null) {
            throw new IOException("Cannot list " + dir);
        }
        return new LogListing(dir, new LinkedHashSet<>(Arrays.asList(names)));
    }

    public boolean has(File file) {
        return names.contains(file.getName());
    }

    public List<File> endingIn(String suffix) {
        List<File> files = new ArrayList<>();
        for (String name : names) {
            if (name.endsWith(suffix)) {
                files.add(new File(dir, name));
            }
        }
        return files;
    }

    public NavigableSet<Long> baseOffsets() {
        NavigableSet<Long> offsets = new TreeSet<>();
        for (File file : endingIn(LogFileUtils.LOG_FILE_SUFFIX)) {
            String index = file.getName().replace(LogFileUtils.LOG_FILE_SUFFIX, LogFileUtils.INDEX_FILE_SUFFIX);
            if (names.contains(index) || file.isFile()) {
                offsets.add(LogFileUtils.offsetFromFile(file));
            }
        }
        return offsets;
    }

    /** The producer snapshots by their offsets. */
    public NavigableMap<Long, File> snapshots() {
        NavigableMap<Long, File> snapshots = new TreeMap<>();
        for (File file : endingIn(LogFileUtils.PRODUCER_SNAPSHOT_FILE_SUFFIX)) {
            snapshots.put(LogFileUtils.offsetFromFile(file), file);
        }
        return snapshots;
    }

    /** Whether there are other producer snapshots than those at the segments' starts, and one in the active segment. */
    public boolean hasStraySnapshots(LogSegments segments) {
        int within = 0;
        for (long offset : snapshots().keySet()) {
            if (offset > segments.activeSegment().baseOffset()) {
                within++;
            } else if (!segments.contains(offset)) {
                return true;
            }
        }
        return within > 1;
    }

    /** The base offset in a segment file's name, if it has one. */
    public static Optional<Long> baseOffset(File file) {
        try {
            return Optional.of(LogFileUtils.offsetFromFile(file));
        } catch (NumberFormatException | StringIndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }
}
