package io.regent.broker.replica.serving;

import io.regent.broker.replica.FetchWatchers;
import io.regent.broker.replica.PartitionContext;
import io.regent.broker.replica.PartitionRegistry;
import java.util.concurrent.atomic.AtomicLong;

/** What the fetches of one broker share. Any thread may call it. */
public final class Fetches {

    final PartitionContext context;
    final FetchReader reader;
    private final AtomicLong metadataUpdates = new AtomicLong();

    public Fetches(PartitionRegistry partitions, PreferredReadReplica preferred, PartitionContext context) {
        this.context = context;
        this.reader = new FetchReader(partitions, preferred, context);
        context.metadata().addListener((now, deleted) -> metadataUpdates.incrementAndGet());
    }

    /** A set without partitions. It must be closed. */
    public FetchSet newSet() {
        return new FetchSet(this);
    }

    public FetchWatchers watchers() {
        return context.operations().fetch();
    }

    long metadataUpdates() {
        return metadataUpdates.get();
    }
}
