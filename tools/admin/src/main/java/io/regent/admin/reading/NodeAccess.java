package io.regent.admin.reading;

import io.regent.admin.reading.BrokerCalls.Question;
import io.regent.broker.metadata.MetadataSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** The {@link CoordinatorAccess} of the admin endpoint. One thread. */
record NodeAccess(Supplier<MetadataSnapshot> newest, BrokerCalls brokers, IntPredicate wanted)
        implements CoordinatorAccess {
    /** The wait is short, since requests wait for the reading, and the next one follows soon. */
    private static final Duration MOVE_WAIT = Duration.ofMillis(200);

    @Override
    public MetadataSnapshot metadata(String topic) {
        return newest.get();
    }

    @Override
    public boolean includes(int leader) {
        return wanted.test(leader);
    }

    @Override
    public Map<Integer, Boolean> check(MetadataSnapshot now, Set<Integer> ids, Check check) {
        return ask(
                new Question<>("role", 0, broker -> check.on(broker.node().id(), broker)), now, ids, new ArrayList<>());
    }

    @Override
    public Duration moveWait() {
        return MOVE_WAIT;
    }

    /** As {@link BrokerCalls#ask}, but an interrupt becomes a {@link CancellationException}. */
    <T> Map<Integer, T> ask(Question<T> question, MetadataSnapshot now, Set<Integer> ids, Collection<String> problems) {
        try {
            return brokers.ask(question, now, ids, problems);
        } catch (InterruptedException e) {
            throw new CancellationException("the reading was interrupted");
        }
    }
}
