package io.regent.controller.core.decision;

import io.regent.metadata.PartitionSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** The follow-ups of decisions that tests make by hand. */
public final class TestFollowUps {
    /** Nothing follows. */
    public static final FollowUps NONE = new FollowUps(
            PartitionSet.EMPTY,
            new TreeSet<>(),
            List.of(),
            OptionalLong.empty(),
            Set.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            PartitionSet.EMPTY);

    private TestFollowUps() {}
}
