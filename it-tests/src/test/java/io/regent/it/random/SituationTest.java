package io.regent.it.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.random.BadLuck.Event;
import io.regent.it.random.BadLuck.Kind;
import io.regent.it.random.Placement.Disk;
import io.regent.it.random.Placement.Use;
import io.regent.it.random.Situation.Program;
import io.regent.it.random.Situation.WrongClock;
import io.regent.local.cluster.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class SituationTest {
    private static final Situation REPAIRED = Situation.REPAIRED;
    private static final List<Integer> ALL = Setup.BROKERS;
    private static final Placement ORDERS = new Placement(
            new TopicPartition("orders", 0), Use.KEPT, 2, List.of(new Disk(1, 1), new Disk(2, 1), new Disk(3, 1)));
    private static final Situation ONE_FULL = REPAIRED.withFull(Set.of(new Disk(1, 1)));
    private static final Situation TWO_FULL = REPAIRED.withFull(Set.of(new Disk(1, 1), new Disk(2, 1)));

    @Test
    void aPartitionMustWorkWhileEnoughReplicasRunAndHaveRoom() {
        assertThat(List.of(
                        REPAIRED,
                        ONE_FULL,
                        ONE_FULL.withAway(Set.of(1)),
                        REPAIRED.withFull(Set.of(new Disk(1, 2), new Disk(2, 2)))))
                .allMatch(now -> now.mustWork(ORDERS, ALL));
        assertThat(List.of(TWO_FULL, ONE_FULL.withAway(Set.of(2)), REPAIRED.withAway(Set.of(1, 2))))
                .noneMatch(now -> now.mustWork(ORDERS, ALL));
    }

    @Test
    void aPartitionMayWaitForTheLastMemberOfItsIsr() {
        assertThat(REPAIRED.withAway(Set.of(1)).mustWork(ORDERS, List.of(1))).isFalse();
        assertThat(REPAIRED.withAway(Set.of(1)).mustWork(ORDERS, List.of(2))).isTrue();
    }

    @Test
    void onlyACrashedBrokerThatIsAloneMayWaitForASecondReplica() {
        Situation alone = REPAIRED.withAway(Set.of(2, 3));

        assertThat(alone.mayAwaitSecondReplica(ORDERS, Set.of(1))).isTrue();
        assertThat(alone.mayAwaitSecondReplica(ORDERS, Set.of(2))).isFalse();
        assertThat(alone.withStarted(2).mayAwaitSecondReplica(ORDERS, Set.of(1, 2)))
                .isFalse();
    }

    @Test
    void besideKafkaOnlyThePartitionsOfAFullDiskAreExcused() {
        Situation mixed = ONE_FULL.withReplaced(3, Program.KAFKA);

        assertThat(mixed.promisesService()).isTrue();
        assertThat(mixed.mustWork(ORDERS, ALL)).isFalse();
        assertThat(mixed.withFull(Set.of(new Disk(1, 2))).mustWork(ORDERS, ALL)).isTrue();
    }

    @Test
    void aWrongClockIsSurvivableOnlyIfTwoMachinesOutvoteIt() {
        Situation wrong = REPAIRED.withClock(Optional.of(new WrongClock(NodeName.broker(1), Duration.ofDays(1))));

        assertThat(List.of(wrong, wrong.withAway(Set.of(2)), wrong.withReplaced(2, Program.KAFKA)))
                .allMatch(Situation::isSurvivable);
        assertThat(List.of(wrong.withAway(Set.of(2, 3)), wrong.withReplaced(1, Program.KAFKA)))
                .noneMatch(Situation::isSurvivable);
    }

    @Test
    void twoBrokersMustKeepZooKeepersTimeOutOfRecordsButNotEachOthers() {
        Situation broker = REPAIRED.withClock(Optional.of(new WrongClock(NodeName.broker(1), Duration.ofDays(1))));
        Situation zooKeeper = REPAIRED.withClock(Optional.of(new WrongClock(NodeName.ZOOKEEPER, Duration.ofDays(1))));

        assertThat(List.of(broker, zooKeeper, zooKeeper.withAway(Set.of(2)))).allMatch(Situation::promisesRightTimes);
        assertThat(broker.withAway(Set.of(2)).promisesRightTimes()).isFalse();
    }

    @Test
    void onlyAProblemThatNamesTheCauseExplainsARefusal() {
        List<Placement> refusing = List.of(ORDERS);

        assertThat(new HealthOutput(0, "Healthy\n warning: a disk of broker 1").unexplained(TWO_FULL, refusing))
                .isNotEmpty();
        assertThat(new HealthOutput(1, "Unhealthy\n problem: no controller").unexplained(TWO_FULL, refusing))
                .isNotEmpty();
        assertThat(new HealthOutput(1, "Unhealthy\n problem: no disk space").unexplained(TWO_FULL, refusing))
                .isEmpty();
    }

    @Test
    void healthMustNameATroubleExactlyWhileItLasts() {
        HealthOutput down = new HealthOutput(1, "Unhealthy\n problem: brokers 1,3 are down");
        HealthOutput full = new HealthOutput(0, "Healthy\n warning: a disk of broker 1 has 2 MB");

        assertThat(down.misstatements(REPAIRED.withAway(Set.of(1, 3)))).isEmpty();
        assertThat(down.misstatements(REPAIRED.withAway(Set.of(1)))).isNotEmpty();
        assertThat(full.misstatements(ONE_FULL)).isEmpty();
        assertThat(full.misstatements(TWO_FULL)).isNotEmpty();
        assertThat(full.misstatements(REPAIRED)).isNotEmpty();
    }

    /** If a change of the drawing fails this test, CI needs another seed. */
    @Test
    void theRoundOfCiHasEveryKindOfEventAndOverlappingTroubles() {
        List<Event> round = new BadLuck(AvailabilityIT.SEED_OF_CI, List.of(Program.KAFKA)).nextRound();

        assertThat(round).extracting(Event::kind).contains(Kind.values());
        assertThat(round)
                .anyMatch(event ->
                        event.after().away().isEmpty() && event.after().full().size() == 2)
                .anyMatch(event ->
                        !event.started().isEmpty() && event.after().clock().isPresent())
                .anyMatch(
                        event -> event.stopped().equals(ALL) && event.started().size() == 1);
        assertThat(round.getLast().after()).isEqualTo(REPAIRED);
    }
}
