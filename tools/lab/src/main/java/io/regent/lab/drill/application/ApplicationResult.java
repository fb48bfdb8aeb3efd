package io.regent.lab.drill.application;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the clients of one profile saw in each round. */
public record ApplicationResult(ClientProfile profile, List<Round> rounds) {
    /**
     * One fault.
     *
     * @param pausesMs the longest pauses of the phases and activities that were measured
     * @param offsetsBack how often a group read an offset again, or its coordinator had lost a commit
     * @param resumed whether all clients worked at the end; otherwise the real pauses are longer
     */
    public record Round(
            String fault,
            Map<Phase, Map<Activity, Long>> pausesMs,
            long rebalances,
            long offsetsBack,
            boolean resumed) {
        public Optional<Long> pauseMs(Phase phase, Activity activity) {
            return Optional.ofNullable(pausesMs.get(phase)).map(pauses -> pauses.get(activity));
        }
    }

    /** Returns the part of this result that belongs to one kind of fault. */
    public ApplicationResult during(String fault) {
        return new ApplicationResult(
                profile,
                rounds.stream().filter(round -> round.fault().equals(fault)).toList());
    }

    /** The longest pause of each round that measured it. */
    public List<Long> pausesMs(Phase phase, Activity activity) {
        return rounds.stream()
                .flatMap(round -> round.pauseMs(phase, activity).stream())
                .toList();
    }
}
