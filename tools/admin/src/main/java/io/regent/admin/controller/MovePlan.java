package io.regent.admin.controller;

import com.google.common.collect.Lists;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.output.Cells;
import io.regent.admin.output.Output;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Who may succeed the controller, and by which means. Pure.
 *
 * @param successors the nodes whose election completes the move, the best first; never empty
 */
public record MovePlan(Holder from, List<Contender> successors) {
    /** Nobody can steer an open election, and each costs the cluster a takeover, so a move forces only this many. */
    static final int MAX_ELECTIONS = 10;

    static final String ELECTION_COST =
            "Each winner reads all topics, which can take minutes in a large Kafka cluster; no failed leader is replaced meanwhile.";

    /** @throws CommandFailure if no node, or not the given one, can take over and keep the role */
    public static MovePlan of(ControllerStatus status, Optional<Integer> to) {
        Holder from = status.holder()
                .orElseThrow(() ->
                        new CommandFailure("there is no controller to move: /controller does not exist in ZooKeeper"));
        if (from.isKRaft()) {
            throw new CommandFailure("KRaft node " + from.id() + " is the controller, and no broker may replace it");
        }
        List<Contender> others = status.nodes().stream()
                .filter(node -> node.id() != from.id() && node.id() == to.orElse(node.id()))
                .toList();
        if (others.isEmpty()) {
            throw new CommandFailure(to.map(id -> "node " + id + " is not registered; the registered nodes are "
                            + Cells.list(Lists.transform(status.nodes(), Contender::id)))
                    .orElse("no node can take over: only node " + from.id() + " is registered"));
        }
        Optional<Contender> preferred = status.nodes().stream()
                .filter(node -> node.isPreferred() && (node.id() == from.id() || node.mayTakeOver()))
                .findFirst();
        List<Contender> successors = others.stream()
                .filter(node -> obstacle(node, preferred).isEmpty())
                .sorted(Comparator.comparing(Contender::isKafka).thenComparing(Contender::state))
                .toList();
        if (successors.isEmpty()) {
            throw new CommandFailure("node " + from.id() + " stays the controller: "
                    + others.stream()
                            .limit(Output.MAX_LISTED)
                            .map(node -> "node " + node.id() + " cannot take over ("
                                    + obstacle(node, preferred).orElseThrow() + ")")
                            .collect(Collectors.joining("; ")));
        }
        return new MovePlan(from, successors);
    }

    private static Optional<String> obstacle(Contender node, Optional<Contender> preferred) {
        if (!node.mayTakeOver()) {
            return node.reason();
        }
        return preferred
                .filter(other -> !node.isPreferred())
                .map(other ->
                        "node " + other.id() + " has regent.controller.preferred=true, and would take the role back");
    }

    /** The node that is asked to take over as a preferred controller does. Kafka's brokers cannot do that. */
    Optional<Integer> nominee() {
        return Optional.of(successors.getFirst())
                .filter(node -> !node.isKafka())
                .map(Contender::id);
    }

    public List<Integer> successorIds() {
        return Lists.transform(successors, Contender::id);
    }

    public String preview() {
        String elections = "delete /controller until " + (successors.size() == 1 ? "node " : "one of the nodes ")
                + Cells.list(successorIds()) + " wins the election, at most " + MAX_ELECTIONS + " times. "
                + ELECTION_COST;
        return nominee()
                .map(id -> "Would ask node " + id + " to take over from node " + from.id() + ".")
                .orElse("Would " + elections);
    }
}
