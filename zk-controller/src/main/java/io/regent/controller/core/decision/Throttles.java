package io.regent.controller.core.decision;

import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.Throttle;
import io.regent.metadata.znode.ConfigZnode;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All throttles that the controller wants at one moment. Immutable.
 *
 * @param configs by the path of a broker's or topic's configuration, then by key
 */
public record Throttles(SortedMap<String, Map<String, String>> configs) {

    public static final Throttles NONE = new Throttles(new TreeMap<>());

    public Throttles {
        configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
    }

    /**
     * Data flows from whichever old replica leads, so all of them are throttled as leaders. As followers only the new
     * ones are, since an old one that falls behind must be able to catch up.
     *
     * @param brokers those that get the rate
     */
    public static Throttles of(Collection<Move> moves, Set<Integer> brokers, long bytesPerSecond) {
        SortedMap<String, Map<String, String>> configs = new TreeMap<>();
        for (Move move : moves) {
            if (!move.added().isEmpty()) {
                Map<String, String> config = configs.computeIfAbsent(
                        ConfigZnode.topicPath(move.partition().topic()), path -> new TreeMap<>());
                add(config, Throttle.LEADER_REPLICAS, move.partition(), move.from());
                add(config, Throttle.FOLLOWER_REPLICAS, move.partition(), move.added());
            }
        }
        String rate = Long.toString(bytesPerSecond);
        for (int id : brokers) {
            configs.put(
                    ConfigZnode.path(ConfigZnode.EntityType.BROKERS, Integer.toString(id)),
                    Map.of(Throttle.LEADER_RATE, rate, Throttle.FOLLOWER_RATE, rate));
        }
        return new Throttles(configs);
    }

    private static void add(Map<String, String> config, String key, PartitionId partition, Replicas brokers) {
        brokers.stream()
                .forEach(
                        id -> config.merge(key, partition.partition() + ":" + id, (list, entry) -> list + "," + entry));
    }
}
