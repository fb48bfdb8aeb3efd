package io.regent.admin.reading;

import java.util.List;
import java.util.OptionalLong;

/**
 * The groups at one reading. Immutable.
 *
 * @param all the largest lag first, then those whose lag is not known
 * @param problems a sentence for each reason why groups or their values are missing
 */
public record Groups(List<Group> all, List<String> problems) {

    public boolean isComplete() {
        return problems.isEmpty();
    }

    /** The lag of all groups; empty if something is missing. */
    public OptionalLong lag() {
        return isComplete()
                ? OptionalLong.of(
                        all.stream().mapToLong(group -> group.lag().orElse(0)).sum())
                : OptionalLong.empty();
    }

    /** How many partitions the lag leaves out, summed over the groups; empty if something is missing. */
    public OptionalLong uncommittedPartitions() {
        return isComplete()
                ? OptionalLong.of(all.stream()
                        .flatMap(group -> group.details().stream())
                        .mapToLong(Group.Details::uncommittedPartitions)
                        .sum())
                : OptionalLong.empty();
    }
}
