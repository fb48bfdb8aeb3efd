package io.regent.metadata;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How far one broker has come with converting the groups of the features that are being disabled. Immutable.
 *
 * @param featuresVersion the version of {@code /feature} since which the broker admits no members to these groups
 * @param retired the partitions of {@code __consumer_offsets} that have no such group on any in-sync replica, each with
 *     the leader epoch in which this broker found that
 * @param groupsWithMembers the first {@link #MAX_GROUPS} of the groups that cannot be converted
 */
public record RetirementReport(
        int featuresVersion, SortedMap<Integer, Integer> retired, List<String> groupsWithMembers) {
    /** A group's id can have 32 KB, and a znode 1 MB. */
    public static final int MAX_GROUPS = 5;

    public RetirementReport {
        retired = Collections.unmodifiableSortedMap(new TreeMap<>(retired));
        groupsWithMembers =
                groupsWithMembers.stream().sorted().limit(MAX_GROUPS).toList();
    }
}
