package io.regent.controller.port;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Gives each node of a large cluster a few <i>assigned witnesses</i>: those that follow it in a ring. Each rack is
 * spread evenly over the ring, so the witnesses of a node stand in the racks in about the same proportions as all nodes
 * do. Immutable and pure.
 *
 * <p>All nodes must compute the same ring. So its order, its rule for verdicts and both constants belong to the format
 * of the znodes.
 *
 * <p>The ring bounds only the work of a healthy cluster. After a failure every node still calls the roll and reports
 * who does not respond, so that any node can take over at once. That limits the design to about 100 brokers. By
 * calculation, with n brokers a node has 2(n - 1) watching connections, and the cluster sends 12n heartbeats of 430
 * bytes a second. The roll calls after a failure take (n - 1)^2 heartbeats, and a host that stays silent causes as many
 * notifications. If a third of the nodes falls silent, (2n/3)^2 reports of n/3 ids are listed: 0.5 MB for 100 brokers,
 * and 580 MB for 1,000. Each broker that registers or leaves causes 2n^2 reads of znodes, even without heartbeats. So
 * at 1,000 brokers, one failure floods ZooKeeper just when the controller needs it.
 *
 * <p>A majority of all witnesses still counts too, and the idle connections between all nodes stay. The loss of one of
 * two racks needs that majority, which takes a quarter of the timeout longer. A network partition that does not follow
 * {@code broker.rack} may separate a healthy node from just three of its witnesses, and that node is then suspected
 * until the partition ends.
 *
 * @param order the witnesses; empty if every witness watches every node
 * @param racks the rack of each witness
 */
public record WitnessRing(List<Integer> order, Map<Integer, String> racks) {

    public static final WitnessRing NONE = new WitnessRing(List.of(), Map.of());

    /** Up to this many witnesses, heartbeats between all of them cost little, and show every cut at once. */
    public static final int MAX_WITHOUT_RING = 12;

    /** Three of five still reach a verdict if two have failed together with the node. */
    public static final int ASSIGNED = 5;

    public WitnessRing {
        order = List.copyOf(order);
        racks = Map.copyOf(racks);
    }

    /**
     * Returns the ring, once all witnesses have joined it. One that has not yet waits for a majority of all witnesses.
     *
     * @param racks the rack of each witness that has joined the ring
     */
    public static WitnessRing of(Set<Integer> witnesses, Map<Integer, String> racks) {
        if (witnesses.size() <= MAX_WITHOUT_RING || !racks.keySet().containsAll(witnesses)) {
            return NONE;
        }
        Map<String, List<Integer>> byRack = new TreeMap<>();
        witnesses.stream()
                .sorted()
                .forEach(id -> byRack.computeIfAbsent(racks.get(id), any -> new ArrayList<>())
                        .add(id));
        Map<Integer, Double> places = new HashMap<>();
        for (List<Integer> rack : byRack.values()) {
            for (int i = 0; i < rack.size(); i++) {
                places.put(rack.get(i), (i + 0.5) / rack.size());
            }
        }
        return new WitnessRing(
                witnesses.stream()
                        .sorted(Comparator.<Integer, Double>comparing(places::get)
                                .thenComparing(racks::get))
                        .toList(),
                racks);
    }

    public boolean exists() {
        return !order.isEmpty();
    }

    /** The assigned witnesses; none without a ring. A node that is no witness, such as Kafka's, is placed by its id. */
    public List<Integer> witnessesOf(int nodeId) {
        long place = order.contains(nodeId) ? order.indexOf(nodeId) : nodeId;
        return IntStream.rangeClosed(1, exists() ? ASSIGNED : 0)
                .mapToObj(step -> order.get(Math.floorMod(place + step, order.size())))
                .toList();
    }

    /**
     * Whether the reporters are most of the node's assigned witnesses. One other rack does not decide alone, unless it
     * has all of them: a cut between two racks would lead to verdicts against the nodes on both sides.
     */
    boolean areMostAssigned(Set<Integer> reporters, int nodeId) {
        List<Integer> assigned = witnessesOf(nodeId);
        List<Integer> reporting = assigned.stream().filter(reporters::contains).toList();
        Set<String> theirRacks = racksOf(reporting);
        return reporting.size() > ASSIGNED / 2
                && (theirRacks.size() > 1
                        || theirRacks.contains(racks.get(nodeId))
                        || theirRacks.equals(racksOf(assigned)));
    }

    private Set<String> racksOf(List<Integer> witnesses) {
        return witnesses.stream().map(racks::get).collect(Collectors.toCollection(HashSet::new));
    }
}
