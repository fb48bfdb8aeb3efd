package io.regent.controller.core.planner;

import io.regent.controller.core.planner.Layout.State;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.IntStream;

/**
 * The brokers of a layout, numbered from 0 in the order of their ids. The planner works with these numbers. Immutable.
 */
final class Brokers {

    private final int[] ids;
    private final State[] states;
    private final long[] roomBytes;
    private final int[] racks;
    private final int[] live;
    private final boolean hasRacks;
    private final List<Integer> lackingRack;

    /** @param otherLoad by id, what a broker holds of the topics that the plan does not even out */
    Brokers(SortedMap<Integer, Layout.Broker> brokers, Map<Integer, Long> otherLoad) {
        List<Layout.Broker> all = List.copyOf(brokers.values());
        ids = brokers.keySet().stream().mapToInt(Integer::intValue).toArray();
        states = all.stream().map(Layout.Broker::state).toArray(State[]::new);
        roomBytes = all.stream()
                .mapToLong(broker -> broker.roomBytes().orElse(Long.MAX_VALUE))
                .toArray();
        live = IntStream.range(0, ids.length)
                .filter(this::isLive)
                .boxed()
                .sorted(Comparator.comparing(b -> otherLoad.getOrDefault(ids[b], 0L)))
                .mapToInt(Integer::intValue)
                .toArray();
        List<Optional<String>> names = all.stream().map(Layout.Broker::rack).toList();
        hasRacks = IntStream.range(0, ids.length)
                .anyMatch(b -> mayKeep(b) && names.get(b).isPresent());
        // Among brokers with racks, one without is a rack of its own, so that the known racks are still respected.
        racks = IntStream.range(0, ids.length)
                .map(b -> !hasRacks ? 0 : names.get(b).isPresent() ? names.indexOf(names.get(b)) : b)
                .toArray();
        lackingRack = IntStream.range(0, ids.length)
                .filter(b -> hasRacks && mayKeep(b) && names.get(b).isEmpty())
                .mapToObj(b -> ids[b])
                .toList();
    }

    int count() {
        return ids.length;
    }

    int id(int broker) {
        return ids[broker];
    }

    /** @throws IllegalArgumentException if the layout lacks this broker */
    int numberOf(int id) {
        int number = Arrays.binarySearch(ids, id);
        if (number < 0) {
            throw new IllegalArgumentException("broker " + id + " has a replica, but is not in the layout");
        }
        return number;
    }

    State state(int broker) {
        return states[broker];
    }

    boolean isLive(int broker) {
        return states[broker] == State.LIVE;
    }

    boolean mayKeep(int broker) {
        return isLive(broker) || states[broker] == State.FROZEN;
    }

    /**
     * The brokers that may get replicas. Of equally good destinations the first is chosen, so those with the least
     * other load come first. Callers must not change the array.
     */
    int[] live() {
        return live;
    }

    long roomBytes(int broker) {
        return roomBytes[broker];
    }

    /** A number below {@link #count}; the same for all brokers if there are no racks. */
    int rack(int broker) {
        return racks[broker];
    }

    /** The {@link #rack} of each broker. Callers must not change the array. */
    int[] racks() {
        return racks;
    }

    /** The ids of the brokers without a rack, if others have one. */
    List<Integer> lackingRack() {
        return lackingRack;
    }

    boolean hasRacks() {
        return hasRacks;
    }
}
