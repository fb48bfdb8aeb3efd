package io.regent.controller.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.regent.controller.core.decision.Throttles;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.PlanReadings;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.Throttle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The lines of a scenario that concern plans and marks.
 *
 * <p>{@code when plan orders-0=3,4 rate=1000 slots=1} stores a plan whose moves are numbered in the order of their
 * partitions; each has 100 bytes. {@code when step} may have {@code shrunk=PARTITION lagging=BROKERS},
 * {@code stalled=PARTITION}, {@code damaged=BROKERS in=PARTITION}, {@code unheard=BROKERS}, {@code room=BROKER,BYTES}
 * and {@code unreadable}. {@code plan running done=1 started=0} checks the phase, the counts and the moves in progress,
 * and {@code says} looks for a reason in the status. With {@code stuck=true} or {@code false} it also checks
 * {@code awaited=BROKERS}, and whether there is a time left ({@code timed}).
 */
final class ScenarioPlan {

    private static final long MOVE_BYTES = 100;

    private List<Move> moves = List.of();
    private String planId = "";

    Event event(Words words, ClusterImage image) {
        return switch (words.first()) {
            case "plan" -> store(words, image);
            case "command" ->
                new Event.PlanObserved(image.operations()
                        .head()
                        .map(head -> head.withCommand(
                                        PlanHead.Command.valueOf(words.second().toUpperCase(Locale.ROOT)))
                                .withAccepted(words.contains("force") ? Set.of(PlanHead.Risk.values()) : Set.of())));
            case "no-plan" -> new Event.PlanObserved(Optional.empty());
            case "step" ->
                new Event.PlanStepDue(
                        planId,
                        words.contains("unreadable") ? List.of() : moves,
                        readings(words),
                        words.contains("first") ? 0 : 1);
            case "left-over" -> new Event.ThrottlesLeftOver();
            case "marks" ->
                new Event.MarksObserved(BrokerMarks.NONE
                        .withMaintenance(ids(words, "maintenance"), 0)
                        .withDrained(ids(words, "drained"))
                        .withAbandoned(ids(words, "abandoned"), image.knownBrokers()));
            case "handover" -> new Event.HandoverDue();
            default -> throw new IllegalArgumentException("no such event: " + words);
        };
    }

    private Event store(Words words, ClusterImage image) {
        planId += "p";
        moves = words.targets().entrySet().stream()
                .map(target -> new Move(
                        target.getKey(),
                        GivenCluster.topicId(target.getKey().topic(), words.has("id") ? words.text("id") : "same"),
                        words.has("from")
                                ? words.replicas("from")
                                : image.assignment(target.getKey()).origin(),
                        target.getValue(),
                        MOVE_BYTES))
                .toList();
        return new Event.PlanObserved(Optional.of(new PlanHead(
                planId,
                words.contains("healing") ? PlanHead.Origin.HEALING : PlanHead.Origin.OPERATOR,
                0,
                moves.size(),
                ids(words, "emptied"),
                PlanHead.Command.RUN,
                words.has("rate") ? OptionalLong.of(words.number("rate", 0)) : OptionalLong.empty(),
                words.number("slots", PlanHead.DEFAULT_MOVES_PER_BROKER))));
    }

    private static SortedSet<Integer> ids(Words words, String key) {
        return new TreeSet<>(Words.ids(words.has(key) ? words.text(key) : ""));
    }

    private static PlanReadings readings(Words words) {
        Map<Integer, BrokerDisks> disks = new HashMap<>();
        if (words.has("room")) {
            List<Integer> room = Words.ids(words.text("room"));
            disks.put(
                    room.get(0),
                    new BrokerDisks(Map.of(), List.of(new BrokerDisks.Volume(10_000, 500L + room.get(1)))));
        }
        for (int id : ids(words, "damaged")) {
            disks.put(id, new BrokerDisks(Map.of(), List.of(), Set.of(Words.partition(words.text("in")))));
        }
        return new PlanReadings(
                disks,
                ids(words, "unheard"),
                Maps.asMap(ids(words, "lagging"), id -> Words.partition(words.text("shrunk"))),
                words.has("stalled") ? Set.of(Words.partition(words.text("stalled"))) : Set.of(),
                words.has("unfit") ? Set.of(Words.partition(words.text("unfit"))) : Set.of(),
                0);
    }

    static void expect(Words words, PlanProgress progress) {
        PlanStatus status = progress.status();
        if (words.first().equals("says")) {
            List<String> reasons = new ArrayList<>(status.notes());
            status.firstSkipped().forEach(skipped -> reasons.add(skipped.reason()));
            status.waiting().forEach(waiting -> reasons.add(waiting.reason()));
            status.running().forEach(running -> running.obstacle().ifPresent(reasons::add));
            assertThat(reasons).anyMatch(reason -> reason.contains(String.join(" ", words.rest())));
            return;
        }
        assertThat(status.phase().name()).isEqualToIgnoringCase(words.second());
        if (words.has("stuck")) {
            assertThat(status.isStuck()).as("stuck").isEqualTo(Boolean.parseBoolean(words.text("stuck")));
            assertThat(status.awaited()).as("awaited").isEqualTo(ids(words, "awaited"));
            assertThat(status.transfer().secondsLeft().isPresent())
                    .as("has a time left")
                    .isEqualTo(words.contains("timed"));
        }
        assertThat(progress.prepared()).as("prepared").isEqualTo(ids(words, "prepared"));
        assertThat(progress.started()).as("started").isEqualTo(ids(words, "started"));
        assertThat(status.done()).as("done").isEqualTo(words.number("done", 0));
        assertThat(status.skipped()).as("skipped").isEqualTo(words.number("skipped", 0));
    }

    /** {@code 1=1000 orders=0:1>0:3}: each broker's rate, and each topic's leaders and followers. */
    static String render(Throttles throttles) {
        List<String> words = new ArrayList<>();
        throttles
                .configs()
                .forEach((path, config) -> words.add(path.substring(path.lastIndexOf('/') + 1) + "="
                        + (config.containsKey(Throttle.LEADER_RATE)
                                ? config.get(Throttle.LEADER_RATE)
                                : config.get(Throttle.LEADER_REPLICAS) + ">"
                                        + config.get(Throttle.FOLLOWER_REPLICAS))));
        return words.isEmpty() ? "nothing" : String.join(" ", words);
    }
}
