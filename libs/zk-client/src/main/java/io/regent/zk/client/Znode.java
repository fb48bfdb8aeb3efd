package io.regent.zk.client;

import org.apache.zookeeper.data.Stat;

/**
 * A znode as read from ZooKeeper.
 *
 * @param data its bytes; null if it was created without data
 * @param version its {@code dataVersion}
 * @param czxid the transaction that created it. For a broker's registration this is the broker epoch
 * @param owner the session that owns an ephemeral znode; 0 for a persistent one
 * @param changedAt the latest transaction that changed its data or its list of children
 * @param createdMs when it was created, by ZooKeeper's clock; 0 if that is unknown
 */
// The bytes are passed from ZooKeeper's reply to a decoder, and never compared.
@SuppressWarnings("ArrayRecordComponent")
public record Znode(String path, byte[] data, int version, long czxid, long owner, long changedAt, long createdMs) {

    static Znode of(String path, byte[] data, Stat stat) {
        return new Znode(
                path,
                data,
                stat.getVersion(),
                stat.getCzxid(),
                stat.getEphemeralOwner(),
                Math.max(stat.getMzxid(), stat.getPzxid()),
                stat.getCtime());
    }
}
