package io.regent.metadata;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * A replication rate that another client has set, and that limits a plan more than its own rate. Immutable.
 *
 * @param brokerId empty for the default of all brokers
 */
public record ForeignRate(OptionalInt brokerId, long bytesPerSecond) {

    /**
     * The lower of the two rates in a broker's configuration, if it is below the limit.
     *
     * @param owned the controller's own throttles in that configuration, by key
     */
    public static Optional<ForeignRate> below(
            long limit, OptionalInt brokerId, Map<String, String> config, Map<String, Throttle> owned) {
        return Stream.of(Throttle.LEADER_RATE, Throttle.FOLLOWER_RATE)
                .flatMap(key ->
                        Throttle.foreignRate(Optional.ofNullable(config.get(key)), Optional.ofNullable(owned.get(key)))
                                .stream())
                .map(Throttle::rate)
                .filter(rate -> rate < limit)
                .min(Comparator.naturalOrder())
                .map(rate -> new ForeignRate(brokerId, rate));
    }
}
