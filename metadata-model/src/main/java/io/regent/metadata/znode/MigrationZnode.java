package io.regent.metadata.znode;

/** {@code /migration}: how far Kafka's migration to KRaft has come (KIP-866). Only KRaft controllers write it. */
public final class MigrationZnode {
    public static final String PATH = "/migration";

    private MigrationZnode() {}

    /**
     * Whether the content shows that KRaft has copied the cluster's metadata. A KRaft controller that still waits for
     * the brokers stores the offset -1, and Kafka's tool for ZooKeeper's ACLs creates the znode without content.
     */
    public static boolean showsCopiedMetadata(byte[] data) {
        try {
            return Tree.read(PATH, data).number("kraft_metadata_offset", -1, Long.MAX_VALUE) > 0;
        } catch (BadZnodeException notWrittenByKRaft) {
            return false;
        }
    }
}
