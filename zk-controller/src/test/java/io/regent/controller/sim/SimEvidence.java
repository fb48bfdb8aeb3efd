package io.regent.controller.sim;

import io.regent.controller.zk.registry.ProcessEvidence;
import io.regent.metadata.Endpoint;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * What a simulated process finds out about another one with its id.
 *
 * @param kernel names the machine, and changes when that is rebooted
 */
record SimEvidence(SimWorld world, SimNode node, String kernel) implements ProcessEvidence {

    @Override
    public Set<String> locks() {
        return Set.of(kernel);
    }

    /** Only a copy has another machine at its address. */
    @Override
    public CompletableFuture<Boolean> anotherProcessListensAt(List<Endpoint> endpoints) {
        SimNode listening = world.network().at(endpoints.getFirst().port());
        return CompletableFuture.completedFuture(
                listening != node && world.network().reaches(node, listening.id()));
    }
}
