package io.regent.controller.core.decision;

import io.regent.metadata.znode.ZnodeSize;

/** How large a write to ZooKeeper may be. ZooKeeper drops a connection whose request is over its jute.maxbuffer. */
public final class WriteLimits {

    public static final int MAX_ZNODE_BYTES = ZnodeSize.MAX_BYTES;

    /**
     * A partition takes at least nine bytes in its topic's znode, so a larger topic is rejected without encoding it.
     */
    public static final int MAX_TOPIC_PARTITIONS = MAX_ZNODE_BYTES / 9;

    /**
     * The bytes of one multi: half of the default. The rest is for what is not counted: the chroot, and the creator's
     * identities, which the server adds to the ACL of each new znode.
     */
    public static final int MAX_COMMIT_BYTES = 512 * 1024;

    /** The operations of one multi: measured, larger ones are no faster and block other sessions longer. */
    public static final int MAX_COMMIT_WRITES = 500;

    private WriteLimits() {}
}
