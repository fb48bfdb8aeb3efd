package io.regent.admin.reading;

import io.regent.broker.metadata.MetadataSnapshot;
import java.util.List;

/**
 * The metadata that a reading starts from. Immutable.
 *
 * @param problems a sentence for each reason why topics are missing in it
 */
public record VisibleMetadata(MetadataSnapshot snapshot, List<String> problems) {
    /** An announcement holds all topics, whatever the ACLs say. */
    static VisibleMetadata announced(MetadataSnapshot snapshot) {
        return new VisibleMetadata(snapshot, List.of());
    }
}
