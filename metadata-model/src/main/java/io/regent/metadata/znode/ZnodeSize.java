package io.regent.metadata.znode;

/** How large a znode may be. ZooKeeper drops a connection whose request is over its jute.maxbuffer. */
public final class ZnodeSize {

    /** The bytes of one znode: below jute.maxbuffer's default of 1,048,575, less path, ACL and the rest of a multi. */
    public static final int MAX_BYTES = 900_000;

    private ZnodeSize() {}
}
