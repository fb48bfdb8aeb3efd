package io.regent.controller.search;

import static io.regent.controller.search.BrokerRules.KAFKA_3_9;

import io.regent.controller.search.Step.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Searches the model of Kafka for histories that a test can repeat on Kafka's processes, and says what the model predicts after each step.
 * Real followers cannot be held back, so they fetch after every step here. Steps whose outcome Kafka decides arbitrarily are left out.
 */
final class KafkaHistories {

    private static final int MAX_FAULTS = 4;
    private static final int MAX_RECORDS = 3;
    private static final int CHOSEN_OF_EACH_OUTCOME = 5;

    private static final List<Step> STEPS = Stream.concat(
                    Stream.of(new Step(Kind.WRITE, 0)),
                    Stream.of(Kind.KILL, Kind.STOP, Kind.LOSE_TAIL, Kind.EMPTY_DISK, Kind.END_SESSION, Kind.START)
                            .flatMap(kind -> Stream.of(1, 2, 3).map(id -> new Step(kind, id))))
            .toList();

    /**
     * @param lines for each step, the step and the state after it
     * @param acknowledged all records that were acknowledged with acks=all, also those that no disk has any more
     */
    record History(Cluster cluster, List<String> lines, int faults, Traits traits, int acknowledged) {

        boolean losesRecords() {
            return (cluster.lost() & acknowledged) != 0;
        }

        @Override
        public String toString() {
            return "# It loses " + (losesRecords() ? "an" : "no") + " acknowledged record.\n"
                    + "min.insync.replicas=" + cluster.setup().minIsr()
                    + " unclean.leader.election.enable=" + cluster.setup().unclean() + "\n"
                    + String.join("\n", lines) + "\n";
        }
    }

    /** What makes a history different from others. */
    record Traits(Set<Kind> kinds, boolean changesController, boolean hasNoLeader, boolean hasDivergentLogs) {

        Traits after(Step step, Cluster cluster) {
            Set<Kind> more = EnumSet.of(step.kind());
            more.addAll(kinds);
            int first = cluster.node(1).log;
            int second = cluster.node(2).log;
            return new Traits(
                    more,
                    changesController || cluster.controller().owner() != 3,
                    hasNoLeader || !cluster.state().hasLeader(),
                    hasDivergentLogs || !(Logs.isPrefix(first, second) || Logs.isPrefix(second, first)));
        }
    }

    private KafkaHistories() {}

    /** Five histories that lose an acknowledged record and five that do not, drawn by a fixed seed. In each the partition is offline. */
    static List<History> chosen() {
        List<History> all = new ArrayList<>();
        for (int minIsr = 1; minIsr <= 2; minIsr++) {
            for (boolean unclean : List.of(false, true)) {
                all.addAll(shortestOfEachKind(
                        new Setup(List.of(KAFKA_3_9, KAFKA_3_9, KAFKA_3_9), 2, minIsr, unclean, Setup.Variant.USUAL)));
            }
        }
        all.removeIf(history ->
                !history.traits().hasNoLeader() || !history.traits().kinds().contains(Kind.WRITE));
        Collections.shuffle(all, new Random(1));
        return Stream.concat(first(all, History::losesRecords), first(all, history -> !history.losesRecords()))
                .toList();
    }

    private static Stream<History> first(List<History> histories, Predicate<History> outcome) {
        return histories.stream().filter(outcome).limit(CHOSEN_OF_EACH_OUTCOME);
    }

