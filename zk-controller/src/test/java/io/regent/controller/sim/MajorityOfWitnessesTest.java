package io.regent.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.sim.runtime.SimTrace;
import io.regent.metadata.BrokerRegistration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** With five nodes, two witnesses are no majority. Random events seldom cut exactly two links of one node. */
class MajorityOfWitnessesTest {

    /** Several times the longest timeout for silence. */
    private static final long SETTLE_MS = 15_000;

    @AutoClose
    static final AutoCloseable QUIET = SimTrace.quiet(false);

    @AutoClose
    private final SimWorld world = new SimWorld(firstSeedOfFiveWitnesses(), false);

    @Test
    void aBrokerStaysWhileHalfOfTheOthersHearIt() {
        world.pass(SETTLE_MS);
        List<Integer> standbys = world.nodes().values().stream()
                .filter(node -> !node.isActiveController())
                .map(SimNode::id)
                .toList();
        int broker = standbys.getFirst();
        Optional<BrokerRegistration> before = registration(broker);

        world.network().cutOneWay(broker, standbys.get(1));
        world.network().cutOneWay(standbys.get(2), broker);
        world.pass(SETTLE_MS);
        assertThat(registration(broker)).isPresent().isEqualTo(before);

        world.network().cut(broker, standbys.get(3));
        world.pass(SETTLE_MS);
        assertThat(registration(broker)).isEmpty();
        assertThat(world.activeController()
                        .orElseThrow()
                        .loop()
                        .status()
                        .image()
                        .suspected())
                .containsExactly(broker);

        standbys.forEach(other -> world.network().reconnect(broker, other));
        world.heal();
    }

    private Optional<BrokerRegistration> registration(int broker) {
        return world.activeController().orElseThrow().loop().status().image().broker(broker);
    }

    static long firstSeedOfFiveWitnesses() {
        return LongStream.range(1, 1_000)
                .filter(MajorityOfWitnessesTest::hasFiveWitnesses)
                .findFirst()
                .orElseThrow();
    }

    private static boolean hasFiveWitnesses(long seed) {
        try (SimWorld world = new SimWorld(seed, false)) {
            return world.reportsSilence()
                    && world.nodes().size() == 5
                    && world.nodes().values().stream().map(SimNode::role).allMatch(SimRole.ORDINARY::equals);
        }
    }
}
