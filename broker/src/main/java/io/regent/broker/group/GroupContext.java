package io.regent.broker.group;

import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.UnannouncedTopics;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.server.authorizer.Authorizer;

/**
 * What consumer and streams groups need to know of the broker. Classic groups need none of it.
 *
 * @param authorizer decides which topics a member's regular expression may match
 */
public record GroupContext(MetadataCache metadata, UnannouncedTopics unannounced, Optional<Authorizer> authorizer) {

    /** The context of a broker without an authorizer, which expects no topics besides those in the cache. */
    public static GroupContext of(MetadataCache metadata) {
        return new GroupContext(metadata, new UnannouncedTopics(metadata, List.of()), Optional.empty());
    }
}
