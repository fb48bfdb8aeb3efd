package io.regent.it.random;

import io.regent.lab.node.SlowDisks.Operation;
import io.regent.local.process.Signal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Draws the faults, round by round. Independent faults would rarely meet, so those of a round overlap on one broker: it
 * gets leaderships, its link and disk may become slow, it loses the leaderships in some way, and an operator changes
 * the cluster while it recovers. Then all is repaired. The steps depend only on the seed, never on the state of the
 * cluster.
 */
final class Rounds {
    /** What nearly every request does to a segment. */
    private static final List<Operation> FREQUENT_OPERATIONS =
            List.of(Operation.READ, Operation.TRANSFER, Operation.WRITE, Operation.SYNC);

    /** A delay that usually lasts until the disk is repaired. */
    private static final int STALL_MS = 30_000;

    private static final List<TopicPartition> ALL = Topic.partitionsOf(Topic.DRAWN);
    private static final List<TopicPartition> ON_EVERY_BROKER = Topic.partitionsOf(
            Topic.LASTING.stream().filter(topic -> topic != Topic.MOVED).toList());

    private final Setup setup;
    private final Dice dice;
    private final Dice groupDice;

    /** Only Regent's brokers restart and move logs: the test is not about Kafka's own recovery. */
    private final List<Integer> regents;

    private final Map<String, Integer> threadCounts = new HashMap<>();
    private int emptyTopics;
    private int rounds;

    Rounds(Setup setup) {
        this.setup = setup;
        this.dice = new Dice(setup.seed(), "faults");
        this.groupDice = new Dice(setup.seed(), "groups");
        this.regents = setup.regents();
    }

    List<Step> next() {
        int victim = dice.pick(Setup.BROKERS);
        List<Step> steps = new ArrayList<>();
        // Even the shortest run has this once.
        if (rounds++ == 0 || groupDice.chance(15)) {
            steps.addAll(recreationDuringPause());
        }
        if (dice.chance(20)) {
            steps.add(step("Delete and create " + Topic.RECREATED, Run::recreateTopic));
        }
        steps.add(election(victim));
        // A truncation is rare, so it has to be slow more often than the others to meet another fault at all.
        if (dice.chance(75)) {
            steps.add(slowDisk(victim, dice.between(1, 3), Operation.TRUNCATE, STALL_MS));
        }
        for (Operation operation : dice.some(FREQUENT_OPERATIONS, 20)) {
            int logs = dice.pick(List.of(1, 3, ALL.size() / 2, ALL.size()));
            steps.add(slowDisk(dice.pick(Setup.BROKERS), logs, operation, dice.pick(List.of(20, 200, STALL_MS))));
        }
        if (dice.chance(75)) {
            steps.add(slowLink(victim));
        }
        steps.addAll(lossOfLeadership(victim));
        steps.add(new Step("Let the cluster react", dice.between(0, 1_500), run -> {}));
        steps.addAll(dice.shuffled(operations(victim)));
        // New records can hide a fault: they wake a forgotten fetch, and correct a wrong position.
        if (dice.chance(60)) {
            steps.add(new Step("Pause the writers", 0, run -> run.setPaused(true)));
        }
        steps.add(new Step("Repair all links", 1_000, Run::repairLinks));
        steps.add(new Step("Stall all links, and repair all disks", 1_200, Run::repairDisksBehindStalledLinks));
        steps.add(new Step("Repair all links", 0, Run::repairLinks));
        return steps;
    }

    private List<Step> recreationDuringPause() {
        int victim = groupDice.pick(regents);
        boolean atOnce = groupDice.chance(50);
        return List.of(
                new Step("Commit the offsets of the groups", 0, run -> {
                    run.operator().electPreferredLeaders();
                    run.offsets().prepare(victim);
                }),
                new Step(
                        "Pause broker %d, and delete%s the topic of the groups"
                                .formatted(victim, atOnce ? " and create" : ""),
                        0,
                        run -> {
                            run.cluster().signal(victim, Signal.STOP);
                            run.offsets().deleteTopic(victim, atOnce);
                            run.awaitReplacement(victim);
                        }),
                new Step("Resume broker " + victim, 0, run -> run.cluster().signal(victim, Signal.CONT)),
                new Step("Check the offsets in the new topic", 0, run -> {
                    run.requireHealthy();
                    run.offsets().checkNewTopic(victim);
                }));
    }

