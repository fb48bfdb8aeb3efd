package io.regent.it.random;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Collects the violations of a run that continues after each of them. One thread. */
final class Violations {
    private static final Duration PATIENCE =
            Duration.ofSeconds(Long.getLong("randomized.patience.seconds", Journal.PROGRESS_TIMEOUT.toSeconds()));

    /** A run that has failed anyway does not spend minutes on each further violation. */
    private static final Duration PATIENCE_AFTER_FAILURE = Duration.ofSeconds(15);

    private final Journal journal;
    private final List<String> found = new ArrayList<>();

    Violations(Journal journal) {
        this.journal = journal;
    }

    /** Waits until there are no offenders, and records those that remain. */
    void expectNone(String what, Callable<? extends Collection<?>> offenders) throws InterruptedException {
        journal.await(
                        found.isEmpty() ? PATIENCE : PATIENCE_AFTER_FAILURE,
                        () -> Optional.of(offenders.call())
                                .filter(all -> !all.isEmpty())
                                .map(Object::toString))
                .ifPresent(lasting -> add(what + ": " + lasting));
    }

    private void add(String violation) {
        journal.note("    VIOLATION: " + violation);
        found.add(violation);
    }

    void check() {
        journal.check();
        if (!found.isEmpty()) {
            throw new AssertionError(
                    "The history has %d violations. The first is: %s".formatted(found.size(), found.getFirst()));
        }
    }
}
