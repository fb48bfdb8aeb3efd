package io.regent.it.random;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.regent.it.random.Placement.Disk;
import io.regent.local.cluster.NodeName;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The model of {@link AvailabilityIT}: what is wrong with the machines, and which partitions must work nevertheless.
 * Immutable and pure.
 *
 * @param away the brokers that do not run
 * @param replaced the brokers on which another program than the tested Regent is installed
 */
record Situation(Set<Integer> away, Set<Disk> full, Optional<WrongClock> clock, Map<Integer, Program> replaced) {
    static final Situation REPAIRED = new Situation(Set.of(), Set.of(), Optional.empty(), Map.of());

    enum Program {
        REGENT,
        KAFKA,
        OLDER_RELEASE
    }

    record WrongClock(NodeName machine, Duration error) {}

    Situation withAway(Set<Integer> brokers) {
        return new Situation(ImmutableSet.copyOf(brokers), full, clock, replaced);
    }

    Situation withFull(Set<Disk> disks) {
        return new Situation(away, ImmutableSet.copyOf(disks), clock, replaced);
    }

    Situation withClock(Optional<WrongClock> wrong) {
        return new Situation(away, full, wrong, replaced);
    }

    Situation withStarted(int broker) {
        return withAway(Sets.difference(away, Set.of(broker)));
    }

    Situation withReplaced(int broker, Program program) {
        return new Situation(away, full, clock, Map.of(broker, program)).withStarted(broker);
    }

    Program programOf(int broker) {
        return replaced.getOrDefault(broker, Program.REGENT);
    }

    List<Integer> running() {
        return Setup.BROKERS.stream().filter(broker -> !away.contains(broker)).toList();
    }

    List<Integer> running(Program program) {
        return running().stream().filter(broker -> programOf(broker) == program).toList();
    }

    boolean runsOnlyRegent() {
        return running(Program.REGENT).equals(running());
    }

    /**
     * Whether a broker runs, and two machines outvote a wrong clock. Kafka tells no time and trusts its own, and an
     * older release may store any machine's.
     */
    boolean isSurvivable() {
        return !running().isEmpty()
                && clock.stream()
                        .allMatch(wrong -> running(Program.REGENT).size() >= 2
                                && running(Program.OLDER_RELEASE).isEmpty()
                                && !replaced.containsKey(wrong.machine().brokerId()));
    }

    /**
     * An older release has faults of its own in a shortage, and when it is alone. It must only keep the records then.
     */
    boolean promisesService() {
        return running(Program.OLDER_RELEASE).isEmpty()
                || (full.isEmpty() && running().size() > 1);
    }

    /**
     * Whether elections must end. Only this version's leaders tell the controller which successors are short of space.
     */
    boolean promisesSteadyLeaders() {
        return runsOnlyRegent() || full.isEmpty();
    }

    /** ZooKeeper may share a broker's machine, so only two other brokers outvote a broker's clock in records. */
    boolean promisesRightTimes() {
        return running(Program.REGENT).equals(Setup.BROKERS)
                || clock.stream()
                        .noneMatch(wrong ->
                                wrong.machine().isBroker() && wrong.error().isPositive());
    }

    /** The replicas that run and have room. Each must join the ISR if the partition has a leader. */
    List<Disk> usable(Placement partition) {
        return partition.disks().stream()
                .filter(disk -> !away.contains(disk.broker()) && !full.contains(disk))
                .toList();
    }

    /** The ISR is an input, because timing decides which of the brokers that stop together remain in it. */
    boolean mustHaveLeader(Collection<Integer> isr) {
        return !away.containsAll(isr);
    }

    /** A crashed broker may have lost records, so it waits for a second replica before it leads. */
    boolean mayAwaitSecondReplica(Placement partition, Set<Integer> crashed) {
        List<Integer> live =
                running().stream().filter(partition.brokers()::contains).toList();
        return partition.disks().size() > 1 && live.size() == 1 && crashed.containsAll(live);
    }

    boolean isShortOfSpace(Placement partition) {
        return partition.disks().stream().anyMatch(disk -> full.contains(disk) && !away.contains(disk.broker()));
    }

    /** Kafka's broker may be the controller, which moves no leader away from a full disk. */
    boolean mustWork(Placement partition, Collection<Integer> isr) {
        return mustHaveLeader(isr)
                && usable(partition).size() >= partition.minIsr()
                && (runsOnlyRegent() || !isShortOfSpace(partition));
    }

    @Override
    public String toString() {
        return "away %s, full %s, replaced %s, %s"
                .formatted(
                        away,
                        full,
                        replaced,
                        clock.map(wrong -> "the clock of %s is wrong by %d days"
                                        .formatted(
                                                wrong.machine().displayName(),
                                                wrong.error().toDays()))
                                .orElse("all clocks are right"));
    }
}
