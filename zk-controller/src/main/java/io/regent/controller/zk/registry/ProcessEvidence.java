package io.regent.controller.zk.registry;

import io.regent.metadata.Endpoint;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * What this process can find out about another one that has registered the same node id. Called on the session's
 * thread.
 */
public interface ProcessEvidence {

    /** Shows no process to be dead, and none to be alive. */
    ProcessEvidence NONE = new ProcessEvidence() {
        @Override
        public Set<String> locks() {
            return Set.of();
        }

        @Override
        public CompletableFuture<Boolean> anotherProcessListensAt(List<Endpoint> endpoints) {
            return CompletableFuture.completedFuture(false);
        }
    };

    /**
     * The names of things that only one process can hold at a time, and that this one holds until it ends. They are
     * stored with the registration. A process that has stored one of the same names is dead.
     */
    Set<String> locks();

    /**
     * Whether a process other than this one accepts connections at the address that these endpoints give to other
     * nodes. A paused process does. The future completes within seconds, on any thread, and does not fail.
     */
    CompletableFuture<Boolean> anotherProcessListensAt(List<Endpoint> endpoints);
}
