package io.regent.broker.log;

import io.regent.broker.log.files.LogListing;
import io.regent.common.HealthFinding;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/**
 * The subdirectory in which Regent 1.3.0 kept a follower's segments while it copied the log again. It may hold the last
 * copy of records, so only an operator reads or removes it. Any thread may call it. A log without it costs no I/O.
 */
public final class PreviousCopy {
    public static final String NAME = "previous-copy";

    private static final HealthFinding.Kind KEPT = new HealthFinding.Kind(
            "previous-copy",
            "{} has old segments of partition {} in the subdirectory previous-copy, which may be the last copy of some records; see docs/guide/damage.md");

    private final SegmentStore store;
    private volatile boolean isKept;

    PreviousCopy(SegmentStore store) {
        this.store = store;
    }

    void load(LogListing listing) {
        isKept = listing.names().contains(NAME);
    }

    /** Returns whether the directory is still there, and otherwise ends the warning. */
    public boolean check() {
        isKept = isKept && !Files.notExists(store.dir().toPath().resolve(NAME));
        return isKept;
    }

    /** Names the directory, if there is one. Never blocks. */
    public Optional<HealthFinding> warning(String broker) {
        return isKept
                ? Optional.of(KEPT.of(broker, store.topicPartition().partition())
                        .withTopics(List.of(store.topicPartition().topic())))
                : Optional.empty();
    }
}
