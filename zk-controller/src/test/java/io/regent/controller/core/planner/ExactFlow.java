package io.regent.controller.core.planner;

import io.regent.controller.core.planner.Layout.Partition;
import io.regent.controller.core.planner.Layout.State;
import io.regent.metadata.Replicas;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jgrapht.Graph;
import org.jgrapht.alg.flow.mincost.CapacityScalingMinimumCostFlow;
import org.jgrapht.alg.flow.mincost.MinimumCostFlowProblem.MinimumCostFlowProblemImpl;
import org.jgrapht.graph.DefaultWeightedEdge;
import org.jgrapht.graph.DirectedWeightedMultigraph;

/** The best plan as a min-cost flow from partitions through racks to brokers, solved by a library. */
final class ExactFlow {

    /** Above the copies of any small layout, so that evenness comes first. */
    static final long EVENNESS = 1000;

    private static final String SINK = "sink";

    private final Graph<String, DefaultWeightedEdge> graph =
            new DirectedWeightedMultigraph<>(DefaultWeightedEdge.class);
    private final Map<DefaultWeightedEdge, Integer> lower = new HashMap<>();
    private final Map<DefaultWeightedEdge, Integer> upper = new HashMap<>();
    private final Map<String, Integer> supply = new HashMap<>();

    /** The least sum of squared counts, times {@link #EVENNESS}, plus the fewest copies that reach it. */
    static long replicaCost(Layout layout, Goal goal) {
        ExactFlow flow = new ExactFlow();
        Map<String, List<Integer>> racks = racks(layout);
        for (Partition partition : layout.partitions()) {
            int factor = goal.replicationFactor().orElse(partition.replicas().size());
            int level = level(racks, factor);
            flow.supply.put("p" + partition.id(), factor);
            racks.forEach((rack, ids) -> {
                String node = "r" + partition.id() + rack;
                flow.edge("p" + partition.id(), node, Math.min(ids.size(), level - 1), Math.min(ids.size(), level), 0);
                ids.forEach(id ->
                        flow.edge(node, "b" + id, 0, 1, partition.replicas().contains(id) ? 0 : 1));
            });
        }
        return flow.solve(layout);
    }

    /**
     * As {@link #replicaCost}, for a goal that copies only what is needed. The replicas that may stay either all do, or
     * are the only choice. The others go to the racks with the fewest replicas.
     */
    static long neededCost(Layout layout, Goal goal) {
        ExactFlow flow = new ExactFlow();
        Map<String, List<Integer>> racks = racks(layout);
        for (Partition partition : layout.partitions()) {
            int factor = goal.replicationFactor().orElse(partition.replicas().size());
            Replicas kept =
                    partition.replicas().filter(id -> layout.brokers().get(id).state() == State.LIVE);
            Replicas successors = Replicas.of(partition.replicas().stream()
                    .filter(goal.successors()::containsKey)
                    .map(goal.successors()::get)
                    .toArray());
            boolean adds = kept.size() < factor;
            Replicas fixed = adds ? kept.union(successors) : Replicas.NONE;
            List<List<Integer>> choices = racks.values().stream()
                    .map(ids ->
                            ids.stream().filter(id -> adds || kept.contains(id)).toList())
                    .toList();
            int level = IntStream.rangeClosed(1, factor)
                    .filter(each -> choices.stream()
                                    .mapToInt(ids -> share(ids, fixed, each))
                                    .sum()
                            >= factor)
                    .findFirst()
                    .orElseThrow();
            flow.supply.put("p" + partition.id(), factor);
            for (List<Integer> ids : choices) {
                String node = "r" + partition.id() + ids;
                flow.edge("p" + partition.id(), node, share(ids, fixed, level - 1), share(ids, fixed, level), 0);
                ids.forEach(id -> flow.edge(node, "b" + id, fixed.contains(id) ? 1 : 0, 1, kept.contains(id) ? 0 : 1));
            }
        }
        return flow.solve(layout);
    }

    /** How many replicas a rack has when all racks are filled to this level. */
    private static int share(List<Integer> rack, Replicas fixed, int level) {
        return Math.clamp(level, fixed.filter(rack::contains).size(), rack.size());
    }

    /** The least sum of squared numbers of preferred leaders that reordering can reach. */
    static long leaderSquares(Layout layout) {
        ExactFlow flow = new ExactFlow();
        for (Partition partition : layout.partitions()) {
            flow.supply.put("p" + partition.id(), 1);
            partition.replicas().stream().forEach(id -> flow.edge("p" + partition.id(), "b" + id, 0, 1, 0));
        }
        return flow.solve(layout) / EVENNESS;
    }

    /** The live brokers of each rack. */
    static Map<String, List<Integer>> racks(Layout layout) {
        return layout.brokers().keySet().stream()
                .filter(id -> layout.brokers().get(id).state() == State.LIVE)
                .collect(Collectors.groupingBy(
                        id -> layout.brokers().get(id).rack().orElse("")));
    }

    /** The most replicas of a partition that any rack must hold. */
    static int level(Map<String, List<Integer>> racks, int factor) {
        return IntStream.rangeClosed(1, factor)
                .filter(level -> racks.values().stream()
                                .mapToInt(ids -> Math.min(ids.size(), level))
                                .sum()
                        >= factor)
                .findFirst()
                .orElseThrow();
    }

    private void edge(String from, String to, int least, int most, long cost) {
        graph.addVertex(from);
        graph.addVertex(to);
        DefaultWeightedEdge edge = graph.addEdge(from, to);
        graph.setEdgeWeight(edge, (double) cost);
        lower.put(edge, least);
        upper.put(edge, most);
    }

    private long solve(Layout layout) {
        for (int id : layout.brokers().keySet()) {
            for (int count = 1; count <= layout.partitions().size(); count++) {
                edge("b" + id, SINK, 0, 1, EVENNESS * (2L * count - 1));
            }
        }
        supply.put(SINK, -supply.values().stream().mapToInt(units -> units).sum());
        return Math.round(new CapacityScalingMinimumCostFlow<String, DefaultWeightedEdge>()
                .getMinimumCostFlow(new MinimumCostFlowProblemImpl<>(
                        graph, node -> supply.getOrDefault(node, 0), upper::get, lower::get))
                .getCost());
    }
}
