package io.regent.controller.core.decision;

import io.regent.controller.core.event.ReadZnode;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.ThrottlesZnode;

/**
 * One change of ZooKeeper. A commit's writes become one multi that opens with the check of the controller epoch.
 *
 * <p>Holders share {@code data} and do not change it.
 */
// The bytes go to ZooKeeper's client as they are; wrapping each of 200,000 states would only cost time.
@SuppressWarnings("ArrayRecordComponent")
public sealed interface Write {

    /** The znode that is written. */
    String path();

    /** The approximate size in a request, in bytes. */
    default int sizeBytes() {
        return OVERHEAD_BYTES + path().length();
    }

    /** What an operation takes in a multi besides its path and data: header, lengths, version, and the largest ACL. */
    int OVERHEAD_BYTES = 64;

    /** The expected version that matches any version of a znode. */
    int ANY_VERSION = -1;

    /**
     * Creates a persistent znode, which must not exist.
     *
     * @param provisionalId the topic's provisional id, if this is the znode of a topic without an id; otherwise
     *     {@link TopicId#NONE}
     */
    record Create(String path, byte[] data, TopicId provisionalId) implements Write {
        public Create(String path, byte[] data) {
            this(path, data, TopicId.NONE);
        }

        @Override
        public int sizeBytes() {
            return OVERHEAD_BYTES + path.length() + data.length;
        }
    }

    /** Overwrites a znode whose {@code dataVersion} is known. */
    record Set(String path, byte[] data, int expectedVersion) implements Write {
        @Override
        public int sizeBytes() {
            return OVERHEAD_BYTES + path.length() + data.length;
        }
    }

    /** Creates a persistent znode with this data, or overwrites what is there. The store finds out which. */
    record Put(String path, byte[] data) implements Write {
        @Override
        public int sizeBytes() {
            return OVERHEAD_BYTES + path.length() + data.length;
        }
    }

    /**
     * Creates an empty persistent znode if it is missing. If the znode exists, the store drops this write from the
     * multi.
     */
    record Ensure(String path) implements Write {}

    /** Changes nothing. The commit fails unless this znode exists. */
    record Require(String path) implements Write {}

    /** Deletes a znode whose {@code dataVersion} is known. */
    record Delete(String path, int expectedVersion) implements Write {}

    /**
     * Deletes a znode if the store finds it unchanged since it was read. A znode that has replaced it stays, and is
     * handled when it is observed.
     */
    record DeleteIfUnchanged(ReadZnode znode) implements Write {
        @Override
        public String path() {
            return znode.path();
        }
    }

    /**
     * Deletes a znode and whatever is below it, children first; the store expands it. A missing znode is not an error.
     */
    record DeleteTree(String path) implements Write {}

    /**
     * Makes the controller's throttles in {@code /config} equal to these, and notifies the brokers. The store finds out
     * what must change, and keeps the record of which throttles are the controller's. This must be the only write of
     * its commit.
     */
    record SetThrottles(Throttles wanted) implements Write {
        @Override
        public String path() {
            return ThrottlesZnode.PATH;
        }
    }
}
