package io.regent.controller.link;

import io.regent.controller.core.decision.Term;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.port.LinkEvent;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * What the channels of one term share: the request builder, the encoded metadata, the deleted topics, and the count of
 * unacknowledged announcements, which is reported when it reaches zero. Any thread.
 */
final class TermContext {

    private final Term term;
    private final ControlRequestBuilder requests;
    private final UpdateMetadataCache metadata;
    private final Consumer<LinkEvent> listener;
    private final DeletedTopics deletedTopics = new DeletedTopics();
    private final AtomicInteger open = new AtomicInteger();

    TermContext(Term term, LinkSettings settings, Consumer<LinkEvent> listener) {
        this.term = term;
        this.requests = new ControlRequestBuilder(term, settings);
        this.metadata = new UpdateMetadataCache(requests);
        this.listener = listener;
    }

    Term term() {
        return term;
    }

    ControlRequestBuilder requests() {
        return requests;
    }

    UpdateMetadataCache metadata() {
        return metadata;
    }

    DeletedTopics deletedTopics() {
        return deletedTopics;
    }

    void publish(LinkEvent event) {
        listener.accept(event);
    }

    void add() {
        open.incrementAndGet();
    }

    /** Whether more than this many announcements are unacknowledged. */
    boolean hasMoreThan(int count) {
        return open.get() > count;
    }

    void done(int count) {
        if (count > 0 && open.addAndGet(-count) == 0) {
            metadata.clear();
            listener.accept(new LinkEvent.AllAcknowledged(term.epoch()));
        }
    }
}