    /** Of the histories that end in a healthy cluster, the shortest for each combination of traits and loss. */
    private static List<History> shortestOfEachKind(Setup setup) {
        Cluster healthy =
                Choices.outcomes(choices -> new Cluster(setup, choices)).getFirst();
        Traits none = new Traits(Set.of(), false, false, false);
        Queue<History> open =
                new ArrayDeque<>(List.of(new History(healthy, List.of(), 0, none, healthy.acknowledged())));
        Set<List<Object>> reached = new HashSet<>();
        Map<List<Object>, History> shortest = new LinkedHashMap<>();
        while (!open.isEmpty()) {
            History history = open.remove();
            for (Step step : STEPS) {
                after(history, step)
                        .filter(next ->
                                reached.add(List.of(next.cluster().fingerprint(), next.traits(), next.acknowledged())))
                        .ifPresent(open::add);
            }
            if (history.cluster().isHealthy()) {
                shortest.putIfAbsent(List.of(history.traits(), history.losesRecords()), history);
            }
        }
        return List.copyOf(shortest.values());
    }

    private static Optional<History> after(History history, Step step) {
        Cluster before = history.cluster();
        int faults = history.faults() + (step.kind().isFault() && step.kind() != Kind.END_SESSION ? 1 : 0);
        if (faults > MAX_FAULTS || !isRepeatable(before, step)) {
            return Optional.empty();
        }
        return onlyOutcome(before, step).map(next -> {
            List<String> lines = new ArrayList<>(history.lines());
            lines.add(describe(before, step) + " -> " + describe(next));
            return new History(
                    next,
                    lines,
                    faults,
                    history.traits().after(step, next),
                    history.acknowledged() | next.acknowledged());
        });
    }

    /** Sessions end one at a time and before the next start. Without a controller, a clean stop would wait for one. */
    private static boolean isRepeatable(Cluster cluster, Step step) {
        Node node = cluster.node(Math.max(1, step.node()));
        return switch (step.kind()) {
            case WRITE -> cluster.recordCount() < MAX_RECORDS && cluster.service() != Cluster.Service.NONE;
            case KILL -> node.runs();
            case STOP -> node.runs() && cluster.controller().isRunning();
            case LOSE_TAIL -> node.status == Node.Status.KILLED && node.log != 0;
            case EMPTY_DISK -> node.isDown() && node.log != 0;
            case END_SESSION ->
                node.silentSince > 0
                        && cluster.nodes().stream()
                                .noneMatch(other -> other.silentSince > 0 && other.silentSince < node.silentSince);
            case START -> node.isDown() && !node.hasSession();
            default -> false;
        };
    }

    /** The first outcome is the one in which no broker starts slowly, and no other session ends meanwhile. */
    private static Optional<Cluster> onlyOutcome(Cluster before, Step step) {
        List<Cluster> outcomes = before.outcomes((copy, choices) -> {
            copy.apply(step, choices);
            copy.fetchAll(choices);
        });
        Cluster first = outcomes.getFirst();
        boolean hasContest = first.controller().owner() != before.controller().owner()
                && first.nodes().stream().filter(Node::runs).count() > 1;
        boolean hasOtherOutcome = outcomes.stream()
                .anyMatch(other -> registered(other).equals(registered(first))
                        && !describe(other).equals(describe(first)));
        return hasContest || hasOtherOutcome ? Optional.empty() : Optional.of(first);
    }

    private static String describe(Cluster before, Step step) {
        if (step.kind() != Kind.WRITE) {
            return step.kind() + " " + step.node();
        }
        return (before.service() == Cluster.Service.ACKS_ALL ? "WRITE_ACKS_ALL " : "WRITE_ACKS_1 ")
                + before.state().leader();
    }

    private static String describe(Cluster cluster) {
        int controller = cluster.controller().owner();
        return "registered " + registered(cluster)
                + ", controller " + (controller > 0 ? controller : -1)
                + ", leader " + cluster.state().leader()
                + ", ISR " + cluster.state().isr().stream().sorted().boxed().toList()
                + ", logs " + records(cluster.node(1)) + " " + records(cluster.node(2));
    }

    private static List<Integer> registered(Cluster cluster) {
        return cluster.nodes().stream()
                .filter(Node::hasSession)
                .map(node -> node.id)
                .toList();
    }

    private static List<Integer> records(Node node) {
        return BitSet.valueOf(new long[] {node.log}).stream().boxed().toList();
    }
}
