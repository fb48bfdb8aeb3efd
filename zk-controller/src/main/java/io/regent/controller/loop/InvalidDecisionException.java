package io.regent.controller.loop;

import com.google.common.base.Ascii;
import io.regent.controller.core.event.Event;
import io.regent.metadata.PartitionId;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** The core decided what must never be; none of that decision was written or sent. */
final class InvalidDecisionException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** One event may change all partitions of the cluster; the log names a few. */
    private static final int MAX_NAMED = 20;

    private static final int MAX_EVENT_CHARS = 2_000;

    private final transient SortedMap<PartitionId, String> violations;

    /** @param violations what is wrong, by partition; at least one */
    InvalidDecisionException(Event event, SortedMap<PartitionId, String> violations) {
        super(inWords(event, violations));
        this.violations = violations;
    }

    /** What is wrong, by partition. */
    SortedMap<PartitionId, String> violations() {
        return violations;
    }

    private static String inWords(Event event, SortedMap<PartitionId, String> violations) {
        int unnamed = violations.size() - MAX_NAMED;
        return violations.entrySet().stream()
                        .limit(MAX_NAMED)
                        .map(each -> "partition " + each.getKey() + ": " + each.getValue())
                        .collect(Collectors.joining("; "))
                + (unnamed > 0 ? "; and " + unnamed + " more partitions" : "")
                + "; event: " + Ascii.truncate(event.toString(), MAX_EVENT_CHARS, "...");
    }
}
