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
     * The lower of the two rates that others have set for a broker, in its own configuration or else by default, if it
     * is below the limit.
     *
     * @param owned the controller's own throttles in the broker's configuration, by key
     */
    public static Optional<ForeignRate> below(
            long limit,
            int brokerId,
            Map<String, String> config,
            Map<String, String> defaults,
            Map<String, Throttle> owned) {
        return Stream.of(Throttle.LEADER_RATE, Throttle.FOLLOWER_RATE)
                .map(key -> Throttle.foreignRate(
                                Optional.ofNullable(config.get(key)), Optional.ofNullable(owned.get(key)))
                        .map(rate -> new ForeignRate(OptionalInt.of(brokerId), Throttle.rate(rate)))
                        .orElseGet(() ->
                                new ForeignRate(OptionalInt.empty(), Throttle.rate(defaults.getOrDefault(key, "")))))
                .filter(rate -> rate.bytesPerSecond() < limit)
                .min(Comparator.comparingLong(ForeignRate::bytesPerSecond));
    }
}
