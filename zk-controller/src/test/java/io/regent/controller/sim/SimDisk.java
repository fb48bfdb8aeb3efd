package io.regent.controller.sim;

import io.regent.metadata.PartitionId;
import io.regent.metadata.RegistrationMark;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/** The log directories of one broker, which survive its restarts. */
final class SimDisk {

    private final SortedMap<PartitionId, Stored> stored = new TreeMap<>();

    /** The broker epoch of the last clean stop, until the next start. */
    private long cleanEpoch = RegistrationMark.UNCLEAN;

    /** The log of one replica of one topic. */
    static final class Stored {
        private final Uuid topicId;
        private final SimLog log = new SimLog();
        private int leaderEpoch = -1;
        private boolean failed;

        Stored(Uuid topicId) {
            this.topicId = topicId;
        }

        Uuid topicId() {
            return topicId;
        }

        SimLog log() {
            return log;
        }

        /** The highest leader epoch in which the replica has led or followed. */
        int leaderEpoch() {
            return leaderEpoch;
        }

        void reached(int epoch) {
            leaderEpoch = Math.max(leaderEpoch, epoch);
        }

        boolean isFailed() {
            return failed;
        }

        void fail() {
            failed = true;
        }
    }

    SortedMap<PartitionId, Stored> stored() {
        return stored;
    }

    /** The broker stops cleanly, unless a log directory has failed. */
    void closeCleanly(long brokerEpoch) {
        stored.values().forEach(each -> each.log.flush());
        cleanEpoch = stored.values().stream().anyMatch(Stored::isFailed) ? RegistrationMark.UNCLEAN : brokerEpoch;
    }

    /** The broker starts. */
    RegistrationMark open() {
        RegistrationMark mark = new RegistrationMark(cleanEpoch);
        cleanEpoch = RegistrationMark.UNCLEAN;
        return mark;
    }

    /** The machine fails: unflushed records are lost. */
    void loseUnflushed() {
        stored.values().forEach(each -> each.log.loseUnflushed());
    }

    /** The disk is replaced by an empty one. */
    void empty() {
        stored.clear();
        cleanEpoch = RegistrationMark.UNCLEAN;
    }

    /** Repairs failed log directories, as an operator does while the broker is down. */
    void repair() {
        stored.values().forEach(each -> each.failed = false);
    }
}
