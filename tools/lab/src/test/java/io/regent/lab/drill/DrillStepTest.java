package io.regent.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.lab.drill.fault.Expectation;
import io.regent.lab.drill.fault.FailureRules;
import io.regent.lab.drill.fault.Faults;
import io.regent.lab.drill.fault.Situation;
import io.regent.lab.drill.fault.Victim;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DrillStepTest {
    private final DrillStep step =
            new DrillStep(Faults.named("kill"), Victim.parse("each"), 12, 0, OptionalLong.empty(), false);

    @Test
    void eachIsTheControllerALeaderAndAFollowerInTurn() {
        List<Victim> victims = IntStream.rangeClosed(1, 4)
                .mapToObj(round -> step.victim().in(round))
                .toList();
        assertThat(victims)
                .containsExactly(
                        new Victim.Controller(), new Victim.Leader(), new Victim.Follower(), new Victim.Controller());
        assertThat(new Victim.Broker(2).in(3)).isEqualTo(new Victim.Broker(2));
    }

    @Test
    void disksFailNowAndThenOnTheFirstKillToo() {
        assertThat(IntStream.rangeClosed(1, 12).filter(step::diskFailsIn)).isEmpty();
        assertThat(IntStream.rangeClosed(1, 12).filter(step.withFailingDisks()::diskFailsIn))
                .containsExactly(1, 5, 9);
    }

    @Test
    void eachKindOfVictimLosesADiskAtSomeTime() {
        Set<Victim> losers = new HashSet<>();
        IntStream.rangeClosed(1, 12)
                .filter(step.withFailingDisks()::diskFailsIn)
                .forEach(round -> losers.add(step.victim().in(round)));
        assertThat(losers).hasSize(3);
    }

    @Test
    void theUserKnowsBetterThanTheRulesHowLongAWriteMayWait() {
        Situation before = new Situation(new FailureRules(Map.of(), 3), true, 1, Optional.empty());
        DrillStep patient = new DrillStep(Faults.named("stop"), Victim.parse("1"), 1, 0, OptionalLong.of(700), false);

        assertThat(patient.expected(before).longestWaitMs()).isEqualTo(700);
        assertThat(step.expected(before).longestWaitMs()).isEqualTo(Expectation.NO_LIMIT);
    }
}
