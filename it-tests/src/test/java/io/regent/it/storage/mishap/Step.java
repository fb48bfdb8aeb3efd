package io.regent.it.storage.mishap;

import java.util.List;

/** One edit of the files of some replicas. */
record Step(Edit edit, Segments segments, Replicas replicas, Moment moment) {
    /** The replicas whose files change, by their roles at the beginning. */
    enum Replicas {
        LEADER,
        FOLLOWER,
        LEADER_AND_FOLLOWER,
        ALL;

        List<Integer> among(List<Integer> brokers) {
            return switch (this) {
                case LEADER -> brokers.subList(0, 1);
                case FOLLOWER -> brokers.subList(1, 2);
                case LEADER_AND_FOLLOWER -> brokers.subList(0, 2);
                case ALL -> brokers;
            };
        }
    }

    /** The times at which files change, in their order. */
    enum Moment {
        /** The brokers run, and a scan follows. */
        WHILE_RUNNING,
        /** The brokers have stopped once before the scene's own stop. */
        AT_EARLIER_STOP,
        /** The time that the {@link Scene} describes. */
        USUAL
    }

    Step on(Replicas others) {
        return new Step(edit, segments, others, moment);
    }

    Step whileRunning() {
        return new Step(edit, segments, replicas, Moment.WHILE_RUNNING);
    }

    Step atEarlierStop() {
        return new Step(edit, segments, replicas, Moment.AT_EARLIER_STOP);
    }

    String title() {
        return Row.words(edit)
                + (segments == Segments.EVERY ? "" : " " + Row.words(segments))
                + (replicas == Replicas.LEADER ? "" : " on " + Row.words(replicas))
                + (moment == Moment.USUAL ? "" : " " + Row.words(moment));
    }
}
