package io.regent.controller.zk.store;

import io.regent.controller.core.event.Event;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.zk.cache.TopicCache;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reports deletion markers only after their topics. The controller removes a marker whose topic it does not know, and a
 * tool may create a topic and its marker in quick succession. Session's thread only.
 */
final class DeletionMarkers {

    private final TopicCache topicCache;
    private final Consumer<StoreEvent> listener;

    /** The topics in the last report. */
    private Set<String> reported = Set.of();
    /** Markers that wait until the cache has read their topics. */
    private Optional<Event.DeletionsObserved> deferred = Optional.empty();

    DeletionMarkers(TopicCache topicCache, Consumer<StoreEvent> listener) {
        this.topicCache = topicCache;
        this.listener = listener;
    }

    void observed(Event.DeletionsObserved deletions) {
        boolean hasUnknownTopic = deletions.topics().stream()
                .anyMatch(name -> topicCache.topics().topic(name).isEmpty());
        if (hasUnknownTopic && topicCache.isBehind()) {
            deferred = Optional.of(deletions);
        } else {
            report(deletions);
        }
    }

    void cacheCaughtUp() {
        deferred.ifPresent(this::report);
    }

    void termEnded() {
        deferred = Optional.empty();
    }

    /**
     * When a marker is gone, its topic is reported again: it may have been recreated while the old one was being
     * deleted.
     */
    private void report(Event.DeletionsObserved deletions) {
        deferred = Optional.empty();
        listener.accept(new StoreEvent.Observed(deletions));
        reported.stream().filter(name -> !deletions.topics().contains(name)).forEach(topicCache::reportAgain);
        reported = deletions.topics();
    }
}
