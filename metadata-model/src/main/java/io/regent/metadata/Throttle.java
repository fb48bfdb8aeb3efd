package io.regent.metadata;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The value that a controller gives one throttle key in the configuration of a broker or topic (KIP-73). Pure.
 *
 * @param value a rate in bytes a second, or a list of {@code partition:broker}
 * @param replaced the rate that another client had set; empty for lists
 */
public record Throttle(String value, Optional<String> replaced) {
    public static final String LEADER_RATE = "leader.replication.throttled.rate";
    public static final String FOLLOWER_RATE = "follower.replication.throttled.rate";
    public static final String LEADER_REPLICAS = "leader.replication.throttled.replicas";
    public static final String FOLLOWER_REPLICAS = "follower.replication.throttled.replicas";

    private static final String ALL_REPLICAS = "*";

    /**
     * One throttle key after a change.
     *
     * @param configured the key's value; empty if the key is not set
     * @param owned the part of that value that the controller has set
     */
    public record Change(Optional<String> configured, Optional<Throttle> owned) {}

    /**
     * Replaces the controller's part of a key's value with the wanted value. What other clients have set stays: their
     * entries of a list, and their rate if it is lower. Their higher rate is restored when the controller no longer
     * wants a throttle.
     *
     * @param byDefault the value for all brokers, which applies where a broker has none of its own
     */
    public static Change change(
            String key,
            Optional<String> configured,
            Optional<String> byDefault,
            Optional<Throttle> owned,
            Optional<String> wanted) {
        return key.equals(LEADER_RATE) || key.equals(FOLLOWER_RATE)
                ? changeRate(configured, byDefault, owned, wanted)
                : changeList(configured, owned, wanted);
    }

    private static Change changeRate(
            Optional<String> configured,
            Optional<String> byDefault,
            Optional<Throttle> owned,
            Optional<String> wanted) {
        Optional<String> foreign = foreignRate(configured, owned);
        if (wanted.isEmpty()
                || foreign.filter(rate -> rate(rate) <= rate(wanted.get())).isPresent()) {
            return new Change(foreign, Optional.empty());
        }
        // A lower default is copied to the broker, because older versions of Kafka ignore it and would not be throttled
        // at all.
        String value = byDefault
                .filter(rate -> foreign.isEmpty() && rate(rate) < rate(wanted.get()))
                .map(String::trim)
                .orElse(wanted.get());
        return new Change(Optional.of(value), Optional.of(new Throttle(value, foreign)));
    }

    /** The rate that another client has set, even if the controller has since replaced it with its own rate. */
    static Optional<String> foreignRate(Optional<String> configured, Optional<Throttle> owned) {
        boolean isOurs = owned.isPresent() && owned.map(Throttle::value).equals(configured);
        return isOurs ? owned.get().replaced() : configured;
    }

    /** Parses a rate. Text that is not a number means no limit. */
    static long rate(String text) {
        return Optional.ofNullable(Longs.tryParse(text.trim())).orElse(Long.MAX_VALUE);
    }

    private static Change changeList(Optional<String> configured, Optional<Throttle> owned, Optional<String> wanted) {
        Set<String> all = entries(configured);
        all.removeAll(entries(owned.map(Throttle::value)));
        Set<String> ours = all.contains(ALL_REPLICAS) ? new LinkedHashSet<>() : entries(wanted);
        ours.removeAll(all);
        all.addAll(ours);
        return new Change(
                all.equals(entries(configured)) ? configured : joined(all),
                joined(ours).map(list -> new Throttle(list, Optional.empty())));
    }

    private static Set<String> entries(Optional<String> list) {
        return new LinkedHashSet<>(
                Splitter.on(',').trimResults().omitEmptyStrings().splitToList(list.orElse("")));
    }

    private static Optional<String> joined(Set<String> entries) {
        return entries.isEmpty() ? Optional.empty() : Optional.of(String.join(",", entries));
    }
}