    private List<Step> lossOfLeadership(int victim) {
        Step election = election(dice.pick(
                Setup.BROKERS.stream().filter(broker -> broker != victim).toList()));
        Step stall = new Step("Stall the link to broker " + victim, dice.between(500, 2_500), run -> {
            run.cluster().stallLink(victim);
            run.traffic().rush();
        });
        Step restore = step(
                "Restore the link to broker " + victim, run -> run.cluster().restoreLink(victim));
        Step pause = step("Pause broker " + victim + " until it is replaced", run -> {
            run.cluster().signal(victim, Signal.STOP);
            run.awaitReplacement(victim);
        });
        Step resume = step("Resume broker " + victim, run -> run.cluster().signal(victim, Signal.CONT));
        Step kill = step("Kill broker " + victim, run -> run.processes().stop(victim, Signal.KILL));
        Step shutDown =
                step("Shut down broker " + victim, run -> run.processes().stop(victim, Signal.TERM));
        Step start = step("Start broker " + victim, run -> run.processes().start(victim));
        if (regents.contains(victim) && dice.chance(25)) {
            return dice.pick(
                    List.of(List.of(kill, start), List.of(stall, kill, restore, start), List.of(shutDown, start)));
        }
        return dice.pick(List.of(
                List.of(election),
                List.of(election, election(victim), election),
                List.of(stall, election, restore),
                List.of(stall, election, restore),
                List.of(stall, pause, restore, resume)));
    }

    private List<Step> operations(int victim) {
        List<Step> steps = new ArrayList<>(dice.some(
                List.of(
                        deletion(),
                        reassignment(),
                        logDirMove(regents.contains(victim) ? victim : dice.pick(regents)),
                        emptyTopic(),
                        election(dice.pick(Setup.BROKERS))),
                30));
        if (dice.chance(70)) {
            steps.add(resize("num.replica.fetchers", 1, 4));
        }
        if (dice.chance(15)) {
            steps.add(resize("num.io.threads", 4, 8));
        }
        return steps;
    }

    private Step election(int leader) {
        List<TopicPartition> others = dice.some(ON_EVERY_BROKER, 15);
        List<TopicPartition> partitions = ON_EVERY_BROKER.stream()
                .filter(partition -> !others.contains(partition))
                .toList();
        return step("Elect broker " + leader + ", except for " + others, run -> {
            run.operator().prefer(leader, partitions);
            run.traffic().rush();
            run.operator().electPreferredLeaders();
        });
    }

    /** If only a few logs are slow, the threads that wait for them are overtaken by others. */
    private Step slowDisk(int broker, int logs, Operation operation, int delayMs) {
        List<TopicPartition> partitions = dice.shuffled(ALL).subList(0, logs);
        return new Step(
                "Delay each %s on broker %d by %d ms for %s".formatted(operation, broker, delayMs, partitions),
                0,
                run -> run.slowDown(broker, partitions, operation, delayMs));
    }

    private Step slowLink(int broker) {
        int bytesPerSecond = dice.pick(List.of(50_000, 200_000, 1_000_000));
        int delayMs = dice.pick(List.of(20, 100, 300));
        return step(
                "Slow the link to broker %d to %d bytes/s with a delay of %d ms"
                        .formatted(broker, bytesPerSecond, delayMs),
                run -> run.cluster().slowLink(broker, bytesPerSecond, delayMs));
    }

    /** A broker accepts from half to twice the current number of threads. */
    private Step resize(String key, int least, int most) {
        int current = threadCounts.getOrDefault(
                key, Integer.valueOf(setup.brokerSettings().get(key)));
        int next = dice.pick(IntStream.rangeClosed(Math.max(least, current / 2), Math.min(most, current * 2))
                .filter(count -> count != current)
                .boxed()
                .toList());
        threadCounts.put(key, next);
        return step("Set " + key + " to " + next, run -> run.operator().configureBrokers(key, next));
    }

    private Step deletion() {
        TopicPartition partition = dice.pick(Topic.TRIMMED.partitions());
        int kept = dice.pick(List.of(0, 3, 50));
        return step(
                "Delete all but " + kept + " records of " + partition,
                run -> run.operator().deleteRecords(partition, run.traffic().allowDeletion(partition, kept)));
    }

    private Step reassignment() {
        TopicPartition partition = dice.pick(Topic.MOVED.partitions());
        List<Integer> replicas = dice.shuffled(Setup.BROKERS).subList(0, Topic.MOVED.replicas());
        int bytesPerSecond = dice.pick(List.of(200_000, 1_000_000));
        return step("Reassign %s to %s at %d bytes/s".formatted(partition, replicas, bytesPerSecond), run -> {
            for (int broker : replicas) {
                run.operator().throttle(broker, bytesPerSecond);
            }
            run.operator().reassign(List.of(partition), replicas);
        });
    }

    private Step logDirMove(int broker) {
        List<TopicPartition> partitions = dice.some(ON_EVERY_BROKER, 30);
        int logDir = dice.between(0, Setup.LOG_DIRS - 1);
        return step(
                "Move %s to log directory %d of broker %d".formatted(partitions, logDir + 1, broker),
                run -> run.operator().moveToLogDir(broker, partitions, logDir));
    }

    private Step emptyTopic() {
        String name = "empty-" + emptyTopics++;
        return step("Create the topic " + name, run -> run.operator().createEmptyTopic(name));
    }

    private Step step(String description, Step.Action action) {
        return new Step(description, dice.between(100, 1_000), action);
    }
}
