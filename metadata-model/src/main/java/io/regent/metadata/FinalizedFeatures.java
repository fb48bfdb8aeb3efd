package io.regent.metadata;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The finalized features of the cluster (KIP-584): the content of {@code /feature}. Immutable.
 *
 * @param format the version of the znode's format, {@link #FIRST_FORMAT} or {@link #CURRENT_FORMAT}
 * @param enabled whether feature versioning is in use
 * @param levels the finalized levels, by feature
 * @param disabling the features among them that are being disabled: their groups admit no members, and are converted to
 *     classic ones
 */
public record FinalizedFeatures(
        int format, boolean enabled, SortedMap<String, Levels> levels, SortedSet<Feature> disabling) {

    /** The first format, which also has a minimum level per feature. */
    public static final int FIRST_FORMAT = 1;

    /** The format that clusters with an {@code inter.broker.protocol.version} of 3.3 or later write. */
    public static final int CURRENT_FORMAT = 2;

    /** A feature's finalized levels; the lowest is written in the first format only. */
    public record Levels(int min, int max) {}

    public FinalizedFeatures {
        levels = Collections.unmodifiableSortedMap(new TreeMap<>(levels));
        disabling = Collections.unmodifiableSortedSet(new TreeSet<>(disabling));
    }

    /** No feature is being disabled. */
    public FinalizedFeatures(int format, boolean enabled, SortedMap<String, Levels> levels) {
        this(format, enabled, levels, new TreeSet<>());
    }

    /** No feature is finalized. */
    public static FinalizedFeatures none(int format, boolean enabled) {
        return new FinalizedFeatures(format, enabled, new TreeMap<>());
    }

    /** Whether the feature is finalized. It still is while it is being disabled. */
    public boolean has(Feature feature) {
        Levels finalized = levels.get(feature.key());
        return enabled && finalized != null && finalized.max() >= Feature.LEVEL;
    }

    /** The features for which {@link #has} holds. */
    public List<Feature> active() {
        return Stream.of(Feature.values()).filter(this::has).toList();
    }

    /** Why this version of Regent cannot be a node of the cluster; empty if it supports all finalized levels. */
    public Optional<String> incompatibility() {
        List<String> unknown = levels.entrySet().stream()
                .filter(each -> enabled
                        && each.getValue().max() > (Feature.byKey(each.getKey()).isPresent() ? Feature.LEVEL : 0))
                .map(each -> each.getKey() + "=" + each.getValue().max())
                .toList();
        return unknown.isEmpty()
                ? Optional.empty()
                : Optional.of("The znode /feature enables " + String.join(", ", unknown)
                        + ", which this version of Regent does not support");
    }

    /** Why a node with this protocol level of its own cannot be in the cluster; empty if it can. */
    public Optional<String> conflictWith(ProtocolLevel ownLevel) {
        return ownLevel.hasTopicIds() || active().isEmpty()
                ? Optional.empty()
                : Optional.of("The enabled features " + active()
                        + " need topic ids, and so inter.broker.protocol.version 2.8 or newer on this node");
    }

    /**
     * These features in the format for this protocol level. Regent's features keep Kafka's brokers out, so they stay at
     * every level, and in the first format: Kafka 2.8 cannot parse the second one, and would keep running.
     */
    public FinalizedFeatures at(ProtocolLevel level) {
        if (!active().isEmpty()) {
            return new FinalizedFeatures(FIRST_FORMAT, true, levels, disabling);
        }
        FinalizedFeatures none = level.features();
        return enabled && none.enabled ? new FinalizedFeatures(none.format, true, levels) : none;
    }

    /** With this feature enabled, and not being disabled. */
    public FinalizedFeatures with(Feature feature) {
        FinalizedFeatures others = without(feature);
        SortedMap<String, Levels> next = enabled ? new TreeMap<>(others.levels) : new TreeMap<>();
        next.put(feature.key(), new Levels(Feature.LEVEL, Feature.LEVEL));
        return new FinalizedFeatures(format, true, next, others.disabling);
    }

    /** With this feature being disabled, if it is enabled. */
    public FinalizedFeatures withDisabling(Feature feature) {
        SortedSet<Feature> next = new TreeSet<>(disabling);
        next.add(feature);
        return has(feature) ? new FinalizedFeatures(format, enabled, levels, next) : this;
    }

    public FinalizedFeatures without(Feature feature) {
        SortedMap<String, Levels> nextLevels = new TreeMap<>(levels);
        nextLevels.remove(feature.key());
        SortedSet<Feature> nextDisabling = new TreeSet<>(disabling);
        nextDisabling.remove(feature);
        return new FinalizedFeatures(format, enabled, nextLevels, nextDisabling);
    }
}
