package io.regent.controller.sim;

import io.regent.metadata.PartitionId;
import io.regent.metadata.RegistrationTag;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/** The log directories of one broker, which survive its restarts. */
public final class SimDisk {

    private final SortedMap<PartitionId, Stored> stored = new TreeMap<>();

    /** The broker epoch of the last clean stop, until the next start. */
    private long cleanEpoch = RegistrationTag.UNCLEAN;

    /** Changes when the machine boots and when the disk is replaced. */
    private int storageId;

    /** The log of one replica of one topic. */
    public static final class Stored {
        private final Uuid topicId;
        private final SimLog log = new SimLog();
        private int leaderEpoch = -1;
        private boolean failed;

        Stored(Uuid topicId) {
            this.topicId = topicId;
        }

        public Uuid topicId() {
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

        public boolean isFailed() {
            return failed;
        }

        void fail() {
            failed = true;
        }
    }

    public SortedMap<PartitionId, Stored> stored() {
        return stored;
    }

    /** The broker stops cleanly, unless a log directory has failed. */
    void closeCleanly(long brokerEpoch) {
        stored.values().forEach(each -> each.log.flush());
        cleanEpoch = stored.values().stream().anyMatch(Stored::isFailed) ? RegistrationTag.UNCLEAN : brokerEpoch;
    }

    /** The broker starts. */
    RegistrationTag open(boolean reportsStorageId) {
        RegistrationTag tag = new RegistrationTag(cleanEpoch, reportsStorageId ? Integer.toString(storageId) : "");
        cleanEpoch = RegistrationTag.UNCLEAN;
        return tag;
    }

    /** The machine fails: unflushed records are lost. */
    void loseUnflushed() {
        stored.values().forEach(each -> each.log.loseUnflushed());
    }

    /** The machine boots, and so has a new page cache. */
    void boot() {
        storageId++;
    }

    /** It is 0 until the first boot or new disk. */
    public int storageId() {
        return storageId;
    }

    /** The disk is replaced by an empty one. */
    void empty() {
        storageId++;
        stored.clear();
        cleanEpoch = RegistrationTag.UNCLEAN;
    }

    /** Repairs failed log directories, as an operator does while the broker is down. */
    void repair() {
        stored.values().forEach(each -> each.failed = false);
    }
}
