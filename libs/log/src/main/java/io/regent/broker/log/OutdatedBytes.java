package io.regent.broker.log;

import io.regent.broker.log.files.LogListing;
import io.regent.common.HealthFinding;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;

/**
 * The files of one log that {@code SegmentOverlapResolver} has set aside, such as {@code outdated-bytes-100}. The
 * number is the base offset of the later of the two segments. No broker reads these files, and only retention or an
 * operator removes them. Any thread may call it. A log without such a file costs no I/O.
 */
public final class OutdatedBytes {
    private static final HealthFinding.Kind SET_ASIDE = new HealthFinding.Kind(
            "segments-overlapped",
            "{} found overlapping segments in partition {}, and has set aside {}; check the records, and then delete what was set aside");

    private static final String PREFIX = "outdated-bytes-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "\\d{1,18}(\\.\\d+)?");

    private final SegmentStore store;
    private final Set<String> names = new ConcurrentSkipListSet<>();

    OutdatedBytes(SegmentStore store) {
        this.store = store;
    }

    /** Whether this is the name of such a file. */
    public static boolean isName(String name) {
        return name.startsWith(PREFIX) && NAME.matcher(name).matches();
    }

    /** Returns a name that no file has yet. A second file for the same offset ends in {@code .2}. */
    public static Path unusedFile(File dir, long baseOffset) {
        Path file = dir.toPath().resolve(PREFIX + baseOffset);
        for (int number = 2; Files.exists(file); number++) {
            file = dir.toPath().resolve(PREFIX + baseOffset + "." + number);
        }
        return file;
    }

    void load(LogListing listing) {
        listing.names().stream().filter(OutdatedBytes::isName).forEach(names::add);
    }

    /** Deletes each file whose offsets were spanned by a segment that has left the log. */
    void applyRetention() throws IOException {
        for (String name : List.copyOf(names)) {
            long offset = Long.parseLong(name.substring(PREFIX.length()).replaceFirst("\\..*", ""));
            if (offset < store.segments().firstSegmentBaseOffset().orElse(0)) {
                Files.deleteIfExists(store.dir().toPath().resolve(name));
                names.remove(name);
            }
        }
    }

    /** Forgets the files that an operator has removed. */
    public void forgetRemoved() {
        names.removeIf(name -> Files.notExists(store.dir().toPath().resolve(name)));
    }

    /** Names the files, if there are any. Never blocks. */
    public Optional<HealthFinding> warning(String broker) {
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(SET_ASIDE
                        .of(broker, store.topicPartition().partition(), String.join(", ", names))
                        .withTopics(List.of(store.topicPartition().topic())));
    }
}
