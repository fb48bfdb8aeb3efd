package io.regent.controller.zk.registry;

import io.regent.metadata.Endpoint;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A process on a machine that runs one at a time.
 *
 * @param findsAnother whether another process accepts connections at the registered address
 */
public record GivenProcess(String machine, boolean findsAnother) implements ProcessEvidence {

    public static GivenProcess on(String machine) {
        return new GivenProcess(machine, false);
    }

    @Override
    public Set<String> locks() {
        return Set.of(machine);
    }

    @Override
    public CompletableFuture<Boolean> anotherProcessListensAt(List<Endpoint> endpoints) {
        return CompletableFuture.completedFuture(findsAnother);
    }
}
