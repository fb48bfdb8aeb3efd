package io.regent.local.cluster;

/**
 * The name of a node in a local cluster, as used in its files and on the command line.
 *
 * <p>Immutable value.
 *
 * @param brokerId the broker's id, or the negative number of a ZooKeeper server
 */
public record NodeName(int brokerId) {
    /** The first ZooKeeper server of a local cluster, and usually the only one. */
    public static final NodeName ZOOKEEPER = new NodeName(-1);

    private static final String ZOOKEEPER_TEXT = "zookeeper";
    private static final String ZOOKEEPER_PREFIX = "zookeeper-";
    private static final String BROKER_PREFIX = "broker-";

    /** A server of an ensemble, counted from 1. */
    public static NodeName zooKeeper(int number) {
        if (number < 1) {
            throw new IllegalArgumentException("ZooKeeper servers are numbered from 1: " + number);
        }
        return new NodeName(-number);
    }

    public static NodeName broker(int id) {
        if (id < 0) {
            throw new IllegalArgumentException("a broker id must not be negative: " + id);
        }
        return new NodeName(id);
    }

    /** Parses the text that {@link #toString()} returns. */
    static NodeName parse(String text) {
        if (text.equals(ZOOKEEPER_TEXT)) {
            return ZOOKEEPER;
        }
        if (text.startsWith(BROKER_PREFIX)) {
            return broker(Integer.parseInt(text.substring(BROKER_PREFIX.length())));
        }
        if (text.startsWith(ZOOKEEPER_PREFIX)) {
            return zooKeeper(Integer.parseInt(text.substring(ZOOKEEPER_PREFIX.length())));
        }
        throw new IllegalArgumentException("invalid node name: " + text);
    }

    public boolean isBroker() {
        return brokerId >= 0;
    }

    /** The number of a ZooKeeper server, from 1 on. */
    public int zooKeeperNumber() {
        return -brokerId;
    }

    /** The name for messages. */
    public String displayName() {
        return isBroker() ? "broker " + brokerId : equals(ZOOKEEPER) ? "ZooKeeper" : "ZooKeeper " + zooKeeperNumber();
    }

    @Override
    public String toString() {
        if (isBroker()) {
            return BROKER_PREFIX + brokerId;
        }
        return equals(ZOOKEEPER) ? ZOOKEEPER_TEXT : ZOOKEEPER_PREFIX + zooKeeperNumber();
    }
}
